package io.statehouse.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.statehouse.proto.v1.ActivityServiceGrpc;
import io.statehouse.proto.v1.ActivitySpan;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.GetActivityRequest;
import io.statehouse.proto.v1.GetActivityResponse;
import io.statehouse.proto.v1.GetCommitRequest;
import io.statehouse.proto.v1.GetCommitResponse;
import io.statehouse.proto.v1.NextVersion;
import io.statehouse.proto.v1.Origin;
import io.statehouse.proto.v1.Point;
import io.statehouse.proto.v1.RetentionPolicy;
import io.statehouse.proto.v1.SetRetentionRequest;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.VersionRef;
import io.statehouse.proto.v1.WrittenVersion;
import io.statehouse.raft.Member;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.TreeStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When something was committed, on a node whose clock is moved by hand. */
class ActivityTest extends NativeSession {
    private static final HandClock CLOCK = new HandClock();
    private static final Duration SECOND = Duration.ofSeconds(1);

    private ManagedChannel channel;

    @BeforeAll
    static void start() {
        var log = SoloLog.open(
                new Member("n1", "127.0.0.1:1", "127.0.0.1:1"),
                StateMachine.open(new TreeStore(), Limits.DEFAULT),
                CLOCK,
                new SplittableRandom(1));
        node = TestNode.start(new StatehouseNode(TestNode.config(Map.of()), log, BuildInfo.read()));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void open() {
        channel = ManagedChannelBuilder.forTarget(node.address()).usePlaintext().build();
    }

    @AfterEach
    void hangUp() {
        channel.shutdownNow();
    }

    @Test
    void commitsAreCountedInTheSpanOfTheirTime() {
        long start = CLOCK.millis();
        // A commit at each end of four seconds, and three in the third of them.
        CommitResponse first = commit(put("k", "1"));
        CLOCK.pass(SECOND.multipliedBy(2).plusMillis(500));
        commit(put("k", "2"));
        commit(put("other", "2"));
        CommitResponse fourth = commit(put("k", "3"));
        CLOCK.pass(Duration.ofMillis(1_500));
        CommitResponse last = commit(put("k", "4"));

        GetActivityResponse activity = activity(of(ADA).setSpans(4));

        assertThat(activity.getStartTimeMs()).isEqualTo(start);
        assertThat(activity.getEndTimeMs()).isEqualTo(start + 4_000);
        assertThat(activity.getSpansList()).extracting(ActivitySpan::getIndex).containsExactly(0, 2, 3);
        assertThat(activity.getSpansList()).extracting(ActivitySpan::getCommits).containsExactly(1L, 3L, 1L);
        assertThat(activity.getSpans(0).getFirstCommitTs()).isEqualTo(first.getCommitTs());
        assertThat(activity.getSpans(1).getLastCommitTs()).isEqualTo(fourth.getCommitTs());
        assertThat(activity.getSpans(1).getLastTimeMs()).isEqualTo(start + 2_500);
        assertThat(activity.getSpans(2).getLastCommitTs()).isEqualTo(last.getCommitTs());
    }

    @Test
    void whateverTheTimesEachCommitIsCountedOnce() {
        SplittableRandom random = new SplittableRandom(811);
        List<Long> times = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            CLOCK.pass(Duration.ofMillis(random.nextInt(4) == 0 ? random.nextInt(5_000) : random.nextInt(3)));
            times.add(commit(put("k", "1")).getWallTimeMs());
        }
        for (int spans : new int[] {1, 2, 7, 100, 400}) {
            GetActivityResponse activity = activity(of(ADA).setSpans(spans));
            long start = activity.getStartTimeMs();
            long length = activity.getEndTimeMs() - start;
            long[] expected = new long[spans];
            for (long time : times) {
                int span = 0;
                while (span < spans - 1 && time > start + length * (span + 1) / spans) {
                    span++;
                }
                expected[span]++;
            }
            long[] counted = new long[spans];
            activity.getSpansList().forEach(span -> counted[span.getIndex()] = span.getCommits());
            assertThat(counted).as(spans + " spans").isEqualTo(expected);
        }
    }

