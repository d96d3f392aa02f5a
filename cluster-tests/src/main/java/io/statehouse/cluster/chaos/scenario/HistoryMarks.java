package io.statehouse.cluster.chaos.scenario;

import io.statehouse.cluster.chaos.verdict.RunTimeline;
import io.statehouse.cluster.check.history.HistoryLine.Mark;
import io.statehouse.cluster.check.history.HistoryWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Records events other than calls in the history. {@link RunTimeline} reads them back. */
public final class HistoryMarks {
    private final HistoryWriter history;
    private final AtomicInteger faults = new AtomicInteger();
    private volatile long healedNanos;

    public HistoryMarks(HistoryWriter history) {
        this.history = history;
    }

    public void phase(RunTimeline.Phase phase) {
        mark(RunTimeline.PHASE, phase.name());
    }

    /** Records the injection of a fault and returns its number. */
    public int struck(String fault, String target, long nanos) {
        int number = faults.incrementAndGet();
        history.write(new Mark(nanos, RunTimeline.STRUCK, List.of(Integer.toString(number), fault, target)));
        return number;
    }

    public void observed(int fault, String evidence) {
        mark(RunTimeline.OBSERVED, Integer.toString(fault), evidence);
    }

    public void healing(int fault) {
        mark(RunTimeline.HEALING, Integer.toString(fault));
    }

    public void healed(int fault) {
        mark(RunTimeline.HEALED, Integer.toString(fault));
        healedNanos = history.nanos();
    }

    /** Returns the time since the last fault was healed. */
    public Duration sinceHealed() {
        return Duration.ofNanos(history.nanos() - healedNanos);
    }

    public void leads(String node, long term) {
        mark(RunTimeline.LEADS, node, Long.toString(term));
    }

    /** Records a process exit that no fault caused. */
    public void died(String node, int status) {
        mark(RunTimeline.DIED, node, Integer.toString(status));
    }

    /** Records a named observation for the case's requirements to check. */
    public void seen(String name, String value) {
        mark(RunTimeline.SEEN, name, value);
    }

    public long nanos() {
        return history.nanos();
    }

    public int faults() {
        return faults.get();
    }

    private void mark(String kind, String... words) {
        history.write(new Mark(history.nanos(), kind, List.of(words)));
    }
}
