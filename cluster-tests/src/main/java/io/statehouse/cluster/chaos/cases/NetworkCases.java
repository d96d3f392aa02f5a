package io.statehouse.cluster.chaos.cases;

import io.statehouse.cluster.chaos.cases.NetworkFaults.Cut;
import io.statehouse.cluster.chaos.scenario.ChaosCase;
import io.statehouse.cluster.chaos.scenario.Fault;
import io.statehouse.cluster.chaos.scenario.Shape;
import io.statehouse.cluster.chaos.scenario.Shape.Tool;
import io.statehouse.cluster.chaos.verdict.CutOff;
import io.statehouse.cluster.chaos.verdict.Demands;
import io.statehouse.cluster.chaos.workload.AppendLoad;
import io.statehouse.cluster.chaos.workload.BankLoad;
import io.statehouse.cluster.chaos.workload.IdempotencyLoad;
import io.statehouse.cluster.chaos.workload.RegisterLoad;
import io.statehouse.cluster.chaos.workload.WatchLoad;
import io.statehouse.cluster.fault.TcpProxy.Weather;
import java.time.Duration;
import java.util.List;

/**
 * Cases with partitions, packet loss, slow or reset connections, and late or changed DNS. Clients can always reach
 * every node.
 */
final class NetworkCases {
    private static final Shape HOSTS = Shape.PLAIN.withNetwork();
    /**
     * Longer than {@link #GAP_MEDIAN_MAX}, because healing a shorter partition would itself end the gap that it causes.
     */
    private static final Duration HOLD = Duration.ofSeconds(5);

    private static final Duration REST = Duration.ofSeconds(2);
    private static final Duration GAP_MEDIAN_MAX = Duration.ofSeconds(4);
    private static final Duration GAP_MAX = Duration.ofSeconds(8);
    /** If the leader can send but not receive, followers never time out, so it must step down by itself. */
    private static final Duration ONE_WAY_GAP_MAX = Duration.ofSeconds(10);

    private static final Duration FLICKER_MIN = Duration.ofMillis(500);
    private static final Duration FLICKER_MAX = Duration.ofSeconds(2);
    private static final Duration DELAY = Duration.ofMillis(50);
    private static final Duration DRIP = Duration.ofMillis(10);
    private static final Duration NAMES_PAUSE = Duration.ofSeconds(2);
    /** A restarted node can lead only after applying what it missed, which is slow on a loaded machine. */
    private static final Duration ELECTION_GAP_MAX = Duration.ofSeconds(15);

    private NetworkCases() {}

    static List<ChaosCase> cuts() {
        return List.of(
                repeat(
                                "F07",
                                "cut the leader off from both others: it acknowledges nothing and serves nothing stale",
                                NetworkFaults.partition(Cut.ISOLATED))
                        .on(HOSTS)
                        .under(RegisterLoad::new, AppendLoad::new, BankLoad::new)
                        .demanding(CutOff.knowsNothing(), Demands.gaps(GAP_MEDIAN_MAX, GAP_MAX)),
                repeat(
                                "F08",
                                "the leader is heard and hears nothing: it must not block the others for ever",
                                NetworkFaults.partition(Cut.DEAF))
                        .on(HOSTS)
                        .under(RegisterLoad::new, AppendLoad::new)
                        .demanding(Demands.gaps(ONE_WAY_GAP_MAX, ONE_WAY_GAP_MAX)),
                repeat(
                                "F09",
                                "the leader hears and is not heard; one follower is not heard",
                                NetworkFaults.partition(Cut.MUTE),
                                NetworkFaults.partition(Cut.ONE_WAY))
                        .on(HOSTS)
                        .under(RegisterLoad::new)
                        .demanding(Demands.gaps(GAP_MEDIAN_MAX, ONE_WAY_GAP_MAX)),
                repeat(
                                "F10",
                                "cut the leader off from one follower: no storm of elections",
                                NetworkFaults.partition(Cut.ONE_CABLE))
                        .on(HOSTS)
                        .under(RegisterLoad::new, WatchLoad::new)
                        .demanding(Demands.leaderChangesAtMost(1)),
                repeat(
                                "F12",
                                "cut the leader off for moments, again and again",
                                ProcessFaults.flickering(
                                        NetworkFaults.partition(Cut.ISOLATED), FLICKER_MIN, FLICKER_MAX))
                        .on(HOSTS)
                        .under(RegisterLoad::new, AppendLoad::new, IdempotencyLoad::new)
                        .demanding(Demands.goodputAtLeast(20)));
    }

    static List<ChaosCase> lossesAndNames() {
        return List.of(
                repeat(
                                "F13",
                                "lose 1, 5 and 30 % of the packets between members",
                                NetworkFaults.loss(1),
                                NetworkFaults.loss(5),
                                NetworkFaults.loss(30))
                        .on(HOSTS.withPacketFilters())
                        .under(RegisterLoad::new),
                repeat(
                                "F14",
                                "connections between members are late, dripping, silent, reset",
                                NetworkFaults.late("delay 50 ± 50 ms", Weather.delayed(DELAY, DELAY)),
                                NetworkFaults.lonely("drip", new Weather(DRIP, Duration.ZERO, 1, false, false)),
                                NetworkFaults.lonely("silence", Weather.silent()),
                                NetworkFaults.resets())
                        .on(Shape.PLAIN.withPeerProxies())
                        .under(RegisterLoad::new, WatchLoad::new)
                        .lasting(Duration.ofSeconds(35)),
                names(
                        "F61",
                        "a node starts before it can resolve the others' host names, and leads afterwards",
                        NetworkFaults.lateNames()),
                names(
                        "F62",
                        "a node comes back under its host name at another address, and leads afterwards",
                        NetworkFaults.movedHost()));
    }

    private static ChaosCase repeat(String id, String title, Fault... faults) {
        return ChaosCase.of(id, title, Plans.repeat(HOLD, REST, faults));
    }

    private static ChaosCase names(String id, String title, Fault fault) {
        return ChaosCase.of(id, title, Plans.repeat(NAMES_PAUSE, NAMES_PAUSE, fault))
                .on(Shape.PLAIN.with(Tool.NAMES))
                .under(RegisterLoad::new)
                .demanding(Demands.gaps(ELECTION_GAP_MAX, ELECTION_GAP_MAX));
    }
}
