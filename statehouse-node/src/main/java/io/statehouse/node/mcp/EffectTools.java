package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.agent.tool.ToolMethods;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.ToolContract;
import io.statehouse.proto.agent.ToolContract.ClaimTool;
import io.statehouse.proto.agent.ToolContract.FinishTool;
import io.statehouse.proto.agent.ToolContract.GetTool;
import io.statehouse.proto.agent.ToolContract.ReconcileTool;
import io.statehouse.proto.agent.ToolContract.ToolClaim;
import io.statehouse.proto.agent.ToolContract.ToolInfo;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The MCP tools {@code claim} and {@code finish}: the tool ledger, with short results for models. */
final class EffectTools {
    private static final int MINUTES_DEFAULT = 10;
    private static final int MINUTES_MAX = 1_440;

    private EffectTools() {}

    /** A failed action had no side effect, so it may be retried as often as the ledger allows. */
    static JsonNode claim(MethodCall call, Params params) {
        long minutes = Math.max(1, params.whole("minutes", MINUTES_DEFAULT, MINUTES_MAX));
        ToolClaim claim = ToolMethods.claim(
                call,
                new ClaimTool(
                        ToolParams.text(params, "key"),
                        params.name("action"),
                        ContractCodec.raw(Objects.requireNonNullElse(params.any("input"), DocumentBuilder.NULL)),
                        call.callerName().isEmpty() ? "mcp" : call.callerName(),
                        Duration.ofMinutes(minutes).toMillis(),
                        ToolContract.ATTEMPTS_MAX));
        return result(call, claim.call(), claim.token());
    }

    /** Without a token, reconciles an action whose holder never reported its outcome. */
    static JsonNode finish(MethodCall call, Params params) {
        if (!params.has("token")) {
            return result(
                    call,
                    ToolMethods.reconcile(call, ContractCodec.decode(ReconcileTool.class, params))
                            .call(),
                    null);
        }
        FinishTool request = ContractCodec.decode(FinishTool.class, params);
        try {
            return result(call, ToolMethods.finish(call, request).call(), null);
        } catch (ServiceException e) {
            if (e.kind() != ErrorKind.FENCED || !ToolMethods.isFinished(call, request)) {
                throw e;
            }
            // The client missed the first response and is retrying.
            return result(call, ToolMethods.get(call, new GetTool(request.key())), null);
        }
    }

    private static JsonNode result(MethodCall call, ToolInfo tool, @Nullable Long token) {
        DocumentBuilder result = DocumentBuilder.empty()
                .with("status", token == null ? tool.status().word() : "claimed")
                .with("key", tool.key());
        if (token != null) {
            result.with("token", token);
        }
        JsonNode output = ContractCodec.node(tool.output());
        if (!output.equals(DocumentBuilder.NULL)) {
            result.with("output", truncated(call, tool, output));
        }
        if (tool.error() != null) {
            result.with("error", truncated(call, tool, DocumentBuilder.string(tool.error())));
        }
        return result.toNode();
    }

    /** Replaces a value that would fill the model's context by its beginning and the key that holds it. */
    private static JsonNode truncated(MethodCall call, ToolInfo tool, JsonNode value) {
        JsonBytes text = JsonWriter.write(value);
        if (text.length() <= ShownValue.BYTES_MAX) {
            return value;
        }
        Key key = ToolMethods.ledgerKey(call, tool.key());
        DocumentBuilder shown = ShownValue.add(call, DocumentBuilder.empty(), key, text);
        if (text.length() <= ToolContract.INLINE_RESULT_BYTES_MAX) {
            return shown.toNode();
        }
        // The ledger key holds only a reference to this result.
        return DocumentBuilder.empty()
                .with("start", shown.node("start"))
                .with("bytes", shown.node("bytes"))
                .with("more", "too large for a resource; statehousectl tool show prints all of it")
                .toNode();
    }
}
