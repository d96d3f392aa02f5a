package io.statehouse.statemachine.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.statehouse.proto.storage.v1.LogBatch;
import io.statehouse.proto.storage.v1.LoggedCommand;
import io.statehouse.proto.storage.v1.LoggedCondition;
import io.statehouse.proto.storage.v1.LoggedKey;
import io.statehouse.proto.storage.v1.LoggedOperation;
import io.statehouse.proto.storage.v1.LoggedTransaction;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.command.LoggedBatch;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.command.Stamp;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogCodecTest {
    private static final UnknownFieldSet FROM_THE_FUTURE = UnknownFieldSet.newBuilder()
            .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();

    @Test
    void anEntryBeginsWithItsFormat() {
        byte[] entry = LogCodec.encode(new LoggedBatch(new Stamp(1, new byte[16]), 1, 1, List.of()));

        assertThat(new String(entry, 0, 4, StandardCharsets.US_ASCII)).isEqualTo("SHL1");
    }

    @Test
    void anEntryIsReadFromWhereTheBufferStandsAndLeftAsItIs() {
        byte[] entry = LogCodec.encode(new LoggedBatch(new Stamp(1, new byte[16]), 5, 6, List.of()));
        ByteBuffer buffer =
                ByteBuffer.allocate(entry.length + 10).position(10).put(entry).position(10);

        LoggedBatch batch = LogCodec.decode(buffer.asReadOnlyBuffer());

        assertThat(batch.batchId()).isEqualTo(6);
        assertThat(buffer.position()).isEqualTo(10);
    }

    @Test
    void whatIsNoEntryStopsTheReplica() {
        for (byte[] bytes : List.of(new byte[0], utf8("SHL"), utf8("SHL2"), utf8("SHL1\u007f"))) {
            assertThatThrownBy(() -> LogCodec.decode(ByteBuffer.wrap(bytes))).isInstanceOf(StoreFailedException.class);
        }
    }

    @Test
    void aCutEntryStopsTheReplica() {
        byte[] entry = LogCodec.encode(new LoggedBatch(new Stamp(1, new byte[16]), 5, 6, List.of()));

        assertThatThrownBy(() -> LogCodec.decode(ByteBuffer.wrap(entry, 0, entry.length - 1)))
                .isInstanceOf(StoreFailedException.class);
    }

    @Test
    void whatThisReleaseDoesNotKnowStopsTheReplica() {
        LoggedKey key = LoggedKey.newBuilder()
                .setNamespace("n")
                .setAgent("a")
                .setName("k")
                .build();
        LoggedTransaction transaction = LoggedTransaction.newBuilder()
                .addOperations(LoggedOperation.newBuilder().setKey(key))
                .build();

        assertUnknown(batch(LoggedCommand.newBuilder().setTxnId("t").build()), "a command");
        assertUnknown(
                batch(command(LoggedTransaction.newBuilder()
                        .addConditions(LoggedCondition.newBuilder().setKey(key))
                        .build())),
                "a condition");
        assertUnknown(
                batch(command(transaction)).toBuilder()
                        .setUnknownFields(FROM_THE_FUTURE)
                        .build(),
                "LogBatch");
        assertUnknown(
                batch(command(transaction.toBuilder()
                        .setUnknownFields(FROM_THE_FUTURE)
                        .build())),
                "LoggedTransaction");
        assertUnknown(
                batch(command(LoggedTransaction.newBuilder()
                        .addOperations(LoggedOperation.newBuilder()
                                .setKey(key.toBuilder().setUnknownFields(FROM_THE_FUTURE)))
                        .build())),
                "LoggedKey");
    }

    /** A member of a release before stops at these, so they wait until all members know them. */
    @Test
    void operationsThatEarlierReleasesDoNotKnowWaitForTheirLevel() {
        Key key = new Agent("n", "a").key("k");
        KeyOperation known = new KeyOperation.Delete(key);
        JsonBytes one = JsonBytes.ofTrusted(utf8("1"));
        for (KeyOperation added : List.of(
                new KeyOperation.DeletePrefix(key.agent(), key.name()),
                new KeyOperation.PutIfAbsent(key, one, new Lifetime.Lasting(5)),
                new KeyOperation.Touch(key, new Lifetime.Until(7)))) {
            var commit = new CommitTransaction(
                    new TxnId("t"), List.of(known, added, known), List.of(), List.of(), CommitOrigin.NONE);
            byte[] entry = LogCodec.encode(new LoggedBatch(new Stamp(1, new byte[16]), 1, 1, List.of(commit)));

            assertThat(commit.neededLevel()).as(added.toString()).isEqualTo(7);
            assertThat(LogCodec.decode(ByteBuffer.wrap(entry)).commands()).containsExactly(commit);
        }
    }

    @Test
    void everyCommandThatNamesATimelineWaitsForTheLevelOfTimelines() {
        TxnId id = new TxnId("t");
        Key main = new Agent("n", "a").key("k");
        Key branch = new Agent(new TimelineId(1), "n", "a").key("k");
        List<KeyOperation> onMain = List.of(new KeyOperation.Delete(main));
        CommitOrigin none = CommitOrigin.NONE;

        assertThat(List.<Command>of(
                        new CreateTimeline(
                                id, "n", "try", new CreateTimeline.Fork(TimelineId.MAIN, null), 0, false, none),
                        new DeleteTimeline(id, "n", new TimelineId(1), none),
                        new CommitTransaction(id, List.of(new KeyOperation.Delete(branch)), List.of(), List.of(), none),
                        new CommitTransaction(id, onMain, List.of(new CommitCondition.Exists(branch)), List.of(), none),
                        new CommitTransaction(id, onMain, List.of(), List.of(new RecordedRead(branch, 1)), none),
                        new CommitTransaction(id, onMain, List.of(), List.of(), none, true)))
                .allSatisfy(command -> assertThat(command.neededLevel()).isEqualTo(9));
    }

    private static LoggedCommand command(LoggedTransaction transaction) {
        return LoggedCommand.newBuilder()
                .setTxnId("t")
                .setTransaction(transaction)
                .build();
    }

    private static LogBatch batch(LoggedCommand command) {
        return LogBatch.newBuilder().addCommands(command).build();
    }

    private static void assertUnknown(LogBatch batch, String what) {
        byte[] entry =
                ByteString.copyFromUtf8("SHL1").concat(batch.toByteString()).toByteArray();

        assertThatThrownBy(() -> LogCodec.decode(ByteBuffer.wrap(entry)))
                .isInstanceOf(StoreFailedException.class)
                .hasMessageContaining(what);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
