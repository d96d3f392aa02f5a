package io.statehouse.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.statehouse.node.contract.V1Client;
import io.statehouse.node.mcp.McpClient;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.DiffRequest;
import io.statehouse.proto.v1.DiffSide;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.GetPartRequest;
import io.statehouse.proto.v1.HistoryServiceGrpc;
import io.statehouse.proto.v1.KeyDiff;
import io.statehouse.proto.v1.LargeValueServiceGrpc;
import io.statehouse.proto.v1.ListOptions;
import io.statehouse.proto.v1.ListVersionsRequest;
import io.statehouse.proto.v1.Operation;
import io.statehouse.proto.v1.PutIfAbsent;
import io.statehouse.proto.v1.PutPartRequest;
import io.statehouse.proto.v1.ReadOptions;
import io.statehouse.proto.v1.ReplayEvent;
import io.statehouse.proto.v1.RevertRequest;
import io.statehouse.proto.v1.ScanPrefixRequest;
import io.statehouse.proto.v1.ScanPrefixResponse;
import io.statehouse.proto.v1.StateEntry;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.proto.v1.ValueFormat;
import io.statehouse.proto.v1.ValueParts;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.json.JsonWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Values that are too large for one message, as the wire has them: for who knows of parts and for who does not. */
class ValuePartsTest extends NativeSession {
    private static final int PART_BYTES = 1 << 18;
    private static final ReadOptions IN_PARTS =
            AS_JSON.toBuilder().setParts(true).build();
    private static final ReadOptions START =
            ReadOptions.newBuilder().setFormat(ValueFormat.VALUE_FORMAT_START).build();
    private static final String LARGE = "[\"" + "\u00e9".repeat(700_000) + "\", 1]";

    private LargeValueServiceGrpc.LargeValueServiceBlockingStub parts() {
        return LargeValueServiceGrpc.newBlockingStub(client.stub().getChannel());
    }

    private static List<ByteString> cut(String json) {
        ByteString text = ByteString.copyFromUtf8(json);
        List<ByteString> parts = new ArrayList<>();
        for (int from = 0; from < text.size(); from += PART_BYTES) {
            parts.add(text.substring(from, Math.min(text.size(), from + PART_BYTES)));
        }
        return parts;
    }

    private static ValueParts value(String json) {
        ValueParts.Builder value =
                ValueParts.newBuilder().setBytes(ByteString.copyFromUtf8(json).size());
        cut(json).forEach(part -> value.addSha256(ByteString.copyFrom(Sha256.of(part.toByteArray()))));
        return value.build();
    }

    private void send(String json) {
        ValueParts value = value(json);
        for (ByteString part : cut(json)) {
            var answer = parts().putPart(PutPartRequest.newBuilder()
                    .setNamespace(namespace)
                    .setContent(part)
                    .build());
            assertThat(value.getSha256List()).contains(answer.getSha256());
        }
    }

    private String read(ValueParts value) {
        ByteString text = ByteString.EMPTY;
        for (ByteString part : value.getSha256List()) {
            text = text.concat(parts().getPart(GetPartRequest.newBuilder()
                            .setNamespace(namespace)
                            .setSha256(part)
                            .build())
                    .getContent());
        }
        assertThat(text.size()).isEqualTo(value.getBytes());
        return text.toStringUtf8();
    }

    private TransactionOperation putParts(String key, String json) {
        return at(key).setParts(value(json)).build();
    }

    @Test
    void aValueOfAnySizeIsCommittedByItsPartsAndReadBack() {
        String id = UUID.randomUUID().toString();
        Transaction transaction =
                Transaction.newBuilder().addOperations(putParts("k", LARGE)).build();
        refused(Status.Code.FAILED_PRECONDITION, ErrorCode.PARTS_MISSING, () -> commit(id, transaction));
        send(LARGE);

        CommitResponse committed = commit(id, transaction);

        assertThat(committed.getVersions(0)).isEqualTo(1);
        assertThat(commit(id, transaction).getReplayed()).isTrue();
        assertThat(read(get("k", IN_PARTS).getParts())).isEqualTo(LARGE);
        commit(put("k", "1"));
        ReadOptions then =
                IN_PARTS.toBuilder().setCommitTs(committed.getCommitTs()).build();
        assertThat(read(get("k", then).getParts())).isEqualTo(LARGE);
    }