    @Test
    void whereThereAreTooManyAboutSoManyAreSaid() {
        // Of 400 spans each is counted up to 64 commits; all of these have one time.
        for (int i = 0; i < 150; i++) {
            commit(put("k", "1"));
            commitOf("bob");
        }
        CLOCK.pass(SECOND);
        commit(put("k", "2"));

        GetActivityResponse activity = activity(of(ADA).setSpans(400));

        assertThat(activity.getSpans(0).getIsEstimate()).isTrue();
        assertThat(activity.getSpans(0).getCommits()).isBetween(140L, 160L);
        assertThat(activity.getSpans(1).getIsEstimate()).isFalse();
        assertThat(activity(of(ADA)).getSpans(0).getCommits()).isEqualTo(151);
    }

    @Tag("cluster")
    @Test
    void anEstimateIsNearTheTruthHoweverUnevenTheCommitsLie() {
        // A burst that is longer than what is counted, then silence.
        commitInARow(100, 1_000, 1);
        CLOCK.pass(SECOND);
        commit(put("k", "2"));

        ActivitySpan burst = activity(of(ADA).setSpans(400)).getSpans(0);

        assertThat(burst.getIsEstimate()).isTrue();
        assertThat(burst.getCommits()).as("of 101").isBetween(64L, 150L);
    }

    @Test
    void anEstimateIsNeverBelowWhatWasCounted() {
        commitInARow(60, 200, 3);
        commitInARow(0, 200, 3);
        CLOCK.pass(SECOND);
        commit(put("k", "2"));

        ActivitySpan most = activity(of(ADA).setSpans(400)).getSpans(0);

        assertThat(most.getIsEstimate()).isTrue();
        assertThat(most.getCommits()).as("of 66").isBetween(64L, 70L);
    }

    /** Commits of an agent, of another one, and of the first again, all at one time. */
    private void commitInARow(int first, int others, int last) {
        for (int i = 0; i < first + others + last; i++) {
            if (i < first || i >= first + others) {
                commit(put("k", "1"));
            } else {
                commitOf("bob");
            }
        }
    }

    @Test
    void theCommitBeforeAndAfterOneIsFound() {
        long first = commit(put("k", "1")).getCommitTs();
        commitOf("bob");
        long second = commit(put("k", "2")).getCommitTs();

        assertThat(activity(of(ADA).setEnd(point(second - 1))).getSpans(0).getLastCommitTs())
                .isEqualTo(first);
        assertThat(activity(of(ADA).setStart(point(first + 1))).getSpans(0).getFirstCommitTs())
                .isEqualTo(second);
        assertThat(activity(of(ADA).setStart(point(second + 1))).getSpansList()).isEmpty();
        assertThat(activity(of(ADA).setEnd(point(first - 1))).getSpansList()).isEmpty();
        assertThat(activity(of("nobody")).getSpansList()).isEmpty();
        assertThat(activity(of("")).getSpans(0).getCommits())
                .as("of the namespace")
                .isEqualTo(3);
    }

    @Test
    void whatRetentionHasLetGoIsNotCountedAndSaid() {
        List<Long> commits = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            commits.add(commit(put("k", Integer.toString(i))).getCommitTs());
            CLOCK.pass(Duration.ofMinutes(1));
        }
        var _ = client.past()
                .setRetention(SetRetentionRequest.newBuilder()
                        .setNamespace(namespace)
                        .setPolicy(RetentionPolicy.newBuilder().setMaxCommits(2))
                        .setTxnId(UUID.randomUUID().toString())
                        .build());
        commits.add(commit(put("k", "6")).getCommitTs());

        GetActivityResponse activity = activity(of(ADA));

