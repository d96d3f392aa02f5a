package io.statehouse.node.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import io.statehouse.node.security.ProtoAccessRules;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.BackupRequest;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CreateTokenRequest;
import io.statehouse.proto.v1.DiffRequest;
import io.statehouse.proto.v1.GetClusterStatusRequest;
import io.statehouse.proto.v1.GetQuotaRequest;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.GetStatesRequest;
import io.statehouse.proto.v1.ReplayRequest;
import io.statehouse.proto.v1.StreamedCommit;
import io.statehouse.proto.v1.StreamedRead;
import io.statehouse.proto.v1.WatchRequest;
import io.statehouse.statemachine.Role;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The JSON of the contract's messages. */
class JsonFormTest {
    private static final List<FileDescriptor> FILES = Stream.of(
                    GetStateRequest.getDescriptor(),
                    DiffRequest.getDescriptor(),
                    WatchRequest.getDescriptor(),
                    StreamedCommit.getDescriptor(),
                    StreamedRead.getDescriptor(),
                    GetClusterStatusRequest.getDescriptor(),
                    BackupRequest.getDescriptor(),
                    CreateTokenRequest.getDescriptor(),
                    AgentRequest.getDescriptor(),
                    GetQuotaRequest.getDescriptor())
            .map(Descriptor::getFile)
            .toList();

    private static final int DEPTH_MAX = 10;
    private static final JsonForm MAPPED =
            new JsonForm(false, DEPTH_MAX, JsonFormat.TypeRegistry.getEmptyTypeRegistry());
    private static final int MESSAGES_DEEP = 4;
    private static final int ROUNDS = 20;

    private final SplittableRandom random = new SplittableRandom(7);

    private static Stream<Descriptor> types() {
        return FILES.stream().flatMap(file -> file.getMessageTypes().stream());
    }

    /** Protobuf's own library reads what is written here, and is read here. */
    @Test
    void everyMessageIsWrittenAndReadAsProtobufDoes() throws Exception {
        for (Descriptor type : types().toList()) {
            Message prototype = (Message) Class.forName("io.statehouse.proto.v1." + type.getName())
                    .getMethod("getDefaultInstance")
                    .invoke(null);
            for (int round = 0; round < ROUNDS; round++) {
                Message message = filled(prototype.newBuilderForType(), 0);
                String ours = new String(MAPPED.write(message), StandardCharsets.UTF_8);
                String theirs = JsonFormat.printer().print(message);

                Message.Builder read = prototype.newBuilderForType();
                JsonFormat.parser().merge(ours, read);
                assertThat(read.build()).as(ours).isEqualTo(message);
                assertThat(MAPPED.read(prototype, theirs.getBytes(StandardCharsets.UTF_8)))
                        .as(theirs)
                        .isEqualTo(message);
            }
        }
    }