    @Test
    void whoKnowsNoPartsIsToldWhyAndNoListingEnds() {
        send(LARGE);
        commit(putParts("k", LARGE), put("l", "2"));

        var refusal = refused(Status.Code.INVALID_ARGUMENT, ErrorCode.LIMIT_EXCEEDED, () -> get("k", AS_JSON));
        assertThat(V1Client.errorOf(refusal).getDetailsMap())
                .containsEntry("limit", "valueBytesMax")
                .containsEntry("actual", Long.toString(value(LARGE).getBytes()));
        refused(
                Status.Code.INVALID_ARGUMENT,
                ErrorCode.LIMIT_EXCEEDED,
                () -> get("k", ReadOptions.getDefaultInstance()));

        List<StateEntry> entries = client.scan(ADA, "");
        assertThat(entries).extracting(StateEntry::getKey).containsExactly("k", "l");
        assertThat(entries.get(0).getValue().getFieldsMap()).containsOnlyKeys("statehouse.error");
        assertThat(entries.get(0).getValueError().getCode()).isEqualTo(ErrorCode.LIMIT_EXCEEDED);
        assertThat(read(entries.get(0).getParts())).isEqualTo(LARGE);
        List<ReplayEvent> events = client.replay(ADA);
        assertThat(events).hasSize(1);
        Operation operation = events.get(0).getOperations(0);
        assertThat(operation.getValue().getFieldsMap()).containsOnlyKeys("statehouse.error");
        assertThat(operation.getParts()).isEqualTo(value(LARGE));
    }

    @Test
    void howALargeValueBeginsIsAnsweredLikeThatOfOthers() {
        send(LARGE);
        commit(putParts("k", LARGE));
        ByteString begun = cut(LARGE).get(0).substring(0, 1_024);

        assertThat(get("k", START).getStart()).isEqualTo(begun);
        StateEntry listed = client.stub().scanPrefix(beginnings(5).build()).getEntries(0);
        assertThat(listed.getStart()).isEqualTo(begun.substring(0, 5));
        assertThat(listed.getValueBytes()).isEqualTo(value(LARGE).getBytes());
        assertThat(client.past()
                        .listVersions(ListVersionsRequest.newBuilder()
                                .setNamespace(namespace)
                                .setAgentId(ADA)
                                .setKey("k")
                                .setValues(true)
                                .setOptions(START)
                                .build())
                        .getVersions(0)
                        .getStart())
                .isEqualTo(begun);
        assertThat(client.replay(client.replayRequest(ADA).setOptions(START).build())
                        .get(0)
                        .getOperations(0)
                        .getStart())
                .isEqualTo(begun);
    }

    @Test
    void aModelIsShownHowALargeValueBegins() {
        send(LARGE);
        commit(putParts("k", LARGE));

        try (var model = new McpClient(node.httpPort(), "Statehouse-Namespace", namespace)) {
            for (String tool : List.of("recall", "changes")) {
                assertThat(JsonWriter.text(
                                model.tool(tool, "{\"agent\":\"ada\"}").toNode()))
                        .contains(
                                "\"start\":\"[\\\"\u00e9\u00e9",
                                "\"bytes\":" + value(LARGE).getBytes(),
                                "statehousectl get prints all of it")
                        .doesNotContain("\"resource\"");
            }
            String uri = "statehouse://agents/ada/k";
            assertThat(model.ask("resources/read", uri, "\"uri\":\"" + uri + "\"")
                            .body())
                    .contains("bytes of a resource (statehousectl get prints it) is 1048576");
        }
    }

