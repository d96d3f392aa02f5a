/** Tool calls whose side effects run at most once. */
@NullMarked
package io.statehouse.node.agent.tool;

import org.jspecify.annotations.NullMarked;
