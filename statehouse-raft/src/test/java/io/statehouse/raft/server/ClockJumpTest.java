package io.statehouse.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.LogCommands;
import io.statehouse.raft.LogException;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The clocks of most members, or of all, jump while keys are held for a time. */
@Tag("cluster")
class ClockJumpTest {
    private static final Duration YEARS = Duration.ofDays(3_650);
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();
    private static final Duration NEAR = Duration.ofMinutes(1);

    /** So often a clock is read in a few comparisons by two members. */
    private static final int READS = 30;

    private final Jumping most = new Jumping();
    private final Jumping last = new Jumping();

    @TempDir
    Path directory;

    @Test
    void aJumpAheadOfAMajorityExpiresNothingAndLeavesNoTrace() {
        aJumpLeavesNoTrace(most);
    }

    @Test
    void aJumpAheadOfAllExpiresNothingAndLeavesNoTrace() {
        aJumpLeavesNoTrace(most, last);
    }

    private void aJumpLeavesNoTrace(Jumping... jumping) {
        try (var cluster = start()) {
            cluster.commit(hold("t1", "hour", Duration.ofHours(1)));
            for (Jumping clock : jumping) {
                clock.ahead = YEARS;
            }
            int before = most.reads.get();
            await("the clocks are compared").atMost(LocalCluster.SOON).until(() -> most.reads.get() > before + READS);
            Reply during = cluster.commit(LogCommands.put("t2", "during", "1"));
            for (Jumping clock : jumping) {
                clock.ahead = Duration.ZERO;
            }

            assertNear(during);
            assertNear(cluster.commit(LogCommands.put("t3", "after", "1")));
            assertThat(LocalCluster.read(cluster.log(cluster.awaitLeader()), "hour"))
                    .isEqualTo("1");
        }
    }

    /** Nothing tells a cluster that was stopped for years from one whose clocks jumped meanwhile: the clocks are believed. */
    @Test
    void afterAStartWithClocksThatAreAheadKeysStillExpireInTheirTime() {
        most.ahead = YEARS;
        last.ahead = YEARS;
        try (var cluster = start()) {
            cluster.commit(LogCommands.put("t1", "ahead", "1"));
            cluster.ids().forEach(cluster::kill);
            most.ahead = Duration.ZERO;
            last.ahead = Duration.ZERO;
            cluster.startAll();

            var reply = (Reply.Committed) cluster.commit(hold("t2", "lease", Duration.ofSeconds(2)));

            assertThat(Instant.ofEpochMilli(reply.wallMillis()))
                    .isAfter(Instant.now().plus(YEARS).minus(NEAR));
            await().atMost(LocalCluster.SOON)
                    .until(() -> LocalCluster.read(cluster.log(cluster.awaitLeader()), "lease"), "null"::equals);
            assertThat(cluster.log(cluster.awaitLeader()).logTimeAhead())
                    .isBetween(YEARS.minus(NEAR), YEARS.plus(NEAR));
        }
    }

    @Test
    void logTimeIsResetToTheClocksAndStaysThereUnderAnotherLeader() {
        most.ahead = YEARS;
        last.ahead = YEARS;
        try (var cluster = start()) {
            cluster.commit(hold("t1", "hour", Duration.ofHours(1)));
            for (String id : cluster.ids()) {
                long _ = cluster.log(id).logTime().millis();
            }
            putClocksRight(cluster);

            Duration wasAhead = await().atMost(LocalCluster.SOON)
                    .ignoreExceptionsMatching(LocalCluster::isTransient)
                    .until(
                            () -> cluster.log(cluster.awaitLeader())
                                    .resetLogTime()
                                    .join(),
                            ahead -> ahead.compareTo(NEAR) > 0);

            assertThat(wasAhead).isBetween(YEARS.minus(NEAR), YEARS.plus(NEAR));
            assertNear(cluster.commit(LogCommands.put("t2", "after", "1")));
            cluster.makeLeader(cluster.anyFollower());
            assertNear(cluster.commit(LogCommands.put("t3", "after", "2")));
            assertThat(LocalCluster.read(cluster.log(cluster.awaitLeader()), "hour"))
                    .isEqualTo("1");
            cluster.awaitEqual();
            assertThat(cluster.halts()).isEmpty();
        }
    }

