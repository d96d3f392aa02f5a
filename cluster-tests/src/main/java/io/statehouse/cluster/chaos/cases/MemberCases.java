package io.statehouse.cluster.chaos.cases;

import io.statehouse.cluster.chaos.scenario.ChaosCase;
import io.statehouse.cluster.chaos.verdict.Demands;
import io.statehouse.cluster.chaos.workload.AppendLoad;
import io.statehouse.cluster.chaos.workload.RegisterLoad;
import io.statehouse.cluster.chaos.workload.StagedLoad;
import io.statehouse.cluster.chaos.workload.WatchLoad;
import java.time.Duration;
import java.util.List;

/** Cases in which members lose their data, leave, and rejoin as new peers. */
final class MemberCases {
    private static final Duration HOLD = Duration.ofSeconds(2);
    private static final Duration REST = Duration.ofSeconds(1);
    private static final Duration GAP_MEDIAN_MAX = Duration.ofSeconds(1);
    private static final Duration GAP_MAX = Duration.ofSeconds(3);
    /** One of the two remaining members is killed, so nothing is acknowledged until it restarts. */
    private static final Duration RESTART_GAP_MAX = Duration.ofSeconds(20);

    private MemberCases() {}

    static List<ChaosCase> all() {
        return List.of(
                ChaosCase.of(
                                "F33",
                                "a follower loses its disk under load, after the log was purged, and is let in again",
                                Plans.repeat(HOLD, REST, DamageFaults.lostDisk()))
                        .on(DiskCases.LITTLE_LOG)
                        .under(AppendLoad::new, WatchLoad::new)
                        .demanding(
                                DamageFaults.LOST_DISK_IS_REFUSED,
                                DamageFaults.LOST_DISK_IS_FILLED_BY_A_SNAPSHOT,
                                Demands.gaps(GAP_MEDIAN_MAX, GAP_MAX)),
                ChaosCase.of(
                                "F34",
                                "the receiver, then the sender of a snapshot is killed before it is installed",
                                Plans.repeat(
                                        HOLD, REST, InterruptedInstall.atReceiver(), InterruptedInstall.atSender()))
                        .on(DiskCases.LITTLE_LOG)
                        .lasting(Duration.ofSeconds(60))
                        .under(AppendLoad::new)
                        .demanding(Demands.faultsAtLeast(2), InterruptedInstall.LEAVES_NOTHING),
                ChaosCase.of(
                                "F40",
                                "members leave and come back under load",
                                Plans.repeat(HOLD, REST, MemberFaults.outAndIn(false)))
                        .under(RegisterLoad::new, AppendLoad::new, StagedLoad::new)
                        .demanding(Demands.gaps(GAP_MEDIAN_MAX, GAP_MAX), Demands.failedCommits()),
                ChaosCase.of(
                                "F41",
                                "the leader is killed while members leave and come back",
                                Plans.repeat(HOLD, REST, MemberFaults.outAndIn(true)))
                        .under(AppendLoad::new)
                        .demanding(Demands.gaps(RESTART_GAP_MAX, RESTART_GAP_MAX)),
                ChaosCase.of(
                                "F42",
                                "changes of the members that must not be made are refused with the reason",
                                MemberFaults.wrongChanges())
                        .under(RegisterLoad::new)
                        .lasting(Duration.ofSeconds(5))
                        .demanding(MemberFaults.WRONG_CHANGES_ARE_REFUSED, Demands.leaderChangesAtMost(0)));
    }
}
