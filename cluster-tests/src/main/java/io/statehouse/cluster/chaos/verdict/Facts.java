package io.statehouse.cluster.chaos.verdict;

import io.statehouse.cluster.chaos.verdict.RunTimeline.FaultSpan;
import io.statehouse.cluster.chaos.verdict.RunTimeline.Phase;
import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.Load;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** The data of a run that requirements examine: its history, its timeline, and figures derived from them. */
public final class Facts {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long WINDOW_NANOS = 2_000_000_000;

    private final History history;
    private final RunTimeline timeline;

    /** The times at which commits were acknowledged, in order. */
    private final long[] acknowledgements;

    public Facts(History history) {
        this.history = history;
        this.timeline = RunTimeline.of(history);
        this.acknowledgements = history.calls().stream()
                .filter(Facts::isAcknowledgedCommit)
                .mapToLong(Call::returnNanos)
                .sorted()
                .toArray();
    }

    public static boolean isAcknowledgedCommit(Call call) {
        return call.isOk() && call.request().isCommit() && call.returnNanos() != Call.NEVER;
    }

    public History history() {
        return history;
    }

    public RunTimeline timeline() {
        return timeline;
    }

    /** Counts the commits acknowledged between two times. */
    public long acknowledgedBetween(long from, long until) {
        return LongStream.of(acknowledgements)
                .filter(at -> at >= from && at < until)
                .count();
    }

    /** Returns the average commits per second between the starts of two phases. */
    public double rate(Phase from, Phase before) {
        long begin = timeline.begin(from);
        long end = timeline.begin(before);
        return end == Long.MAX_VALUE || end <= begin
                ? 0
                : acknowledgedBetween(begin, end) * NANOS_PER_SECOND / (end - begin);
    }

    /** Returns the commits per second just before the faults. */
    public double baseline() {
        return rateBefore(Phase.FAULTS);
    }

    /** Returns the commits per second in the last seconds before a phase began. */
    public double rateBefore(Phase phase) {
        long end = timeline.begin(phase);
        return end == Long.MAX_VALUE
                ? 0
                : acknowledgedBetween(end - WINDOW_NANOS, end) * NANOS_PER_SECOND / WINDOW_NANOS;
    }

    /** Returns the workloads' calls, without those of the audit. */
    public List<Call> traffic() {
        return history.calls().stream()
                .filter(call -> call.load() != Load.AUDIT)
                .toList();
    }

    /** A period without an acknowledged commit. */
    public record Gap(long beginNanos, long endNanos) {
        public long millis() {
            return (endNanos - beginNanos) / NANOS_PER_MILLI;
        }
    }

    /** Returns the gaps of at least this length between the first fault and the end of the traffic. */
    public List<Gap> gaps(long millisMin) {
        List<Gap> gaps = new ArrayList<>();
        for (int i = 1; i < acknowledgements.length; i++) {
            Gap gap = new Gap(acknowledgements[i - 1], acknowledgements[i]);
            boolean isOver = gap.endNanos() < timeline.begin(Phase.FAULTS);
            if (!isOver && gap.endNanos() < timeline.begin(Phase.AUDIT) && gap.millis() >= millisMin) {
                gaps.add(gap);
            }
        }
        return gaps;
    }

    /** Returns the longest gap that overlaps each fault, in milliseconds, sorted. */
    public List<Long> gapOfEachFault() {
        List<Gap> gaps = gaps(0);
        return timeline.faults().stream()
                .map(fault -> longest(gaps, fault))
                .sorted()
                .toList();
    }

    private static long longest(List<Gap> gaps, FaultSpan fault) {
        return gaps.stream()
                .filter(gap -> gap.endNanos() > fault.beginNanos() && gap.beginNanos() < fault.endNanos())
                .mapToLong(Gap::millis)
                .max()
                .orElse(0);
    }

    /** Returns the nearest-rank percentile of sorted values, or 0 if there are none. */
    public static long percentile(List<Long> sorted, double share) {
        return sorted.isEmpty() ? 0 : sorted.get(Math.max(0, (int) Math.ceil(share * sorted.size()) - 1));
    }
}
