package io.statehouse.client;

import java.util.List;

/**
 * An estimate of what an erasure would remove.
 *
 * @param versions the number of values that would be erased
 * @param commits the number of commits that wrote those values
 * @param legacyCommits how many of those commits were made before feature level 11; their hashes stay on disk, so
 *     someone with the disk can confirm a guess of an erased value
 * @param timelines the timelines other than main with data to erase, including deleted ones
 * @param readers up to 100 other commits that recorded a read of the data, and so may hold copies
 * @param complete false if counting stopped at its limit, so that the numbers are lower bounds
 */
public record ErasurePreview(
        long versions, long commits, long legacyCommits, int timelines, List<Long> readers, boolean complete) {
    /** Copies the list of readers. */
    public ErasurePreview {
        readers = List.copyOf(readers);
    }
}
