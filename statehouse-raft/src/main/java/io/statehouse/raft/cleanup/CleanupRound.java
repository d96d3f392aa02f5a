package io.statehouse.raft.cleanup;

import io.statehouse.raft.cleanup.CleanupStatus.Phase;
import io.statehouse.raft.disk.CleanMark;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.command.CleanupProgress;
import io.statehouse.statemachine.command.MemberCleanup;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One poll of all members by the leader, and the decisions that follow from it.
 *
 * @param members the peer ids in the configuration
 * @param responses by peer id; a member that did not respond is missing
 * @param isJoining whether a node is being added, which may have copied the state before it was clean
 */
record CleanupRound(Set<String> members, SortedMap<String, CleanupStatus> responses, boolean isJoining) {
    static final CleanupRound NONE = new CleanupRound(Set.of(), new TreeMap<>(), false);

    /** Each hour between two cleanups allows for this much of the store. */
    private static final long STORE_BYTES_PER_HOUR = 32L << 20;

    /** Leaves six hours for all members to finish before the alert that erased data is a day old. */
    private static final int INTERVAL_HOURS_MAX = 18;

    static final String NO_RESPONSE = "a response";

    /**
     * Returns the time between two cleanups of a member. A cleanup rewrites much of the store, which the next base then uploads, so
     * erasures that are not urgent share one.
     */
    static Duration interval(long storeBytes) {
        return Duration.ofHours(Math.clamp(storeBytes / STORE_BYTES_PER_HOUR, 1, INTERVAL_HOURS_MAX));
    }

    /**
     * Returns the members that should start a cleanup now: all of them for an urgent erasure, and otherwise one at a time, so that
     * only one disk is busy.
     *
     * @param turn counts the rounds, so that a member that cannot start yet does not hold up the others
     */
    List<String> due(CommitTs lastFinished, CommitTs urgentThrough, Duration interval, long nowMillis, long turn) {
        List<String> idle = responses.keySet().stream()
                .filter(id -> status(id).phase() == Phase.IDLE && lastFinished.isAfter(mark(id).through()))
                .toList();
        List<String> urgent = idle.stream()
                .filter(id -> urgentThrough.isAfter(mark(id).through()))
                .toList();
        if (!urgent.isEmpty() || isAny(Phase.COMPACTION)) {
            return urgent;
        }
        List<String> rested = idle.stream()
                .filter(id -> Math.abs(nowMillis - mark(id).wallMillis()) >= interval.toMillis())
                .toList();
        return rested.isEmpty() ? rested : List.of(rested.get(Math.floorMod(turn, rested.size())));
    }

    boolean isAny(Phase phase) {
        return responses.values().stream().anyMatch(status -> status.phase() == phase);
    }

    /** Returns the progress to record, given the previous round and the progress in the state. */
    CleanupProgress progress(CleanupRound previous, CleanupProgress stored, CommitTs lastFinished) {
        Map<String, MemberCleanup> all = new TreeMap<>();
        members.forEach(id -> all.put(id, new MemberCleanup(id, CommitTs.ZERO, 0, false, NO_RESPONSE)));
        for (MemberCleanup known : stored.members()) {
            boolean isRemoved = !members.contains(known.peerId());
            all.put(
                    known.peerId(),
                    new MemberCleanup(
                            known.peerId(),
                            known.cleanThrough(),
                            known.cleanMillis(),
                            isRemoved,
                            isRemoved ? "" : NO_RESPONSE));
        }
        responses.forEach((id, status) -> {
            CleanMark mark = status.mark();
            String waitingFor =
                    lastFinished.isAfter(mark.through()) ? status.phase().waitingFor() : "";
            all.put(id, new MemberCleanup(id, mark.through(), mark.wallMillis(), false, waitingFor));
        });
        CommitTs closed = cleanEverywhere(previous);
        return new CleanupProgress(
                closed.isAfter(stored.closedThrough()) ? closed : stored.closedThrough(), List.copyOf(all.values()));
    }

    /**
     * Returns the commit through which all members are clean. Members respond at different times, and one that has
     * responded can then install a snapshot from one that is not clean yet. Equal marks in two consecutive rounds show
     * that all were clean at the same time.
     */
    private CommitTs cleanEverywhere(CleanupRound previous) {
        boolean isStable = !isJoining
                && !previous.isJoining
                && members.equals(previous.members)
                && responses.keySet().equals(members)
                && previous.responses.keySet().equals(members)
                && members.stream().allMatch(id -> mark(id).equals(previous.mark(id)));
        return isStable
                ? new CommitTs(members.stream()
                        .mapToLong(id -> mark(id).through().value())
                        .min()
                        .orElse(0))
                : CommitTs.ZERO;
    }

    private CleanMark mark(String id) {
        return status(id).mark();
    }

    private CleanupStatus status(String id) {
        return Objects.requireNonNull(responses.get(id));
    }
}
