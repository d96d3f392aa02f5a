package io.statehouse.node.agent.tool;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.ToolContract.ToolInfo;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonSyntaxException;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a reference to a large tool result by the result.
 *
 * <p>Clients store a result above 1 MB as pieces under {@link ReservedKeys#TOOL_RESULTS} and record a reference as the
 * output. The reference stays if the result does not fit the response, or if the result itself looks like a reference,
 * which clients would resolve again.
 */
public final class LargeResults {
    /** Room for the other members of a response. */
    private static final int RESPONSE_MARGIN_BYTES = 64 << 10;

    private static final int PIECES_MAX = 1_000;

    /** Clients name a result with a UUID. */
    private static final int NAME_LENGTH_MAX = 36;

    private LargeResults() {}

    static ToolInfo resolve(MethodCall call, ToolInfo tool) {
        return tool.withOutput(resolve(call, tool.output()));
    }

    /** Returns the result that an output refers to, or else the output itself. Blocks. */
    public static RawJson resolve(MethodCall call, RawJson output) {
        String name = referenceIn(ContractCodec.node(output));
        JsonNode result = name == null ? null : read(call, name);
        return result == null || referenceIn(result) != null ? output : ContractCodec.raw(result);
    }

    /** Returns the write through which erasing a session finds the large result of a call, if it has one. */
    static List<KeyOperation> link(MethodCall call, ToolRecord record) {
        String name = referenceIn(record.output());
        String session = record.session();
        return name == null || name.length() > NAME_LENGTH_MAX || session == null || session.isEmpty()
                ? List.of()
                : List.of(new KeyOperation.Delete(
                        call.agent(LayerKeys.SESSION + session).key(LayerKeys.RESULT_LINK + name)));
    }

    private static @Nullable String referenceIn(JsonNode output) {
        return output instanceof JsonObject object
                        && object.members().size() == 1
                        && object.members().get(ReservedKeys.RESULT_REFERENCE) instanceof JsonString name
                ? name.value()
                : null;
    }

    /** Returns null if the pieces are missing, too large, or not the text of a JSON value. */
    private static @Nullable JsonNode read(MethodCall call, String name) {
        long bytesMax = Math.min(call.responseBytesMax(), MethodCall.READ_BYTES_MAX) - RESPONSE_MARGIN_BYTES;
        // A piece is a JSON string, and escaping at most doubles JSON text.
        long storedBytesMax = 2 * bytesMax;
        Agent agent = new Agent(call.namespace(), ReservedKeys.TOOL_RESULTS);
        ListPage<NamedEntry> pieces =
                call.read(view -> view.scan(agent, new PageRequest(name + "/", null, PIECES_MAX, storedBytesMax)));
        List<JsonBytes> values = pieces.items().stream()
                .map(piece -> Objects.requireNonNull(piece.entry().value()))
                .toList();
        if (pieces.next() != null || values.stream().mapToLong(JsonBytes::size).sum() > storedBytesMax) {
            return null;
        }
        try {
            StringBuilder text = new StringBuilder();
            for (JsonBytes value : values) {
                if (!(JsonParser.parse(call.start(agent.key(name), value, Math.toIntExact(value.size())), 1)
                        instanceof JsonString piece)) {
                    return null;
                }
                text.append(piece.value());
            }
            byte[] json = text.toString().getBytes(StandardCharsets.UTF_8);
            return json.length > bytesMax ? null : JsonParser.parse(json, Limits.DEFAULT.jsonDepthMax());
        } catch (JsonSyntaxException e) {
            return null;
        }
    }
}
