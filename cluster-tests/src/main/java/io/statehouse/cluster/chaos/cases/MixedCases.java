package io.statehouse.cluster.chaos.cases;

import io.statehouse.cluster.chaos.cases.NetworkFaults.Cut;
import io.statehouse.cluster.chaos.scenario.ChaosCase;
import io.statehouse.cluster.chaos.scenario.Fault;
import io.statehouse.cluster.chaos.scenario.Plan;
import io.statehouse.cluster.chaos.scenario.Shape;
import io.statehouse.cluster.chaos.verdict.CutOff;
import io.statehouse.cluster.chaos.verdict.Demands;
import io.statehouse.cluster.chaos.workload.AppendLoad;
import io.statehouse.cluster.chaos.workload.ApprovalLoad;
import io.statehouse.cluster.chaos.workload.BankLoad;
import io.statehouse.cluster.chaos.workload.BudgetLoad;
import io.statehouse.cluster.chaos.workload.IdempotencyLoad;
import io.statehouse.cluster.chaos.workload.RegisterLoad;
import io.statehouse.cluster.chaos.workload.StagedLoad;
import io.statehouse.cluster.chaos.workload.TimeTravelLoad;
import io.statehouse.cluster.chaos.workload.TimelineLoad;
import io.statehouse.cluster.chaos.workload.WatchLoad;
import java.time.Duration;
import java.util.List;

/** Faults of different kinds in one run. */
final class MixedCases {
    private static final Duration LEAST = Duration.ofMillis(500);
    private static final Duration MOST = Duration.ofSeconds(6);

    private static final Duration REST = Duration.ofSeconds(1);
    private static final Duration KILLED = Duration.ofMillis(1_500);
    private static final Duration CUT_OFF = Duration.ofSeconds(5);

    private static final Duration GAP_MEDIAN_MAX = Duration.ofSeconds(4);
    private static final Duration GAP_MAX = Duration.ofSeconds(8);

    /** One group per mechanism, so that concurrent faults do not undo each other. */
    private static final List<List<Fault>> HANDS = List.of(
            List.of(ProcessFaults.kill(Victim.ANY), ProcessFaults.kill(Victim.LEADER), ProcessFaults.pause(Victim.ANY)),
            List.of(
                    NetworkFaults.partition(Cut.ISOLATED),
                    NetworkFaults.partition(Cut.DEAF),
                    NetworkFaults.partition(Cut.ONE_CABLE)),
            List.of(NetworkFaults.loss(5), NetworkFaults.loss(20)));

    private MixedCases() {}

    static List<ChaosCase> all() {
        return List.of(overlapping(), oneAfterTheOther(), whatAgentsShare(), erasures());
    }

    private static ChaosCase overlapping() {
        return ChaosCase.of(
                        "F56",
                        "kills, pauses, partitions and losses overlap by chance",
                        Plans.overlap(HANDS, LEAST, MOST))
                .on(Shape.PLAIN.withNetwork().withPacketFilters())
                .under(RegisterLoad::new, AppendLoad::new, BankLoad::new, IdempotencyLoad::new)
                .under(WatchLoad::new, TimeTravelLoad::new, StagedLoad::new)
                .under(TimelineLoad::new, ApprovalLoad::new, BudgetLoad::new)
                .lasting(Duration.ofSeconds(60));
    }

    private static ChaosCase whatAgentsShare() {
        return ChaosCase.of(
                        "F64",
                        "timelines, approvals and budgets while leaders are killed and cut off",
                        Plans.repeat(
                                CUT_OFF,
                                REST,
                                ProcessFaults.kill(Victim.LEADER),
                                NetworkFaults.partition(Cut.ISOLATED)))
                .on(Shape.PLAIN.withNetwork())
                .under(TimelineLoad::new, ApprovalLoad::new, BudgetLoad::new)
                .demanding(Demands.faultsAtLeast(2), CutOff.knowsNothing(), Demands.gaps(GAP_MEDIAN_MAX, GAP_MAX));
    }

    private static ChaosCase erasures() {
        return ChaosCase.of(
                        "F65",
                        "leader kills and power cuts while members clean their disks after erasures",
                        ErasureFaults.during(
                                ProcessFaults.kill(Victim.LEADER),
                                DiskFaults.powerCut(Victim.ALL),
                                DiskFaults.powerCut(Victim.LEADER)))
                .on(DiskCases.DISKS)
                .under(RegisterLoad::new, BankLoad::new)
                .demanding(Demands.faultsAtLeast(3), ErasureFaults.ALL_CLEAN);
    }

    /**
     * Runs the default layer's faults on one cluster. Three clusters would triple the startup, warm-up and audit time.
     */
    private static ChaosCase oneAfterTheOther() {
        Plan plan = scene -> {
            scene.strike(ProcessFaults.kill(Victim.LEADER), KILLED);
            scene.rest(REST);
            scene.strike(NetworkFaults.partition(Cut.ISOLATED), CUT_OFF);
            scene.rest(REST);
            scene.strikeAround(DiskFaults.full(Victim.LEADER), () -> DiskFaults.awaitEndOfANode(scene));
            scene.rest(REST);
        };
        return ChaosCase.of("F63", "the leader is killed, the next is cut off, the disk of the next is full", plan)
                .on(DiskCases.DISKS.withNetwork())
                .under(RegisterLoad::new, AppendLoad::new, BankLoad::new, IdempotencyLoad::new)
                .under(WatchLoad::new, TimeTravelLoad::new, StagedLoad::new)
                .lasting(Duration.ofSeconds(15))
                .demanding(Demands.faultsAtLeast(3), CutOff.knowsNothing(), DiskFaults.FULL_IS_BORNE);
    }
}
