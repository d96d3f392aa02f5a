package io.statehouse.raft.disk;

import io.statehouse.statemachine.LogPosition;

/**
 * The backup that a new cluster starts from. It must be the same for all founding members.
 *
 * @param backup the SHA-256 of the backup's checksum list, in hex
 * @param position the old cluster's log position; the new log continues after it
 */
record SeedBackup(String backup, LogPosition position) {}