    private Message filled(Message.Builder message, int depth) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            boolean isDeep = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && depth > MESSAGES_DEEP;
            if (random.nextBoolean() || isDeep) {
                continue;
            }
            if (field.isRepeated()) {
                message.addRepeatedField(field, value(message, field, depth));
            } else {
                message.setField(field, value(message, field, depth));
            }
        }
        return message.build();
    }

    private Object value(Message.Builder message, FieldDescriptor field, int depth) {
        return switch (field.getJavaType()) {
            case INT -> random.nextInt();
            case LONG -> random.nextLong();
            case FLOAT -> (float) random.nextInt();
            case DOUBLE -> random.nextDouble();
            case BOOLEAN -> random.nextBoolean();
            case STRING -> "\"\u00e4\n\ud83d\ude00" + random.nextInt();
            case BYTE_STRING -> ByteString.copyFromUtf8("?>\u00ff" + random.nextInt());
            case ENUM -> field.getEnumType().getValues().getLast();
            case MESSAGE ->
                field.getMessageType().equals(Struct.getDescriptor())
                        ? Struct.newBuilder()
                                .putFields(
                                        "n",
                                        Value.newBuilder()
                                                .setNumberValue(random.nextInt())
                                                .build())
                                .build()
                        : filled(message.newBuilderForField(field), depth + 1);
        };
    }

    /** Whoever adds a field of bytes says here which it is. */
    @Test
    void bytesHoldJsonOrAreListedHere() {
        assertThat(types().flatMap(type -> type.getFields().stream())
                        .filter(field -> field.getType() == FieldDescriptor.Type.BYTES && !JsonForm.holdsJson(field))
                        .map(FieldDescriptor::getName)
                        .collect(Collectors.toSet()))
                .isEqualTo(Set.of("chain_hash", "digest", "data", "sha256", "content", "start"));
    }

    /** GET is for these alone, and pages that only look call no others. */
    @Test
    void whatReadersMayCallIsMarkedAsFreeOfSideEffects() {
        Set<String> others = Set.of("Verify", "ExamineNode", "ListTokens", "GetArchiveStatus", "PreviewIdleExpiry");

        assertThat(FILES.stream()
                        .flatMap(file -> file.getServices().stream())
                        .flatMap(service -> service.getMethods().stream()))
                .allSatisfy(method -> {
                    Role role = ProtoAccessRules.of(method.getService().getFullName() + "/" + method.getName())
                            .role();
                    assertThat(isMarked(method))
                            .as(method.getFullName())
                            .isEqualTo(role == null || role == Role.READER || others.contains(method.getName()));
                });
    }

    private static boolean isMarked(MethodDescriptor method) {
        return method.getOptions().getIdempotencyLevel() == IdempotencyLevel.NO_SIDE_EFFECTS;
    }

    private static Message replay(String startTs) {
        return MAPPED.read(
                ReplayRequest.getDefaultInstance(), ("{\"startTs\":" + startTs + "}").getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void integersAreTakenHoweverTheyAreWrittenAndNothingElseIs() {
        for (String seven : new String[] {"7", "\"7\"", "7.0", "0.7e1", "700E-2"}) {
            assertThat(replay(seven))
                    .as(seven)
                    .isEqualTo(ReplayRequest.newBuilder().setStartTs(7).build());
        }
        assertThat(replay("18446744073709551615"))
                .isEqualTo(ReplayRequest.newBuilder().setStartTs(-1).build());
        for (String none : new String[] {
            "-1",
            "7.5",
            "18446744073709551616",
            "\"seven\"",
            "\"\"",
            "true",
            "[7]",
            "1e999999999",
            "1e-999999999",
            "\"0x7\"",
            "\"" + "0".repeat(1_000) + "7\""
        }) {
            assertThatThrownBy(() -> replay(none)).as(none).hasMessageStartingWith("startTs: ");
        }
    }

    @Test
    void whatExcludesEachOtherOrIsGivenTwiceIsRefused() {
        assertThatThrownBy(() -> read("{\"agentId\":\"a\",\"agent_id\":\"b\"}")).hasMessageContaining("given twice");
        assertThatThrownBy(() -> read("{\"options\":{\"commitTs\":1,\"wallTimeMs\":1}}"))
                .hasMessage("options.wallTimeMs: cannot be combined with commitTs");
        assertThatThrownBy(() -> read("{\"options\":{\"format\":\"JSON\"}}"))
                .hasMessageContaining("did you mean VALUE_FORMAT_JSON?");
        assertThat(read("{\"agentId\":null}")).isEqualTo(GetStateRequest.getDefaultInstance());
    }

    @Test
    void aValueMayBeAsDeepWhereverItStands() {
        var plain = new JsonForm(true, DEPTH_MAX, JsonFormat.TypeRegistry.getEmptyTypeRegistry());
        String deepest = "[".repeat(DEPTH_MAX) + "]".repeat(DEPTH_MAX);
        Map<Message, String> requests = Map.of(
                CommitRequest.getDefaultInstance(),
                "{\"transaction\":{\"operations\":[{\"putIfAbsent\":{\"json\":" + deepest + "}}]}}",
                GetStatesRequest.getDefaultInstance(),
                "{\"scans\":[{\"list\":{\"where\":[{\"json\":" + deepest + "}]}}]}");

        requests.forEach(
                (prototype, request) -> assertThat(plain.read(prototype, request.getBytes(StandardCharsets.UTF_8)))
                        .as(request)
                        .asString()
                        .contains(deepest));
    }

    /** All of it would be compared with every name that there is. */
    @Test
    void ofALongUnknownNameTheBeginningIsCompared() {
        String name = "key" + " ".repeat(200) + "namespace";

        assertThatThrownBy(() -> read("{\"" + name + "\":1}")).hasMessageEndingWith("did you mean key?");
    }

    private static Message read(String json) {
        return MAPPED.read(GetStateRequest.getDefaultInstance(), json.getBytes(StandardCharsets.UTF_8));
    }
}
