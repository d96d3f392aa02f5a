package io.statehouse.raft.stop;

import io.statehouse.raft.Members;
import io.statehouse.raft.StopVerdict;
import io.statehouse.raft.StopVerdict.Outcome;
import io.statehouse.raft.stop.StopStatus.Intent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The voters' statuses as one member found them, and the verdicts that follow.
 *
 * @param self that member's peer id
 * @param configurations the voters' peer ids; two sets during a membership change, each of which needs a majority
 * @param readIndex the leader's commit index when the survey began; null if no leader confirmed one
 * @param statuses by peer id, for the voters that responded
 */
public record Survey(
        String self,
        List<Set<String>> configurations,
        @Nullable Long readIndex,
        Map<String, StopStatus> statuses) {
    static final int REDUNDANT_VOTERS_MIN = 3;

    /** Judges a stop of the surveying member. It can count on waiting members, because they will see its intent. */
    StopVerdict ofSelf() {
        return voters().anyMatch(self::equals)
                ? verdict(self::equals, Set.of(Intent.RUNNING, Intent.WAITING))
                : new StopVerdict(Outcome.SAFE, "this node is not a voter");
    }

    /** Judges a stop of the members together or, if there are none, of each voter by itself. */
    StopVerdict of(Set<String> memberIds) {
        if (!memberIds.isEmpty()) {
            return verdict(peer -> memberIds.contains(Members.name(peer)), Set.of(Intent.RUNNING));
        }
        return voters().map(peer -> of(Set.of(Members.name(peer))))
                .filter(verdict -> verdict.outcome() != Outcome.SAFE)
                .findFirst()
                .orElse(new StopVerdict(Outcome.SAFE, "a caught-up majority remains without any one member"));
    }

    /** Returns whether there is a working cluster that some member means to keep running. */
    boolean isWorthWaiting() {
        return readIndex != null && statuses.values().stream().anyMatch(status -> status.intent() == Intent.RUNNING);
    }

    private StopVerdict verdict(Predicate<String> stops, Set<Intent> staying) {
        if (configurations.stream().allMatch(voters -> voters.size() < REDUNDANT_VOTERS_MIN)) {
            return StopVerdict.NO_REDUNDANCY;
        }
        if (readIndex == null) {
            return isMajority(statuses::containsKey)
                    ? new StopVerdict(Outcome.UNSAFE, "the members have not elected a leader yet")
                    : new StopVerdict(
                            Outcome.NO_MAJORITY,
                            "the majority is already lost: no response from "
                                    + names(peer -> !statuses.containsKey(peer)));
        }
        if (isMajority(peer -> !stops.test(peer) && problem(peer, staying) == null)) {
            return new StopVerdict(Outcome.SAFE, "a caught-up majority remains without " + names(stops));
        }
        String problems = voters().filter(peer -> !stops.test(peer) && problem(peer, staying) != null)
                .map(peer -> "; " + Members.name(peer) + " " + problem(peer, staying))
                .collect(Collectors.joining());
        return new StopVerdict(Outcome.UNSAFE, "no caught-up majority would remain without " + names(stops) + problems);
    }

    private @Nullable String problem(String peer, Set<Intent> staying) {
        StopStatus status = statuses.get(peer);
        if (status == null) {
            return "does not respond or has lost its disk";
        }
        if (!staying.contains(status.intent())) {
            return "is stopping";
        }
        return status.isCaughtUp() && readIndex != null && status.appliedIndex() >= readIndex
                ? null
                : "has not caught up";
    }

    private boolean isMajority(Predicate<String> counts) {
        return configurations.stream()
                .allMatch(voters -> 2 * voters.stream().filter(counts).count() > voters.size());
    }

    private String names(Predicate<String> selected) {
        return voters().filter(selected).map(Members::name).distinct().collect(Collectors.joining(", "));
    }

    private Stream<String> voters() {
        return configurations.stream().flatMap(Set::stream).distinct().sorted();
    }
}
