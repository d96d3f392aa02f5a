package io.statehouse.raft.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.raft.ConditionWait;
import io.statehouse.raft.FirstStart;
import io.statehouse.raft.LogCommands;
import io.statehouse.raft.LogException;
import io.statehouse.raft.LogObserver;
import io.statehouse.raft.Member;
import io.statehouse.raft.NotReady;
import io.statehouse.raft.Sender;
import io.statehouse.raft.settings.RaftEnvironment;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.raft.settings.RaftSettings;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.LogCodec;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.Reply;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.RaftClientReply;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GroupCommitTest {
    private static final long PATIENCE_SECONDS = 20;
    private static final Reply COMMITTED = new Reply.Committed(new CommitTs(1), 1, List.of(1L), false);

    private final LinkedBlockingQueue<Submitted> submitted = new LinkedBlockingQueue<>();
    private final LinkedBlockingQueue<Runnable> answers = new LinkedBlockingQueue<>();
    private volatile Runnable onSubmission = () -> {};
    private final GroupCommit proposals = groupCommit();

    private record Submitted(LoggedBatch batch, CompletableFuture<RaftClientReply> outcome) {
        List<String> ids() {
            return batch.commands().stream()
                    .map(command -> command.txnId().value())
                    .toList();
        }
    }

    @BeforeEach
    void lead() {
        proposals.start();
        proposals.open();
    }

    @AfterEach
    void close() {
        proposals.close();
    }

    @Test
    void whyACommandWouldBeRefusedHasAName() {
        assertThat(proposals.whyNotReady()).isNull();

        proposals.stop();

        assertThat(proposals.whyNotReady()).extracting(NotReady::reason).isEqualTo(NotReady.Reason.HANDING_OVER);
    }

    @Test
    void whatComesWhileAnEntryIsSubmittedFormsTheNextOne() throws InterruptedException {
        var begun = new CountDownLatch(1);
        var goOn = new CountDownLatch(1);
        onSubmission = () -> {
            onSubmission = () -> {};
            begun.countDown();
            await(goOn);
        };
        begin("a");
        await(begun);
        begin("b");
        begin("c");

        assertThat(submitted).isEmpty();
        assertThat(proposals.isIdle()).isFalse();
        goOn.countDown();

        assertThat(next().ids()).containsExactly("a");
        assertThat(next().ids()).containsExactly("b", "c");
    }

    @Test
    void aSecondEntryLeavesWhenItIsAsLargeAsTheOneUnderWay() throws InterruptedException {
        putThreeUnderWay();

        begin("x");
        begin("y");
        assertNothingLeaves();
        begin("z");

        assertThat(next().ids()).containsExactly("x", "y", "z");
    }

    @Test
    void aSmallerEntryLeavesWhenTheOneUnderWayHasEnded() throws InterruptedException {
        var underWay = putThreeUnderWay();
        begin("x");
        assertNothingLeaves();

        underWay.outcome().completeExceptionally(new IllegalStateException("lost"));
        runAnswer();

        assertThat(next().ids()).containsExactly("x");
    }

    @Test
    void aFullEntryDoesNotWaitForMoreCommands() throws InterruptedException {
        putThreeUnderWay();

        var _ = proposals.propose(new PendingCommand(
                Sender.INTERNAL,
                LogCommands.put("x", "k", "1"),
                RaftSettings.ENTRY_BYTES_MAX / 2,
                new CompletableFuture<>()));

        assertThat(next().ids()).containsExactly("x");
    }

    private Submitted putThreeUnderWay() throws InterruptedException {
        onSubmission = () -> {
            onSubmission = () -> {};
            List.of("a", "b", "c").forEach(this::begin);
        };
        begin("first");
        proposals.applied(next().batch(), List.of(COMMITTED));
        runAnswer();
        var three = next();
        assertThat(three.ids()).containsExactly("a", "b", "c");
        return three;
    }

    private void assertNothingLeaves() throws InterruptedException {
        assertThat(submitted.poll(100, TimeUnit.MILLISECONDS)).isNull();
    }

    @Test
    void aCallerHearsTheReplyOfApplyWhateverRatisSaysLater() throws InterruptedException {
        var reply = propose("a");
        var entry = next();

        proposals.applied(entry.batch(), List.of(new Reply.Aborted()));
        entry.outcome().completeExceptionally(new IllegalStateException("Ratis speaks last"));

        runAnswer();
        assertThat(reply).isCompletedWithValue(new Reply.Aborted());
        assertThat(proposals.isIdle()).isTrue();
    }

    @Test
    void whoOnlyTellsOfACommitHearsOfItFromTheThreadThatApplied() throws InterruptedException {
        var reply = proposeInline("a");

        proposals.applied(next().batch(), List.of(COMMITTED));

        assertThat(reply).isCompletedWithValue(COMMITTED);
        assertThat(answers).isEmpty();
        assertThat(proposals.isIdle()).isTrue();
    }

    /** What hangs on it may read the state. */
    @Test
    void aRefusalKeepsNoThreadThatApplies() throws InterruptedException {
        var reply = proposeInline("a");

        proposals.applied(next().batch(), List.of(new Reply.Aborted()));

        assertThat(reply).isNotDone();
        runAnswer();
        assertThat(reply).isCompletedWithValue(new Reply.Aborted());
    }

    @Test
    void manyCallersKeepNoThreadThatApplies() throws InterruptedException {
        var begun = new CountDownLatch(1);
        var goOn = new CountDownLatch(1);
        onSubmission = () -> {
            onSubmission = () -> {};
            begun.countDown();
            await(goOn);
        };
        begin("first");
        await(begun);
        var replies =
                IntStream.range(0, 5).mapToObj(i -> proposeInline("t" + i)).toList();
        goOn.countDown();
        assertThat(next().ids()).containsExactly("first");

        proposals.applied(next().batch(), Collections.nCopies(5, COMMITTED));

        assertThat(replies).noneMatch(CompletableFuture::isDone);
        runAnswer();
        assertThat(replies).allMatch(CompletableFuture::isDone);
    }

    private CompletableFuture<Reply> proposeInline(String txnId) {
        return proposals.propose(PendingCommand.of(Sender.INTERNAL, LogCommands.put(txnId, "k", "1"))
                .completedInline());
    }

    @Test
    void aRefusedEntryFreesItsSlotAndFailsItsCallers() throws InterruptedException {
        var reply = propose("a");
        next().outcome().completeExceptionally(new IllegalStateException("refused"));
        runAnswer();

        assertThat(reply.exceptionNow()).isInstanceOf(LogException.Unavailable.class);
        assertThat(proposals.isIdle()).isTrue();
    }

    @Test
    void anErrorInTheProposerIsSeenByTheWatchdog() throws InterruptedException {
        onSubmission = () -> {
            throw new StackOverflowError("deep");
        };
        assertThat(proposals.isAlive()).isTrue();

        begin("a");

        ConditionWait.until(
                System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS),
                () -> !proposals.isAlive(),
                () -> new LogException.Unavailable("the proposer lives on", null));
    }

    private void begin(String txnId) {
        var _ = propose(txnId);
    }

    private CompletableFuture<Reply> propose(String txnId) {
        return proposals.propose(PendingCommand.of(Sender.INTERNAL, LogCommands.put(txnId, "k", "1")));
    }

    private void runAnswer() throws InterruptedException {
        var answer = answers.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        assertThat(answer).as("a task for the thread of the replies").isNotNull();
        answer.run();
    }

    private Submitted next() throws InterruptedException {
        var next = submitted.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        assertThat(next).as("an entry").isNotNull();
        return next;
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private GroupCommit groupCommit() {
        var self = new Member("n1", "127.0.0.1:1", "127.0.0.1:2");
        var random = new Random(1);
        var surroundings = new RaftEnvironment(
                Clock.systemUTC(), random, (code, reason, cause) -> {}, LogObserver.NONE, properties -> {});
        return new GroupCommit(
                new GroupCommit.Wiring(
                        RaftOptions.of(self, List.of(self), Path.of("."), FirstStart.FOUND),
                        new LeaderStamp(Clock.systemUTC(), random),
                        surroundings,
                        answers::add),
                this::submit,
                new Leads());
    }

    private CompletableFuture<RaftClientReply> submit(long batchId, byte[] entry) {
        onSubmission.run();
        var outcome = new CompletableFuture<RaftClientReply>();
        submitted.add(new Submitted(LogCodec.decode(ByteBuffer.wrap(entry)), outcome));
        return outcome;
    }

    /** Refuses as a member does that has just lost its leadership. */
    private static final class Leads implements GroupCommit.Leadership {
        @Override
        public LogException refusal() {
            return new LogException.NotLeader(null);
        }

        @Override
        public LogException refusal(@Nullable Throwable cause) {
            return new LogException.Unavailable("the entry was not appended to the log", cause);
        }
    }
}