    private ScanPrefixRequest.Builder beginnings(int bytes) {
        return ScanPrefixRequest.newBuilder()
                .setNamespace(namespace)
                .setAgentId(ADA)
                .setList(ListOptions.newBuilder().setStartBytes(bytes));
    }

    /** For each a part is read, so one call does not answer any number of them. */
    @Tag("cluster")
    @Test
    void theBeginningsOfManyLargeValuesComeInPages() {
        String smallest = "\"" + "x".repeat(300_000) + "\"";
        send(smallest);
        commit(IntStream.range(0, 200)
                .mapToObj(key -> putParts("k" + key, smallest))
                .toArray(TransactionOperation[]::new));

        ScanPrefixResponse first = client.stub().scanPrefix(beginnings(2).build());
        ScanPrefixResponse second = client.stub()
                .scanPrefix(beginnings(2).setPageToken(first.getNextPageToken()).build());

        assertThat(first.getEntriesCount()).isEqualTo(128);
        assertThat(second.getEntriesCount()).isEqualTo(72);
        assertThat(second.getNextPageToken()).isEmpty();
        var unpaged = ScanPrefixRequest.newBuilder()
                .setNamespace(namespace)
                .setAgentId(ADA)
                .setOptions(START);
        refused(
                Status.Code.INVALID_ARGUMENT,
                ErrorCode.LIMIT_EXCEEDED,
                () -> client.stub().scanPrefix(unpaged.build()));
        assertThat(client.stub().scanPrefix(unpaged.setPageSize(200).build()).getEntriesCount())
                .isEqualTo(128);
    }

    @Test
    void partsThatAreNoJsonTogetherOrNotWhatTheyAreSaidToBeAreRefused() {
        String broken = LARGE.substring(0, LARGE.length() - 1);
        send(broken);
        send(LARGE);

        refused(Status.Code.INVALID_ARGUMENT, ErrorCode.INVALID_REQUEST, () -> commit(putParts("k", broken)));
        refused(
                Status.Code.INVALID_ARGUMENT,
                ErrorCode.INVALID_REQUEST,
                () -> commit(at("k").setParts(
                                value(LARGE).toBuilder().setBytes(value(LARGE).getBytes() - 1))
                        .build()));
        refused(
                Status.Code.INVALID_ARGUMENT,
                ErrorCode.INVALID_REQUEST,
                () -> commit(at("k").setParts(value(LARGE).toBuilder().addSha256(ByteString.EMPTY))
                        .build()));
        assertThat(get("k", IN_PARTS).getExists()).isFalse();
    }

    @Test
    void limitsAreRefusedAtOnce() {
        ByteString hash = ByteString.copyFrom(new byte[32]);
        var tooLarge = ValueParts.newBuilder().setBytes((64L << 20) + 1);
        for (int part = 0; part < 257; part++) {
            tooLarge.addSha256(hash);
        }
        var refusal = refused(
                Status.Code.INVALID_ARGUMENT,
                ErrorCode.LIMIT_EXCEEDED,
                () -> commit(at("k").setParts(tooLarge).build()));
        assertThat(V1Client.errorOf(refusal).getDetailsMap())
                .containsEntry("limit", "largeValueBytesMax")
                .containsEntry("max", "67108864");

        var largest = tooLarge.setBytes(64L << 20).clearSha256();
        for (int part = 0; part < 256; part++) {
            largest.addSha256(hash);
        }
        TransactionOperation[] five = new TransactionOperation[5];
        for (int operation = 0; operation < five.length; operation++) {
            five[operation] = at("k" + operation).setParts(largest).build();
        }
        refusal = refused(Status.Code.INVALID_ARGUMENT, ErrorCode.LIMIT_EXCEEDED, () -> commit(five));
        assertThat(V1Client.errorOf(refusal).getDetailsMap())
                .containsEntry("limit", "largeTransactionBytesMax")
                .containsEntry("max", "268435456");

        refused(
                Status.Code.INVALID_ARGUMENT,
                ErrorCode.LIMIT_EXCEEDED,
                () -> parts().putPart(PutPartRequest.newBuilder()
                        .setNamespace(namespace)
                        .setContent(ByteString.copyFrom(new byte[PART_BYTES + 1]))
                        .build()));
    }