    /** Any member may lead later, so all must have compared their clocks again. */
    private void putClocksRight(LocalCluster cluster) {
        most.ahead = Duration.ZERO;
        last.ahead = Duration.ZERO;
        for (String id : cluster.ids()) {
            await("member " + id)
                    .atMost(LocalCluster.SOON)
                    .until(() -> cluster.log(id).logTimeAhead().compareTo(NEAR) > 0);
        }
    }

    @Test
    void aResetThatBrokeOffIsFinishedByTheNext() {
        most.ahead = YEARS;
        last.ahead = YEARS;
        try (var cluster = start()) {
            cluster.commit(holdMany("t1"));
            cluster.commit(holdMany("t2"));
            putClocksRight(cluster);
            RatisLog leader = cluster.log(cluster.awaitLeader());
            await().atMost(LocalCluster.SOON)
                    .until(() -> leader.query(StateMachine::featureLevel) >= FeatureLevel.LOG_TIME_RESETS);
            var commands = new AtomicInteger();
            var broken = leader.running()
                    .time
                    .reset(command -> commands.getAndIncrement() == 0
                            ? leader.propose(command)
                            : CompletableFuture.failedFuture(new LogException.Unavailable("it leads no more", null)));
            assertThatThrownBy(broken::join).hasCauseInstanceOf(LogException.Unavailable.class);
            assertThat(leader.logTimeAhead()).isLessThan(NEAR);
            assertThat(leader.query(StateMachine::hasDeadlinesToRenew)).isTrue();

            leader.resetLogTime().join();

            assertThat(leader.query(StateMachine::hasDeadlinesToRenew)).isFalse();
            cluster.awaitEqual();
        }
    }

    /** Two such have more keys than one command renews. */
    private static Command holdMany(String txnId) {
        List<KeyOperation> puts = IntStream.range(0, Limits.DEFAULT.transactionOperationsMax())
                .mapToObj(key -> (KeyOperation) new KeyOperation.Put(
                        LogCommands.key(txnId + "-" + key), JsonBytes.ofTrusted(new byte[] {'1'}), HOUR_MILLIS))
                .toList();
        return new CommitTransaction(new TxnId(txnId), puts, List.of(), List.of(), CommitOrigin.NONE);
    }

    @Test
    void aMemberThatStartsWhileTheClocksAreAheadGoesByTheTimeOfTheOthers() {
        try (var cluster = start()) {
            cluster.commit(LogCommands.put("t1", "before", "1"));
            most.ahead = YEARS;
            last.ahead = YEARS;
            cluster.kill("n1");
            cluster.start("n1");
            cluster.makeLeader("n1");

            assertNear(cluster.commit(LogCommands.put("t2", "during", "1")));
        }
    }

    private LocalCluster start() {
        return LocalCluster.startWithClocks(directory, 3, id -> id.equals("n3") ? last : most);
    }

    private static void assertNear(Reply reply) {
        assertThat(Instant.ofEpochMilli(((Reply.Committed) reply).wallMillis()))
                .isBetween(Instant.now().minus(NEAR), Instant.now().plus(NEAR));
    }

    private static Command hold(String txnId, String key, Duration lifetime) {
        return new CommitTransaction(
                new TxnId(txnId),
                List.of(new KeyOperation.Put(
                        LogCommands.key(key), JsonBytes.ofTrusted(new byte[] {'1'}), lifetime.toMillis())),
                List.of(),
                List.of(),
                CommitOrigin.NONE);
    }

    /** The true time, and a jump from it. */
    private static final class Jumping extends Clock {
        private final AtomicInteger reads = new AtomicInteger();
        private volatile Duration ahead = Duration.ZERO;

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }

        @Override
        public Instant instant() {
            reads.incrementAndGet();
            return Instant.now().plus(ahead);
        }
    }
}
