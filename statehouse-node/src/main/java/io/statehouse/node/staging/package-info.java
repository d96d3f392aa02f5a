/** Staged transactions, which one node buffers until they commit. */
@NullMarked
package io.statehouse.node.staging;

import org.jspecify.annotations.NullMarked;