    @Test
    void aDifferenceHasALargeValueWholeAndARevertBringsItBack() {
        send(LARGE);
        commit(put("k", "null"));
        CommitResponse large = commit(putParts("k", LARGE));
        commit(put("k", "null"));

        assertThat(difference(1, 2).getParts()).isEqualTo(value(LARGE));
        assertThat(difference(2, 3).getJsonPatch().toStringUtf8())
                .isEqualTo("[{\"op\":\"replace\",\"path\":\"\",\"value\":null}]");

        var history = HistoryServiceGrpc.newBlockingStub(client.stub().getChannel());
        var _ = history.revert(RevertRequest.newBuilder()
                .setNamespace(namespace)
                .setAgentId(ADA)
                .setKey("k")
                .setToVersion(large.getVersions(0))
                .setTxnId(UUID.randomUUID().toString())
                .build());
        assertThat(read(get("k", IN_PARTS).getParts())).isEqualTo(LARGE);
    }

    @Test
    void oneCallerLeavesRoomForThePartsOfOthersWhicheverNamespacesItWritesTo() {
        String value = "\"" + "x".repeat(PART_BYTES) + "\"";
        for (ByteString part : cut(value)) {
            var _ = parts().putPart(PutPartRequest.newBuilder()
                    .setNamespace(namespace)
                    .setContent(part)
                    .setUpload("first")
                    .setUploadParts(1_900)
                    .build());
        }
        var more = PutPartRequest.newBuilder()
                .setNamespace(namespace + "-else")
                .setContent(ByteString.copyFromUtf8("1"))
                .setUpload("second")
                .setUploadParts(200)
                .build();

        refused(Status.Code.RESOURCE_EXHAUSTED, ErrorCode.OVERLOADED, () -> parts().putPart(more));

        try (V1Client other = new V1Client(node.address(), namespace)) {
            var taken = LargeValueServiceGrpc.newBlockingStub(other.stub().getChannel())
                    .putPart(more);
            assertThat(taken.getSha256().size()).isEqualTo(32);
        }
        // The other tests get the room back.
        commit(putParts("k", value));
    }

    @Test
    void aPartThatNoVersionHasAnyMoreIsOfThePast() {
        var unknown = GetPartRequest.newBuilder()
                .setNamespace(namespace)
                .setSha256(ByteString.copyFrom(new byte[32]))
                .build();

        var refusal = refused(Status.Code.OUT_OF_RANGE, ErrorCode.COMPACTED, () -> parts().getPart(unknown));

        assertThat(V1Client.errorOf(refusal).getDetailsMap()).containsKey("oldest_commit_ts");
    }

    private KeyDiff difference(long before, long after) {
        return HistoryServiceGrpc.newBlockingStub(client.stub().getChannel())
                .diff(DiffRequest.newBuilder()
                        .setBefore(side(before))
                        .setAfter(side(after))
                        .build())
                .getKeys(0);
    }

    private DiffSide side(long version) {
        return DiffSide.newBuilder()
                .setNamespace(namespace)
                .setAgentId(ADA)
                .setKey("k")
                .setVersion(version)
                .build();
    }

    @Test
    void aPutIfAbsentMayBeLarge() {
        send(LARGE);
        commit(at("k").setPutIfAbsent(PutIfAbsent.newBuilder().setParts(value(LARGE)))
                .build());
        String other = "\"" + "x".repeat(PART_BYTES) + "\"";
        send(other);

        CommitResponse again =
                commit(at("k").setPutIfAbsent(PutIfAbsent.newBuilder().setParts(value(other)))
                        .build());

        assertThat(again.getVersions(0)).isZero();
        assertThat(read(get("k", IN_PARTS).getParts())).isEqualTo(LARGE);
    }
}
