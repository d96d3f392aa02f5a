/** The tamper-evident, on-disk audit log of administrative and denied calls. */
@NullMarked
package io.statehouse.node.audit;

import org.jspecify.annotations.NullMarked;
