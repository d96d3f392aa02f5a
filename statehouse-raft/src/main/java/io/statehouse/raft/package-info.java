/** The replicated log, which hides Apache Ratis behind one interface. */
@NullMarked
package io.statehouse.raft;

import org.jspecify.annotations.NullMarked;
