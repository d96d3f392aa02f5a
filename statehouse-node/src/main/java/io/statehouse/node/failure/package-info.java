/** Translation and logging of the failures that occur on this node. */
@NullMarked
package io.statehouse.node.failure;

import org.jspecify.annotations.NullMarked;
