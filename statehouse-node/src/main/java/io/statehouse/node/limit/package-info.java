/** Request limits, rate limits, fair shares and the disk reserve. */
@NullMarked
package io.statehouse.node.limit;

import org.jspecify.annotations.NullMarked;
