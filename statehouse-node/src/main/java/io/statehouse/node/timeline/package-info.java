/** Creates, compares, merges and deletes timelines. */
@NullMarked
package io.statehouse.node.timeline;

import org.jspecify.annotations.NullMarked;
