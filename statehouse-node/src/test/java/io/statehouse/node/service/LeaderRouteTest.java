package io.statehouse.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.Authority;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.Trace;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.failure.Failures;
import io.statehouse.node.limit.WaitDeadlines;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.TreeStore;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What becomes of a request whose tries end like this, one after the other. */
@Timeout(60)
class LeaderRouteTest {
    private static final String DONE = "done";
    private final ServiceException notReady = Refusals.notReady("no leader is known");
    private final ServiceException unknown = Refusals.outcomeUnknown("lost the connection");
    private final ServiceException overloaded = Refusals.overloaded("queueBytesMax", 1, 2);
    private final ServiceException denied = Refusals.denied(Role.WRITER, null);
    private final ServiceException notLeader = new ServiceException(ErrorKind.NOT_LEADER, "n2 leads", Map.of());

    private final ReplicatedLog log = SoloLog.open(
            new Member("n1", "127.0.0.1:1", "127.0.0.1:1"),
            StateMachine.open(new TreeStore(), Limits.DEFAULT),
            Clock.systemUTC(),
            new SplittableRandom(1));
    private final WaitDeadlines deadlines = new WaitDeadlines(new SplittableRandom(1));
    private final LeaderRoute route = new LeaderRoute(log, deadlines);
    private final Deque<Object> tries = new ArrayDeque<>();
    private int asked;

    @BeforeEach
    void start() {
        log.start();
    }

    @AfterEach
    void close() {
        deadlines.close();
        log.close();
    }

    /** What the caller hears; the last outcome is that of all further tries. */
    private Object heard(Duration time, BooleanSupplier hungUp, Object... outcomes) {
        will(outcomes);
        var nobody = new AssertionError("this node leads, and asks no other one");
        return heard(
                route.repeated(caller(time, hungUp), this::next, leader -> CompletableFuture.failedFuture(nobody)));
    }

    private void will(Object... outcomes) {
        tries.clear();
        tries.addAll(List.of(outcomes));
        asked = 0;
    }

    private static CallContext caller(Duration time, BooleanSupplier hungUp) {
        return new CallContext(
                new Authority("", "", "", new AccessPolicy.Arrival("Commit", null, "", Trace.NONE)),
                CallContext.Hop.FREE,
                System.nanoTime() + time.toNanos(),
                hungUp::getAsBoolean,
                Runnable::run);
    }

    private static Object heard(CompletableFuture<Object> answer) {
        return answer.orTimeout(50, TimeUnit.SECONDS)
                .handle((done, failure) -> failure == null ? done : Failures.of(failure))
                .join();
    }

    private CompletableFuture<Object> next() {
        asked++;
        Object outcome = tries.size() > 1 ? tries.removeFirst() : tries.getFirst();
        return outcome instanceof ServiceException refusal
                ? CompletableFuture.failedFuture(refusal)
                : CompletableFuture.completedFuture(outcome);
    }

    private Object heard(Object... outcomes) {
        return heard(Duration.ofMinutes(1), () -> false, outcomes);
    }

    @Test
    void aRequestIsRepeatedUntilALeaderAnswers() {
        assertThat(heard(notReady, unknown, notReady, overloaded, DONE)).isEqualTo(DONE);
    }

    @Test
    void aRefusalIsFinalUnlessAnEarlierTryMayHaveBeenApplied() {
        assertThat(heard(notReady, overloaded, DONE)).isEqualTo(overloaded);
        assertThat(heard(notReady, denied, DONE)).isEqualTo(denied);
        assertThat(heard(unknown, denied, DONE)).isEqualTo(unknown);
        // Nobody keeps that parts were missing: the earlier try may still find them.
        assertThat(heard(unknown, new ServiceException(ErrorKind.PARTS_MISSING, "no part", Map.of()), DONE))
                .isEqualTo(unknown);
    }

    @ParameterizedTest
    @EnumSource(names = {"CONFLICT", "NOT_APPLICABLE", "FENCED", "TXN_ID_REUSED", "TXN_ABORTED"})
    void whatTheReplicatedStateDecidedHoldsForEveryTry(ErrorKind kind) {
        var decided = new ServiceException(kind, "decided", Map.of());

        assertThat(heard(unknown, decided, DONE)).isEqualTo(decided);
    }

    @Test
    void atTheEndOfTheTimeTheCallerHearsWhetherAnythingMayHaveBeenApplied() {
        Duration little = Duration.ofMillis(300);

        assertThat(heard(little, () -> false, notReady)).isEqualTo(notReady);
        assertThat(heard(little, () -> false, unknown, notReady)).isEqualTo(unknown);
    }

    @Test
    void nothingIsRepeatedForACallerWhoHungUp() {
        assertThat(heard(Duration.ofMinutes(1), () -> true, unknown, DONE)).isEqualTo(unknown);
    }

    /** Two nodes that each take the other for the leader would else keep both busy. */
    @Test
    void aLeaderThatSaysItIsNoneIsAskedWithPauses() {
        var misled = new LeaderRoute(new HandedOver(), deadlines);
        will(notLeader);

        assertThat(heard(misled.repeated(caller(Duration.ofMillis(300), () -> false), this::next, leader -> next())))
                .isEqualTo(notLeader);
        assertThat(asked).isBetween(3, 10);
    }

    @Test
    void whatWouldBeDoneTwiceIsSentOnOnlyWhereNothingWasProposed() {
        var following = new LeaderRoute(new HandedOver(), deadlines);

        will(notLeader, notLeader, DONE);
        assertThat(heard(following.once(next(), leader -> next()))).isEqualTo(DONE);
        will(notLeader, unknown, DONE);
        assertThat(heard(following.once(next(), leader -> next()))).isEqualTo(unknown);
        will(notLeader);
        assertThat(heard(following.once(next(), leader -> next()))).isEqualTo(notLeader);
        assertThat(asked).isEqualTo(3);
    }

    @Test
    void aNodeThatTheClusterGoesOnWithoutRepeatsNothing() {
        var left = new HandedOver();
        left.leaveTheCluster();
        will(notReady, DONE);

        assertThat(heard(new LeaderRoute(left, deadlines)
                        .repeated(caller(Duration.ofMinutes(1), () -> false), this::next, leader -> next())))
                .isEqualTo(notReady);
    }

    @Test
    void aNodeThatHasStoppedRepeatsNothing() {
        deadlines.close();

        assertThat(heard(notReady, DONE)).isEqualTo(notReady);
    }
}
