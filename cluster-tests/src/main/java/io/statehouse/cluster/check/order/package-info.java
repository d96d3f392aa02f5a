/** Checkers based on the server's own order: the journal and commit timestamps. */
@NullMarked
package io.statehouse.cluster.check.order;

import org.jspecify.annotations.NullMarked;
