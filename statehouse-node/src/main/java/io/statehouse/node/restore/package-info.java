/** The agent layer's part in a restore: facts that are carried forward, and the report of what waits for an operator. */
@NullMarked
package io.statehouse.node.restore;

import org.jspecify.annotations.NullMarked;
