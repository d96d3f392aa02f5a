package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.agent.tool.ToolMethods;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.service.ReadPoint;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import java.time.Duration;
import java.util.List;

/** Has actions that must happen once be done once: the ledger of tools, in words for models. */
final class EffectTools {
    private static final int MINUTES_USUAL = 10;
    private static final int MINUTES_MAX = 1_440;

    /** A failed action was not done, and may be tried again without a practical limit. */
    private static final int ATTEMPTS_MAX = 1_000;

    private EffectTools() {}

    static JsonNode claim(MethodCall ask, Params params) {
        long minutes = Math.max(1, params.whole("minutes", MINUTES_USUAL, MINUTES_MAX));
        DocumentBuilder wanted = DocumentBuilder.empty()
                .with("tool", params.name("action"))
                .with("input", params.any("input"))
                .with("key", ToolParams.text(params, "key"))
                .with("holder", ask.callerName().isEmpty() ? "mcp" : ask.callerName())
                .with("ttl_ms", Duration.ofMinutes(minutes).toMillis())
                .with("attempts_max", ATTEMPTS_MAX);
        DocumentBuilder effect = DocumentBuilder.of(ToolMethods.claim(ask, Params.of(wanted.toNode(), List.of())));
        return shown(ask, effect.has("token") ? effect.with("status", "claimed") : effect);
    }

    /** Without a token, reconciles an action whose claimer never reported its outcome. */
    static JsonNode finish(MethodCall ask, Params params) {
        try {
            JsonNode effect =
                    params.has("token") ? ToolMethods.finish(ask, params) : ToolMethods.reconcile(ask, params);
            return shown(ask, DocumentBuilder.of(effect));
        } catch (ServiceException e) {
            if (e.kind() != ErrorKind.FENCED || !isFinished(ask, params)) {
                throw e;
            }
            // The client was away when it was answered, and says the same again.
            return shown(ask, DocumentBuilder.of(ToolMethods.get(ask, params)));
        }
    }

    /** Whether this claim was finished before, with the same outcome. */
    private static boolean isFinished(MethodCall ask, Params params) {
        return ask.look(ReadPoint.NOW, view -> {
            DocumentBuilder effect = Keys.document(view, ToolMethods.effect(ask, params.name("key")));
            return effect != null
                    && effect.number("token") == params.number("token")
                    && effect.text("status").equals(params.text("outcome"));
        });
    }

    private static JsonNode shown(MethodCall ask, DocumentBuilder effect) {
        DocumentBuilder shown = DocumentBuilder.empty();
        for (String name : List.of("status", "key", "token")) {
            if (effect.has(name)) {
                shown.with(name, effect.node(name));
            }
        }
        for (String name : List.of("output", "error")) {
            if (effect.has(name)) {
                shown.with(name, result(ask, effect, name));
            }
        }
        return shown.toNode();
    }

    /** What would fill the model's memory is read where the ledger has it. */
    private static JsonNode result(MethodCall ask, DocumentBuilder effect, String name) {
        JsonBytes result = JsonWriter.write(effect.node(name));
        return result.length() <= ShownValue.BYTES_MAX
                ? effect.node(name)
                : ShownValue.add(ask, DocumentBuilder.empty(), ToolMethods.effect(ask, effect.text("key")), result)
                        .toNode();
    }
}
