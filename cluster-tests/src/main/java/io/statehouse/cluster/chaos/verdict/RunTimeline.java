package io.statehouse.cluster.chaos.verdict;

import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.HistoryLine.Mark;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The events of a run other than its calls, on the history's clock.
 *
 * @param phases the start time of each phase that was reached
 * @param faults in injection order
 * @param leaders in the order observed
 * @param deaths process exits that no fault caused
 * @param sightings the plan's observations, in order
 */
public record RunTimeline(
        Map<Phase, Long> phases,
        List<FaultSpan> faults,
        List<Leadership> leaders,
        List<Death> deaths,
        List<Sighting> sightings) {
    /** The kinds of marks in a history. */
    public static final String PHASE = "phase";

    public static final String STRUCK = "struck";
    public static final String OBSERVED = "observed";
    public static final String HEALING = "healing";
    public static final String HEALED = "healed";
    public static final String LEADS = "leads";
    public static final String DIED = "died";
    public static final String SEEN = "seen";

    /** The phases of a run, in their order. */
    public enum Phase {
        /** Traffic without faults: the baseline. */
        WARM_UP,
        /** Faults are injected. */
        FAULTS,
        /** All faults are healed, and traffic continues until throughput recovers. */
        RECOVERY,
        /** Traffic has stopped. Unknown outcomes are resolved, and every node's state and journal are read. */
        AUDIT,
        /** The audit is complete. */
        DONE
    }

    /**
     * One fault, from injection to healing.
     *
     * @param healNanos when healing began; from then on the fault may or may not be active
     * @param endNanos when healing finished, or {@link Long#MAX_VALUE} if it never did
     * @param evidence the evidence that it took effect, or empty if there was none
     */
    public record FaultSpan(
            int number, String name, String target, long beginNanos, long healNanos, long endNanos, String evidence) {
        public boolean isObserved() {
            return !evidence.isEmpty();
        }
    }

    /** An observation of a leader. */
    public record Leadership(long nanos, String node, long term) {}

    /** An unexpected process exit. */
    public record Death(long nanos, String node, int status) {}

    /** An observation by the plan. */
    public record Sighting(long nanos, String name, String value) {}

    public static RunTimeline of(History history) {
        Map<Phase, Long> phases = new EnumMap<>(Phase.class);
        Map<Integer, FaultSpan> faults = new TreeMap<>();
        List<Leadership> leaders = new ArrayList<>();
        List<Death> deaths = new ArrayList<>();
        List<Sighting> sightings = new ArrayList<>();
        for (Mark mark : history.marks()) {
            List<String> words = mark.words();
            switch (mark.kind()) {
                case PHASE -> phases.put(Phase.valueOf(words.get(0)), mark.nanos());
                case STRUCK, OBSERVED, HEALING, HEALED ->
                    faults.merge(Integer.parseInt(words.get(0)), fault(mark), RunTimeline::merged);
                case LEADS -> leaders.add(new Leadership(mark.nanos(), words.get(0), Long.parseLong(words.get(1))));
                case DIED -> deaths.add(new Death(mark.nanos(), words.get(0), Integer.parseInt(words.get(1))));
                case SEEN -> sightings.add(new Sighting(mark.nanos(), words.get(0), words.get(1)));
                default -> throw new IllegalArgumentException("a mark of an unknown kind: " + mark);
            }
        }
        return new RunTimeline(phases, List.copyOf(faults.values()), leaders, deaths, sightings);
    }

    /** Returns the part of a fault's span that one mark describes. The injection mark comes first. */
    private static FaultSpan fault(Mark mark) {
        int number = Integer.parseInt(mark.words().get(0));
        long at = mark.nanos();
        long never = Long.MAX_VALUE;
        return switch (mark.kind()) {
            case STRUCK ->
                new FaultSpan(number, mark.words().get(1), mark.words().get(2), at, never, never, "");
            case OBSERVED ->
                new FaultSpan(number, "", "", at, never, never, mark.words().get(1));
            case HEALING -> new FaultSpan(number, "", "", at, at, never, "");
            default -> new FaultSpan(number, "", "", at, at, at, "");
        };
    }

    private static FaultSpan merged(FaultSpan struck, FaultSpan later) {
        return new FaultSpan(
                struck.number(),
                struck.name(),
                struck.target(),
                struck.beginNanos(),
                Math.min(struck.healNanos(), later.healNanos()),
                Math.min(struck.endNanos(), later.endNanos()),
                later.isObserved() ? later.evidence() : struck.evidence());
    }

    /** Returns the start of a phase, or the maximum time if it was never reached. */
    public long begin(Phase phase) {
        return phases.getOrDefault(phase, Long.MAX_VALUE);
    }

    /** Returns whether the time lies between the starts of two phases. */
    public boolean isWithin(long nanos, Phase from, Phase before) {
        return nanos >= begin(from) && nanos < begin(before);
    }

    /** Counts the leader changes during the fault phase. */
    public int leaderChanges() {
        int changes = 0;
        for (int i = 1; i < leaders.size(); i++) {
            Leadership next = leaders.get(i);
            boolean isOther = !next.node().equals(leaders.get(i - 1).node());
            changes += isOther && isWithin(next.nanos(), Phase.FAULTS, Phase.RECOVERY) ? 1 : 0;
        }
        return changes;
    }
}
