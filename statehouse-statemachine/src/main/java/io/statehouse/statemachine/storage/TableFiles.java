package io.statehouse.statemachine.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyMetaData;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.SstFileMetaData;

/** The SST files of one table at one moment, and the compaction work that they suggest. */
final class TableFiles {
    /** Up to this size a table is cheap to rewrite, so garbage of unknown size is assumed to be large. */
    private static final long SMALL_TABLE_BYTES = 1L << 30;

    private static final long LARGE_ROW_BYTES = 4L << 20;

    private final Table table;
    private final ColumnFamilyMetaData metadata;

    /** Adjacent files of a level that are to become one. */
    record Merge(Table table, int level, List<SmallFiles.File> files) {
        long bytes() {
            return files.stream().mapToLong(SmallFiles.File::bytes).sum();
        }
    }

    TableFiles(RocksDB database, Table table, ColumnFamilyHandle handle) {
        this.table = table;
        this.metadata = database.getColumnFamilyMetaData(handle);
    }

    /** RocksDB itself bounds the number of files at level 0 and under universal compaction. */
    List<Merge> merges() {
        if (RocksSettings.isUniversal(table)) {
            return List.of();
        }
        return metadata.levels().stream()
                .filter(level -> level.level() > 0)
                .flatMap(level ->
                        SmallFiles.merges(files(level)).stream().map(files -> new Merge(table, level.level(), files)))
                .toList();
    }

    private static List<SmallFiles.File> files(LevelMetaData level) {
        return level.files().stream()
                .map(file -> new SmallFiles.File(file.fileName(), file.size(), file.beingCompacted()))
                .toList();
    }

    long bytes() {
        return metadata.size();
    }

    /** Returns the names, without a directory, of the files that may have keys in a range. */
    Set<String> namesIn(KeyRange range) {
        return all().stream()
                .filter(file -> overlaps(file, range))
                .map(TableFiles::name)
                .collect(Collectors.toSet());
    }

    /** Returns the smallest key of each named file that is in use. */
    List<byte[]> firstKeys(Set<String> names) {
        return all().stream()
                .filter(file -> names.contains(name(file)))
                .map(SstFileMetaData::smallestKey)
                .toList();
    }

    private static String name(SstFileMetaData file) {
        return file.fileName().substring(file.fileName().lastIndexOf('/') + 1);
    }

    boolean isAnyBeingCompacted() {
        return all().stream().anyMatch(SstFileMetaData::beingCompacted);
    }

    /** Sorts ranges, and joins those that overlap or share a file of the last level, which would otherwise be rewritten for each. */
    List<KeyRange> join(List<KeyRange> ranges) {
        List<SstFileMetaData> last = metadata.levels().stream()
                .map(LevelMetaData::files)
                .filter(files -> !files.isEmpty())
                .reduce(List.of(), (upper, lower) -> lower);
        List<KeyRange> joined = new ArrayList<>();
        for (KeyRange next : ranges.stream()
                .sorted(Comparator.comparing(KeyRange::from, Arrays::compareUnsigned))
                .toList()) {
            if (joined.isEmpty() || areApart(joined.getLast(), next, last)) {
                joined.add(next);
            } else {
                KeyRange before = joined.removeLast();
                byte[] end = before.to();
                joined.add(end == null || next.isBeyond(end) ? before : KeyRange.between(before.from(), next.to()));
            }
        }
        return joined;
    }

    private static boolean areApart(KeyRange lower, KeyRange upper, List<SstFileMetaData> files) {
        return lower.isBeyond(upper.from())
                && files.stream().noneMatch(file -> overlaps(file, lower) && overlaps(file, upper));
    }

    /** Returns the size of the files that a compaction of the garbage would read. Universal compaction reads them all. */
    long inputBytes(Garbage garbage) {
        if (RocksSettings.isUniversal(table)) {
            return metadata.size();
        }
        return all().stream()
                .filter(file -> overlaps(file, garbage.first(), garbage.last()))
                .mapToLong(SstFileMetaData::size)
                .sum();
    }

    /**
     * Estimates the garbage that was written before the database was opened, from the number of rows that hide older ones. The
     * size of the hidden rows is unknown.
     */
    @Nullable
    Garbage inheritedGarbage() {
        long rowBytes = hiddenRowBytes();
        Stream<Garbage> found = table == Table.JOURNAL
                ? overwriting().stream().map(file -> garbage(file, rowBytes * Math.max(1, file.numEntries())))
                : all().stream()
                        .filter(file -> file.numDeletions() > 0)
                        .map(file -> garbage(file, rowBytes * file.numDeletions()));
        return found.reduce(Garbage::plus).orElse(null);
    }

    private long hiddenRowBytes() {
        if (GarbageMeter.isScanned(table)) {
            return GarbageMeter.SCANNED_TOMBSTONE_BYTES;
        }
        return GarbageMeter.holdsValues(table) && metadata.size() <= SMALL_TABLE_BYTES
                ? LARGE_ROW_BYTES
                : averageRowBytes();
    }

    private static Garbage garbage(SstFileMetaData file, long bytes) {
        return new Garbage(bytes, file.smallestKey(), file.largestKey());
    }

    /** Commits are appended in key order, so of two journal files that overlap, the newer one overwrites rows. */
    private Set<SstFileMetaData> overwriting() {
        List<SstFileMetaData> byKey = all().stream()
                .sorted(Comparator.comparing(SstFileMetaData::smallestKey, Arrays::compareUnsigned))
                .toList();
        Set<SstFileMetaData> newer = new HashSet<>();
        SstFileMetaData farthest = null;
        for (SstFileMetaData file : byKey) {
            if (farthest != null && overlaps(farthest, file.smallestKey(), file.largestKey())) {
                newer.add(file.largestSeqno() > farthest.largestSeqno() ? file : farthest);
            }
            if (farthest == null || Arrays.compareUnsigned(file.largestKey(), farthest.largestKey()) > 0) {
                farthest = file;
            }
        }
        return newer;
    }

    /** RocksDB knows the row counts of only some files after opening, and reports 0 for the others. */
    private long averageRowBytes() {
        List<SstFileMetaData> counted =
                all().stream().filter(file -> file.numEntries() > 0).toList();
        long rows = counted.stream().mapToLong(SstFileMetaData::numEntries).sum();
        return counted.stream().mapToLong(SstFileMetaData::size).sum() / Math.max(1, rows);
    }

    private List<SstFileMetaData> all() {
        return metadata.levels().stream()
                .flatMap(level -> level.files().stream())
                .toList();
    }

    private static boolean overlaps(SstFileMetaData file, KeyRange range) {
        return !range.isBeyond(file.smallestKey()) && !range.isBefore(file.largestKey());
    }

    private static boolean overlaps(SstFileMetaData file, byte[] first, byte[] last) {
        return Arrays.compareUnsigned(file.smallestKey(), last) <= 0
                && Arrays.compareUnsigned(file.largestKey(), first) >= 0;
    }
}
