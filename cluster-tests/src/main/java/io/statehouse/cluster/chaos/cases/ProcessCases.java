package io.statehouse.cluster.chaos.cases;

import io.statehouse.cluster.chaos.scenario.ChaosCase;
import io.statehouse.cluster.chaos.scenario.Plan;
import io.statehouse.cluster.chaos.scenario.Shape;
import io.statehouse.cluster.chaos.scenario.Shape.Tool;
import io.statehouse.cluster.chaos.verdict.Demands;
import io.statehouse.cluster.chaos.workload.AppendLoad;
import io.statehouse.cluster.chaos.workload.BankLoad;
import io.statehouse.cluster.chaos.workload.IdempotencyLoad;
import io.statehouse.cluster.chaos.workload.RegisterLoad;
import io.statehouse.cluster.chaos.workload.SessionLoad;
import io.statehouse.cluster.chaos.workload.StagedLoad;
import io.statehouse.cluster.chaos.workload.TimeTravelLoad;
import io.statehouse.cluster.chaos.workload.Traffic;
import io.statehouse.cluster.chaos.workload.WatchLoad;
import java.time.Duration;
import java.util.List;

/** Cases in which processes are killed, paused or restarted, leadership is transferred, or clocks jump. */
final class ProcessCases {
    private static final Duration HOLD = Duration.ofMillis(1_500);
    private static final Duration REST = Duration.ofMillis(500);
    private static final Duration LONG_HOLD = Duration.ofSeconds(6);
    private static final Duration LONG_REST = Duration.ofSeconds(2);
    private static final Duration GAP_MEDIAN_MAX = Duration.ofSeconds(3);
    private static final Duration GAP_MAX = Duration.ofSeconds(6);
    private static final Duration SMALL_GAP_MEDIAN_MAX = Duration.ofMillis(700);
    private static final Duration SMALL_GAP_MAX = Duration.ofSeconds(3);
    private static final Duration FLICKER = Duration.ofMillis(200);
    private static final Duration PIECE_MIN = Duration.ofMillis(20);
    private static final Duration PIECE_MAX = Duration.ofMillis(300);
    private static final int STARVED_PERCENT = 20;
    private static final List<Duration> PAUSES =
            List.of(Duration.ofMillis(300), Duration.ofSeconds(1), Duration.ofSeconds(3), Duration.ofSeconds(8));
    private static final Duration SHORT_REST = Duration.ofSeconds(1);
    private static final Duration JUMP_HOLD = Duration.ofSeconds(3);

    private ProcessCases() {}

    static List<ChaosCase> kills() {
        return List.of(
                ChaosCase.of(
                                "F01",
                                "kill -9 the leader, again and again",
                                Plans.repeat(HOLD, REST, ProcessFaults.kill(Victim.LEADER)))
                        .under(RegisterLoad::new, AppendLoad::new, BankLoad::new, IdempotencyLoad::new)
                        .under(WatchLoad::new, TimeTravelLoad::new, StagedLoad::new)
                        .demanding(Demands.faultsAtLeast(2), Demands.gaps(GAP_MEDIAN_MAX, GAP_MAX)),
                ChaosCase.of(
                                "F02",
                                "kill -9 a follower, again and again",
                                Plans.repeat(HOLD, REST, ProcessFaults.kill(Victim.FOLLOWER)))
                        .under(RegisterLoad::new, WatchLoad::new)
                        .demanding(Demands.faultsAtLeast(2), Demands.gaps(SMALL_GAP_MEDIAN_MAX, SMALL_GAP_MAX)),
                ChaosCase.of(
                                "F03",
                                "kill -9 all nodes at the same moment",
                                Plans.repeat(HOLD, REST, ProcessFaults.killMany(3)))
                        .under(BankLoad::new, TimeTravelLoad::new)
                        .demanding(Demands.faultsAtLeast(2)),
                ChaosCase.of(
                                "F04",
                                "kill two of three: the survivor acknowledges nothing",
                                Plans.repeat(LONG_HOLD, LONG_REST, ProcessFaults.killMany(2)))
                        .under(RegisterLoad::new)
                        .lasting(Duration.ofSeconds(15))
                        .demanding(Demands.nothingAcknowledgedDuring("kill 2 nodes", Duration.ofSeconds(1))));
    }

