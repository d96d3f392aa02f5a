/** Continuous backup: the archive's format and stores, and the upload of log entries and checkpoints. */
@NullMarked
package io.statehouse.raft.archive;

import org.jspecify.annotations.NullMarked;
