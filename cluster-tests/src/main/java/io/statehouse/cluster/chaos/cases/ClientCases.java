package io.statehouse.cluster.chaos.cases;

import io.statehouse.cluster.chaos.scenario.ChaosCase;
import io.statehouse.cluster.chaos.scenario.Shape;
import io.statehouse.cluster.chaos.verdict.Demands;
import io.statehouse.cluster.chaos.workload.IdempotencyLoad;
import io.statehouse.cluster.chaos.workload.RegisterLoad;
import io.statehouse.cluster.chaos.workload.SessionLoad;
import io.statehouse.cluster.chaos.workload.StagedLoad;
import io.statehouse.cluster.chaos.workload.ToolLoad;
import io.statehouse.cluster.chaos.workload.WatchLoad;
import java.time.Duration;
import java.util.List;

/** Cases in which clients retry, lose responses, overload the cluster or stop reading. */
final class ClientCases {
    private static final Duration HOLD = Duration.ofSeconds(2);
    private static final Duration REST = Duration.ofSeconds(1);
    private static final int MANY_CALLERS = 8;
    private static final int CROWD = 64;
    /** Long enough to leave some of two cores for starting nodes. */
    private static final Duration CROWD_PAUSE = Duration.ofMillis(100);

    /** Lower than the default, because only then do nodes refuse larger values. */
    private static final int VALUE_BYTES_MAX = 1_000_000;

    private static final int ALL_NODES = 3;
    private static final Duration FLOOD = Duration.ofSeconds(5);
    private static final int REPEATED_MIN = 10;
    /** Several times the 3 s expiry of Ratis's retry cache. */
    private static final Duration PAST_RETRY_CACHE = Duration.ofSeconds(15);

    private ClientCases() {}

    static List<ChaosCase> crowds() {
        return List.of(
                ChaosCase.of(
                                "F45",
                                "many more callers than can be served: no election, and all is as before when they leave",
                                Plans.repeat(FLOOD, FLOOD, ClientFaults.flood(CROWD, Duration.ZERO)))
                        .under(RegisterLoad::new)
                        .demanding(Demands.leaderChangesAtMost(0)),
                ChaosCase.of(
                                "F55",
                                "all nodes are killed under a crowd, which comes back at once",
                                Plans.within(
                                        ClientFaults.flood(CROWD, CROWD_PAUSE),
                                        ProcessFaults.killMany(ALL_NODES),
                                        HOLD,
                                        FLOOD))
                        .under(WatchLoad::new)
                        .demanding(Demands.faultsAtLeast(2)),
                ChaosCase.of("F46", "hundreds of watchers read nothing: memory stays flat", ClientFaults.stuckReaders())
                        .under(WatchLoad::new)
                        .demanding(ClientFaults.MEMORY_STAYS_FLAT),
                ChaosCase.of(
                                "F47",
                                "values, keys and transactions at their limit and just above it",
                                ClientFaults.hugeRequests(VALUE_BYTES_MAX))
                        .on(Shape.PLAIN.with("STATEHOUSE_VALUE_BYTES_MAX", Integer.toString(VALUE_BYTES_MAX)))
                        .lasting(Duration.ofSeconds(5))
                        .demanding(ClientFaults.LIMITS_ARE_EXACT));
    }

    static List<ChaosCase> repeats() {
        return List.of(
                ChaosCase.of(
                                "F52",
                                "acknowledgements are lost on the way, and callers send again",
                                Plans.repeat(
                                        HOLD,
                                        REST,
                                        NetworkFaults.lostAnswers(Victim.LEADER),
                                        NetworkFaults.lostAnswers(Victim.ANY)))
                        .on(Shape.PLAIN.withClientProxies())
                        .under(IdempotencyLoad::new, StagedLoad::new, RegisterLoad::new)
                        .demanding(Demands.repeatedAtLeast(REPEATED_MIN)),
                ChaosCase.of(
                                "F53",
                                "old transaction ids across kills and snapshots, long after Ratis has forgotten them",
                                Plans.repeat(
                                        HOLD,
                                        HOLD,
                                        ProcessFaults.kill(Victim.LEADER),
                                        ProcessFaults.kill(Victim.FOLLOWER)))
                        .on(DiskCases.LITTLE_LOG)
                        .under(IdempotencyLoad::new, IdempotencyLoad::new)
                        .lasting(PAST_RETRY_CACHE),
                ChaosCase.of(
                                "F54",
                                "one transaction id, other contents, many callers and changing leaders",
                                Plans.repeat(HOLD, REST, ProcessFaults.handover()))
                        .under(() -> new IdempotencyLoad(MANY_CALLERS))
                        .lasting(Duration.ofSeconds(15)),
                ChaosCase.of(
                                "F58",
                                "sessions, leases and tools while leaders are killed and answers are lost",
                                Plans.repeat(
                                        HOLD,
                                        REST,
                                        ProcessFaults.kill(Victim.LEADER),
                                        // The callers have left the node that was just killed.
                                        NetworkFaults.lostAnswers(Victim.LEADER),
                                        ProcessFaults.handover()))
                        .on(Shape.PLAIN.withClientProxies())
                        .under(SessionLoad::new, ToolLoad::new)
                        .demanding(Demands.faultsAtLeast(3)));
    }
}
