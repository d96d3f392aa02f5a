package io.statehouse.cluster.chaos.verdict;

import io.statehouse.cluster.chaos.verdict.RunTimeline.FaultSpan;
import io.statehouse.cluster.chaos.verdict.RunTimeline.Phase;
import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.CallText;
import io.statehouse.cluster.check.history.JournalReplay;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Outcome;
import io.statehouse.cluster.check.history.ReplayedCommit;
import io.statehouse.cluster.check.history.Response;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Requirements that cases can add. */
public final class Demands {
    private static final double HALF = 0.5;

    private Demands() {}

    /** Bounds the median and the maximum time without acknowledged commits that a fault causes. */
    public static Acceptance gaps(Duration median, Duration most) {
        return facts -> {
            List<Long> gaps = facts.gapOfEachFault();
            long middle = Facts.percentile(gaps, HALF);
            long longest = Facts.percentile(gaps, 1);
            return Ruling.timely(
                    "writes resume",
                    middle <= median.toMillis() && longest <= most.toMillis(),
                    "gap p50 " + middle + " ms, max " + longest + " ms; at most " + median.toMillis() + " and "
                            + most.toMillis() + "; each: " + gaps);
        };
    }

    public static Acceptance faultsAtLeast(int least) {
        return facts -> {
            int struck = facts.timeline().faults().size();
            return Ruling.valid("enough faults", struck >= least, struck + " struck; at least " + least);
        };
    }

    /** Bounds the number of leader changes. */
    public static Acceptance leaderChangesAtMost(int most) {
        return facts -> {
            int changes = facts.timeline().leaderChanges();
            return Ruling.timely(
                    "no needless elections", changes <= most, changes + " leader changes; at most " + most);
        };
    }

    /** Requires that no call begun at least {@code after} into the fault is acknowledged before healing starts. */
    public static Acceptance nothingAcknowledgedDuring(String fault, Duration after) {
        return facts -> {
            for (FaultSpan span : facts.timeline().faults()) {
                Call call = span.name().equals(fault) ? acknowledgedWithin(facts, span, after) : null;
                if (call != null) {
                    return Ruling.of(
                            "a minority acknowledges nothing",
                            false,
                            "acknowledged during fault " + span.number() + ": " + CallText.of(call));
                }
            }
            return Ruling.pass("a minority acknowledges nothing", "");
        };
    }

    private static @Nullable Call acknowledgedWithin(Facts facts, FaultSpan span, Duration after) {
        return facts.traffic().stream()
                .filter(Facts::isAcknowledgedCommit)
                .filter(call ->
                        call.callNanos() > span.beginNanos() + after.toNanos() && call.returnNanos() < span.healNanos())
                .findFirst()
                .orElse(null);
    }

    /** Requires at least this percentage of the baseline throughput during the faults. */
    public static Acceptance goodputAtLeast(int percent) {
        return facts -> {
            double before = facts.baseline();
            double during = facts.rate(Phase.FAULTS, Phase.RECOVERY);
            return Ruling.timely(
                    "goodput under faults",
                    during * 100 >= before * percent,
                    String.format(Locale.ROOT, "%.0f commits/s, %.0f before; at least %d %%", during, before, percent));
        };
    }

    /** Requires that every call with a long timeout gets a result, or a refusal caused by the request itself. */
    public static Acceptance noFailedCalls(Duration patience) {
        return facts -> {
            List<Call> failed = failedThoughPatient(facts).toList();
            return Ruling.timely(
                    "no failed calls",
                    failed.isEmpty(),
                    failed.size() + " calls of callers that wait up to " + patience.toMillis() + " ms"
                            + (failed.isEmpty() ? "" : ", the first: " + CallText.of(failed.getFirst())));
        };
    }

    /**
     * Reports how many commits with a long timeout failed, without a bound, because some also fail on a loaded machine.
     *
     * <p>It suits cases in which some clients are pinned to one node, since those do not commit. Staged transactions
     * are excluded, because they use the bare stub, which does not fail over.
     */
    public static Acceptance failedCommits() {
        return facts -> {
            long failed = failedThoughPatient(facts)
                    .filter(call -> call.request().isCommit() && call.load() != Load.STAGED)
                    .count();
            return Ruling.pass("failed commits", failed + " of patient callers");
        };
    }

    private static Stream<Call> failedThoughPatient(Facts facts) {
        return facts.traffic().stream()
                .filter(call -> call.outcome() == Outcome.UNKNOWN || isUnavailable(call))
                .filter(call -> call.process() % 2 == 0);
    }

    /** Requires at least this many retried commits to receive the stored response of an earlier attempt. */
    public static Acceptance repeatedAtLeast(int least) {
        return facts -> {
            long repeated = facts.traffic().stream()
                    .filter(call -> call.response() instanceof Response.Committed committed && committed.isReplayed())
                    .count();
            return Ruling.valid("repeated commits", repeated >= least, repeated + " repeated; at least " + least);
        };
    }

    private static boolean isUnavailable(Call call) {
        return call.response() instanceof Response.Refused refused
                && refused.code().equals("UNAVAILABLE");
    }

    /** Requires that the plan recorded this observation at least once, and only with these values. */
    public static Acceptance saw(String name, String... values) {
        return facts -> {
            var expected = List.of(values);
            var seen = facts.timeline().sightings().stream()
                    .filter(sighting -> sighting.name().equals(name))
                    .map(RunTimeline.Sighting::value)
                    .distinct()
                    .toList();
            boolean isRight = !seen.isEmpty() && expected.containsAll(seen);
            return Ruling.of(name, isRight, "saw " + seen + ", expected " + expected);
        };
    }

    /** Requires that commit times never decrease in any node's journal. */
    public static Acceptance logTimeNeverTurnsBack() {
        return facts -> {
            for (JournalReplay replay : facts.history().replays()) {
                long latest = 0;
                for (ReplayedCommit commit : replay.commits()) {
                    if (commit.wallMillis() < latest) {
                        String what = replay.node() + " has commit " + commit.commitTs() + " at " + commit.wallMillis();
                        return Ruling.of("log time never turns back", false, what + " after " + latest);
                    }
                    latest = commit.wallMillis();
                }
            }
            return Ruling.pass("log time never turns back", "");
        };
    }
}
