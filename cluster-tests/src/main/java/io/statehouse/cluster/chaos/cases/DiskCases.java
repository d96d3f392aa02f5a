package io.statehouse.cluster.chaos.cases;

import io.statehouse.cluster.chaos.cases.DamageFaults.Damage;
import io.statehouse.cluster.chaos.scenario.ChaosCase;
import io.statehouse.cluster.chaos.scenario.Shape;
import io.statehouse.cluster.chaos.scenario.Shape.Tool;
import io.statehouse.cluster.chaos.verdict.Demands;
import io.statehouse.cluster.chaos.workload.AppendLoad;
import io.statehouse.cluster.chaos.workload.BankLoad;
import io.statehouse.cluster.chaos.workload.RegisterLoad;
import io.statehouse.cluster.chaos.workload.TimeTravelLoad;
import io.statehouse.cluster.fault.DiskDamage.Kind;
import io.statehouse.cluster.fault.Injection;
import java.time.Duration;
import java.util.List;

/** Cases in which disks lose or corrupt data, stall, fill up or fail. */
final class DiskCases {
    private static final Duration HOLD = Duration.ofSeconds(2);
    private static final Duration REST = Duration.ofSeconds(1);
    private static final Duration STALL = Duration.ofMillis(100);
    private static final int CALLS_MAX = 30;
    /** Small enough that segments are rolled and purged during the case. */
    static final Shape LITTLE_LOG =
            Shape.PLAIN.with("STATEHOUSE_SNAPSHOT_INTERVAL", "200").with("STATEHOUSE_LOG_SEGMENT_BYTES", "65536");

    /** Leaves room for the log and the state above the half gigabyte that is reserved for deletes. */
    static final Shape DISKS = Shape.PLAIN.withDisks(1_024);

    private static final Shape CALLS = Shape.PLAIN.with(Tool.CALLS);

    private DiskCases() {}

    static List<ChaosCase> crashes() {
        return List.of(
                ChaosCase.of(
                                "F20",
                                "a follower is killed at a chosen call: force, write, rename, delete",
                                Plans.repeat(
                                        HOLD,
                                        REST,
                                        DiskFaults.crashPoint(Injection.SYNCS, CALLS_MAX),
                                        DiskFaults.crashPoint(Injection.WRITES, CALLS_MAX),
                                        DiskFaults.crashPoint("rename,renameat,renameat2", 1),
                                        DiskFaults.crashPoint("unlink,unlinkat", 2)))
                        .on(LITTLE_LOG.with(Tool.CALLS))
                        .lasting(Duration.ofSeconds(40)),
                ChaosCase.of(
                                "F21",
                                "power cut of the leader, again and again",
                                Plans.repeat(HOLD, REST, DiskFaults.powerCut(Victim.LEADER)))
                        .on(DISKS)
                        .under(RegisterLoad::new, BankLoad::new),
                ChaosCase.of(
                                "F22",
                                "power cut of all nodes at the same instant, again and again",
                                Plans.repeat(Duration.ofMillis(1), REST, DiskFaults.powerCut(Victim.ALL)))
                        .on(DISKS)
                        .under(AppendLoad::new, BankLoad::new, TimeTravelLoad::new)
                        .demanding(Demands.faultsAtLeast(2)));
    }

    static List<ChaosCase> damages() {
        return List.of(
                ChaosCase.of(
                                "F25",
                                "a follower is started on a log whose end is torn off",
                                Plans.repeat(HOLD, REST, DamageFaults.tornLog()))
                        .demanding(Demands.faultsAtLeast(2), DamageFaults.TORN_LOG_IS_REPAIRED_OR_REFUSED),
                ChaosCase.of(
                                "F26",
                                "a follower is started on a log with one bit flipped",
                                Plans.repeat(HOLD, REST, DamageFaults.flippedBit(Kind.RAFT_LOG)))
                        .demanding(DamageFaults.FLIPPED_BIT_IS_REFUSED),
                ChaosCase.of(
                                "F28",
                                "a follower is started on a database with a flipped bit, a short file or none",
                                Plans.once(
                                        HOLD,
                                        Duration.ZERO,
                                        DamageFaults.damagedStore(Kind.SST, Damage.FLIPPED),
                                        DamageFaults.damagedStore(Kind.MANIFEST, Damage.FLIPPED),
                                        DamageFaults.damagedStore(Kind.SST, Damage.GONE),
                                        DamageFaults.damagedStore(Kind.SST, Damage.CUT),
                                        DamageFaults.damagedStore(Kind.CURRENT, Damage.FLIPPED),
                                        DamageFaults.damagedStore(Kind.OPTIONS, Damage.FLIPPED),
                                        DamageFaults.damagedStore(Kind.MANIFEST, Damage.GONE)))
                        .under(RegisterLoad::new)
                        .demanding(DamageFaults.DAMAGED_STORE_IS_FOUND),
                ChaosCase.of(
                                "F30",
                                "a follower is started on a damaged vote, configuration, identity or mark",
                                Plans.once(
                                        HOLD,
                                        Duration.ZERO,
                                        DamageFaults.flippedBit(Kind.VOTE),
                                        DamageFaults.flippedBit(Kind.CONFIGURATION),
                                        DamageFaults.flippedBit(Kind.IDENTITY),
                                        DamageFaults.flippedBit(Kind.MARKS)))
                        .demanding(DamageFaults.FLIPPED_BIT_IS_REFUSED));
    }

    static List<ChaosCase> failures() {
        return List.of(
                full("F35", "the disk of a follower is full", Victim.FOLLOWER),
                full("F36", "the disk of the leader is full", Victim.LEADER).under(RegisterLoad::new),
                full("F37", "the disks of all nodes are full at once: writes come back when there is room", Victim.ALL),
                ChaosCase.of(
                                "F38",
                                "every force to the disk of a follower, then of the leader, takes 100 ms longer",
                                Plans.repeat(
                                        Duration.ofSeconds(5),
                                        REST,
                                        DiskFaults.slow(Victim.FOLLOWER, STALL),
                                        DiskFaults.slow(Victim.LEADER, STALL)))
                        .on(CALLS)
                        .under(RegisterLoad::new)
                        .demanding(Demands.leaderChangesAtMost(0)),
                ChaosCase.of(
                                "F39",
                                "every force to the disk of the leader fails with EIO",
                                Plans.repeat(HOLD, REST, DiskFaults.failing(Victim.LEADER)))
                        .on(CALLS)
                        .demanding(DiskFaults.FAILING_IS_NOTICED));
    }

    private static ChaosCase full(String id, String title, Victim victim) {
        return ChaosCase.of(id, title, Plans.repeatAround(DiskFaults.full(victim), DiskFaults::awaitEndOfANode, REST))
                .on(DISKS)
                .demanding(DiskFaults.FULL_IS_BORNE);
    }
}
