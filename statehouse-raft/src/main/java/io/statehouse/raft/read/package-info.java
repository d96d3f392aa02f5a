/** The read index protocol, which ensures that a read sees every acknowledged commit. */
@NullMarked
package io.statehouse.raft.read;

import org.jspecify.annotations.NullMarked;