        assertThat(activity.getFloorTs()).isGreaterThan(commits.get(0));
        assertThat(activity.getFloorTimeMs()).isPositive();
        assertThat(activity.getSpans(0).getFirstCommitTs()).isGreaterThanOrEqualTo(activity.getFloorTs());
        assertThat(activity.getSpans(0).getCommits())
                .isEqualTo(commits.stream()
                        .filter(commit -> commit >= activity.getFloorTs())
                        .count());
    }

    @Test
    void moreSpansThanTheBoundAreRefused() {
        refused(Status.Code.INVALID_ARGUMENT, ErrorCode.LIMIT_EXCEEDED, () -> activity(of(ADA).setSpans(401)));
        refused(Status.Code.INVALID_ARGUMENT, ErrorCode.LIMIT_EXCEEDED, () -> activity(of(ADA).setSpans(-1)));
    }

    @Test
    void aCommitIsToldWithoutItsValues() {
        String id = UUID.randomUUID().toString();
        commit(put("gone", "1"));
        CommitResponse committed = commit(
                id,
                Transaction.newBuilder()
                        .addOperations(put("k", "\"" + "x".repeat(100_000) + "\""))
                        .addOperations(delete("gone"))
                        .setOrigin(Origin.newBuilder().setActor("planner"))
                        .build());

        GetCommitResponse byId =
                stub().getCommit(GetCommitRequest.newBuilder().setTxnId(id).build());

        assertThat(byId).isEqualTo(stub().getCommit(ofVersion("k", 1)));
        assertThat(stub().getCommit(ofVersion("gone", 1)).getNext())
                .isEqualTo(NextVersion.newBuilder()
                        .setCommitTs(committed.getCommitTs())
                        .setWallTimeMs(committed.getWallTimeMs())
                        .build());
        assertThat(stub().getCommit(ofVersion("k", 0)))
                .as("what came after nothing")
                .isEqualTo(GetCommitResponse.newBuilder()
                        .setNext(NextVersion.newBuilder()
                                .setCommitTs(committed.getCommitTs())
                                .setWallTimeMs(committed.getWallTimeMs())
                                .setExists(true))
                        .build());
        assertThat(byId.getCommitTs()).isEqualTo(committed.getCommitTs());
        assertThat(byId.getWallTimeMs()).isEqualTo(committed.getWallTimeMs());
        assertThat(byId.getOrigin().getActor()).isEqualTo("planner");
        assertThat(byId.getVersionsList()).extracting(WrittenVersion::getExists).containsExactly(true, false);
        assertThat(byId.getSerializedSize()).isLessThan(1_000);
        refused(Status.Code.NOT_FOUND, ErrorCode.VERSION_NOT_FOUND, () -> stub().getCommit(ofVersion("k", 2)));
        refused(
                Status.Code.NOT_FOUND,
                ErrorCode.TXN_NOT_FOUND,
                () -> stub().getCommit(
                                GetCommitRequest.newBuilder().setTxnId("never").build()));
    }

    private GetCommitRequest ofVersion(String key, long version) {
        return GetCommitRequest.newBuilder()
                .setVersion(VersionRef.newBuilder()
                        .setNamespace(namespace)
                        .setAgentId(ADA)
                        .setKey(key)
                        .setVersion(version))
                .build();
    }

    private void commitOf(String agent) {
        commit(TransactionOperation.newBuilder(put("k", "1")).setAgentId(agent).build());
    }

    private static Point point(long commitTs) {
        return Point.newBuilder().setCommitTs(commitTs).build();
    }

    private GetActivityRequest.Builder of(String agent) {
        return GetActivityRequest.newBuilder().setNamespace(namespace).setAgentId(agent);
    }

    private GetActivityResponse activity(GetActivityRequest.Builder request) {
        return stub().getActivity(request.build());
    }

    private ActivityServiceGrpc.ActivityServiceBlockingStub stub() {
        return ActivityServiceGrpc.newBlockingStub(channel);
    }
}
