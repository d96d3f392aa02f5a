package io.statehouse.statemachine.storage;

import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the adjacent small SST files of one level that are worth merging.
 *
 * <p>RocksDB moves a file that overlaps no other to the next level without rewriting it, so an append-only table would keep one
 * file per flush. A merge must at least double the size of each input, which bounds write amplification: a row is rewritten once
 * per doubling until its file is full.
 */
final class SmallFiles {
    static final int MERGE_FILES_MIN = 4;

    /** RocksDB holds its mutex while it matches the input files, in quadratic time. */
    static final int MERGE_FILES_MAX = 1_000;

    /** RocksDB's default target file size. */
    static final long MERGE_BYTES_MAX = 64L << 20;

    private SmallFiles() {}

    /** An SST file by its name in RocksDB's metadata. */
    record File(String name, long bytes, boolean isBeingCompacted) {}

    /** Returns disjoint runs of adjacent files, each to be merged into one file. The input must be in key order. */
    static List<List<File>> merges(List<File> level) {
        List<List<File>> merges = new ArrayList<>();
        int from = 0;
        while (from < level.size()) {
            int count = longestMerge(level.subList(from, Math.min(level.size(), from + MERGE_FILES_MAX)));
            if (count > 0) {
                merges.add(level.subList(from, from + count));
            }
            from += Math.max(1, count);
        }
        return merges;
    }

    /** Returns how many files from the start of the list can be merged, or 0. */
    private static int longestMerge(List<File> files) {
        int longest = 0;
        long total = 0;
        long largest = 0;
        for (int count = 1; count <= files.size(); count++) {
            File file = files.get(count - 1);
            total += file.bytes();
            largest = Math.max(largest, file.bytes());
            if (file.isBeingCompacted() || total > MERGE_BYTES_MAX) {
                break;
            }
            if (count >= MERGE_FILES_MIN && 2 * largest <= total) {
                longest = count;
            }
        }
        return longest;
    }
}
