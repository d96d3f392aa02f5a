package io.statehouse.raft.archive;

import io.statehouse.raft.ArchiveStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The ranges of log entries that an archive holds. Its size depends on the number of gaps, not of objects. Not thread-safe. */
public final class Coverage {
    /** By first index. Runs neither overlap nor touch. */
    private final TreeMap<Long, Run> runs = new TreeMap<>();

    /** Consecutive entries, with the last mark among them. */
    private record Run(long first, long last, @Nullable Mark end) {}

    /**
     * A base and the entries that follow it without a gap.
     *
     * @param end the last known state; up to {@code lastIndex}, entries without a mark may follow it
     */
    public record Span(Mark start, Mark end, long lastIndex) {
        public ArchiveStatus.Window window() {
            return new ArchiveStatus.Window(start.commit(), start.wallMillis(), end.commit(), end.wallMillis());
        }
    }

    public void add(LogName object) {
        add(new Run(object.first(), object.last(), object.end()));
    }

    /** Adds the entries of another coverage that come after an index. */
    void addAfter(long index, Coverage other) {
        other.runs.values().stream()
                .filter(run -> run.last() > index)
                .forEach(run -> add(new Run(Math.max(run.first(), index + 1), run.last(), run.end())));
    }

    private void add(Run added) {
        Run merged = added;
        for (var other = runs.floorEntry(merged.last() + 1);
                other != null && other.getValue().last() + 1 >= merged.first();
                other = runs.floorEntry(merged.last() + 1)) {
            Run run = other.getValue();
            runs.remove(run.first());
            merged = new Run(
                    Math.min(run.first(), merged.first()),
                    Math.max(run.last(), merged.last()),
                    run.end() == null ? merged.end() : later(run.end(), merged.end()));
        }
        runs.put(merged.first(), merged);
    }

    private static Mark later(Mark one, @Nullable Mark other) {
        return other == null
                        || one.index() > other.index()
                        || (one.index() == other.index() && one.wallMillis() >= other.wallMillis())
                ? one
                : other;
    }

    Coverage copy() {
        var copy = new Coverage();
        copy.runs.putAll(runs);
        return copy;
    }

    /** Returns the ranges of entries after an index that this coverage has and another lacks. */
    List<LogName> missingFrom(Coverage other, long index) {
        List<LogName> missing = new ArrayList<>();
        for (Run run : runs.values()) {
            long first = other.reach(Math.max(index, run.first() - 1)) + 1;
            while (first <= run.last()) {
                long resumes = other.resumesAfter(first);
                long last = resumes < 0 ? run.last() : Math.min(run.last(), resumes - 1);
                missing.add(new LogName(first, last, null));
                first = other.reach(last) + 1;
            }
        }
        return missing;
    }

    /** Drops the runs that end before an index. */
    void dropBefore(long index) {
        runs.headMap(index).values().removeIf(run -> run.last() < index);
    }

    /** Returns the last index that can be reached from a state at the given one. */
    public long reach(long index) {
        var run = runs.floorEntry(index + 1);
        return run == null ? index : Math.max(index, run.getValue().last());
    }

    int runs() {
        return runs.size();
    }

    /** Returns the highest index, or -1. */
    public long lastIndex() {
        return runs.isEmpty() ? -1 : runs.lastEntry().getValue().last();
    }

    /** Returns the first index of the next run after an index, or -1. */
    public long resumesAfter(long index) {
        Long first = runs.higherKey(index);
        return first == null ? -1 : first;
    }

    public Span spanFrom(Mark start) {
        var run = runs.floorEntry(start.index() + 1);
        return new Span(start, later(start, run == null ? null : run.getValue().end()), reach(start.index()));
    }

    /** Returns the ranges that can be restored from sorted bases, oldest first. */
    public List<Span> spans(Collection<BaseName> bases) {
        List<Span> spans = new ArrayList<>();
        for (BaseName base : bases) {
            Span span = spanFrom(base.mark());
            if (!spans.isEmpty() && spans.getLast().lastIndex() >= base.index()) {
                Span earlier = spans.removeLast();
                span = new Span(earlier.start(), later(earlier.end(), span.end()), span.lastIndex());
            }
            spans.add(span);
        }
        return spans;
    }
}
