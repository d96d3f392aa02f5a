package io.statehouse.client;

import java.util.List;
import java.util.stream.Stream;

/**
 * Keys and ranges, from any agents, to read from one snapshot in a single call; see
 * {@link StatehouseClient#get(ReadBatch)}.
 *
 * @param keys up to 1,000 keys
 * @param ranges up to 100 ranges, whose own {@link Range#read()} is ignored
 * @param read the consistency level and the point in history for the whole batch
 */
public record ReadBatch(List<StateKey> keys, List<Range> ranges, Read read) {
    /** Creates an instance with immutable copies of the given collections. */
    public ReadBatch {
        keys = List.copyOf(keys);
        ranges = List.copyOf(ranges);
    }

    /**
     * {@return a batch that reads the given keys linearizably}
     *
     * @param keys up to 1,000 keys
     */
    public static ReadBatch of(StateKey... keys) {
        return new ReadBatch(List.of(keys), List.of(), Read.linearizable());
    }

    /**
     * {@return a copy with an additional range}
     *
     * @param range the range to scan
     */
    public ReadBatch range(Range range) {
        return new ReadBatch(
                keys, Stream.concat(ranges.stream(), Stream.of(range)).toList(), read);
    }

    /**
     * {@return a copy with the given read options}
     *
     * @param how the consistency level and the point in history
     */
    public ReadBatch read(Read how) {
        return new ReadBatch(keys, ranges, how);
    }

    /**
     * The result of a batch read.
     *
     * @param entries one entry per key, in request order
     * @param pages the first page of each range; fetch further pages with
     *     {@link StatehouseClient#scanAsync(Range, Page)}
     * @param readTs the {@code commit_ts} of the snapshot
     */
    public record Answer(List<Entry> entries, List<Page<Entry>> pages, long readTs) {
        /** Creates an instance with immutable copies of the given collections. */
        public Answer {
            entries = List.copyOf(entries);
            pages = List.copyOf(pages);
        }
    }
}