    static List<ChaosCase> stops() {
        return List.of(
                ChaosCase.of(
                                "F05",
                                "stop the leader for 0.3, 1, 3 and 8 s: when it wakes it serves nothing stale",
                                pauses())
                        .under(RegisterLoad::new, AppendLoad::new, WatchLoad::new)
                        .demanding(Demands.faultsAtLeast(PAUSES.size())),
                flickering(
                                "F06",
                                "stop a follower for 200 ms, again and again: no election",
                                Victim.FOLLOWER,
                                FLICKER,
                                FLICKER)
                        .demanding(Demands.leaderChangesAtMost(1)),
                flickering(
                                "F18",
                                "the leader gets half of its time only, in pieces: slow it may be, never wrong",
                                Victim.LEADER,
                                PIECE_MIN,
                                PIECE_MAX)
                        .under(RegisterLoad::new, WatchLoad::new)
                        .demanding(Demands.goodputAtLeast(STARVED_PERCENT)));
    }

    private static Plan pauses() {
        return scene -> {
            do {
                for (Duration pause : PAUSES) {
                    scene.strike(ProcessFaults.pause(Victim.LEADER), pause);
                    scene.rest(SHORT_REST);
                }
            } while (!scene.isOver());
        };
    }

    private static ChaosCase flickering(String id, String title, Victim victim, Duration least, Duration most) {
        var fault = ProcessFaults.flickering(ProcessFaults.pause(victim), least, most);
        return ChaosCase.of(id, title, Plans.repeat(LONG_HOLD, LONG_REST, fault));
    }

    static List<ChaosCase> handovers() {
        return List.of(
                ChaosCase.of(
                                "F43",
                                "hand leadership over under load",
                                // At least three rounds, however long each takes.
                                Plans.repeat(
                                        HOLD,
                                        REST,
                                        ProcessFaults.handover(),
                                        ProcessFaults.handover(),
                                        ProcessFaults.handover()))
                        .under(RegisterLoad::new, IdempotencyLoad::new)
                        .amongCallersOfAll()
                        .demanding(
                                Demands.faultsAtLeast(3),
                                Demands.noFailedCalls(Traffic.CALL_MAX),
                                Demands.gaps(GAP_MEDIAN_MAX, GAP_MAX)),
                ChaosCase.of(
                                "F44",
                                "restart one node after the other, as for an upgrade",
                                Plans.rollingRestart(SHORT_REST))
                        .under(RegisterLoad::new, WatchLoad::new)
                        .amongCallersOfAll()
                        .demanding(Demands.faultsAtLeast(3), Demands.noFailedCalls(Traffic.CALL_MAX)));
    }

    static List<ChaosCase> jumps() {
        return List.of(
                // The forward jump comes last: log time never decreases, so time taken from a fast clock would persist.
                clocks(
                                "F16",
                                "the clock of the leader jumps by an hour and by ten years: commits keep the true time",
                                Plans.once(
                                        JUMP_HOLD,
                                        LONG_REST,
                                        ProcessFaults.clockJump(Duration.ofHours(-1)),
                                        ProcessFaults.clockJump(Duration.ofDays(-3_650)),
                                        ProcessFaults.clockJump(Duration.ofHours(1)),
                                        ProcessFaults.clockJump(Duration.ofDays(3_650))))
                        .under(IdempotencyLoad::new, TimeTravelLoad::new, RegisterLoad::new)
                        .demanding(Demands.faultsAtLeast(4)),
                clocks(
                                "F59",
                                "the clocks of a majority jump by days and by years: commits keep the true time",
                                Plans.once(
                                        JUMP_HOLD,
                                        LONG_REST,
                                        ProcessFaults.majorityClockJump(Duration.ofDays(3)),
                                        ProcessFaults.majorityClockJump(Duration.ofDays(-3)),
                                        ProcessFaults.majorityClockJump(Duration.ofDays(3_650))))
                        .under(IdempotencyLoad::new, SessionLoad::new)
                        .lasting(Duration.ofSeconds(20))
                        .demanding(Demands.faultsAtLeast(3)));
    }

    private static ChaosCase clocks(String id, String title, Plan plan) {
        return ChaosCase.of(id, title, plan)
                .on(Shape.PLAIN.with(Tool.CLOCKS))
                .demanding(ProcessFaults.LOG_TIME_IS_TRUE, Demands.logTimeNeverTurnsBack());
    }
}
