/** The identity, deadline and permissions of a caller. */
@NullMarked
package io.statehouse.node.caller;

import org.jspecify.annotations.NullMarked;
