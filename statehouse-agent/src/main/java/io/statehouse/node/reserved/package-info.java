/** The layout of the reserved {@code @} agents and their keys. */
@NullMarked
package io.statehouse.node.reserved;

import org.jspecify.annotations.NullMarked;
