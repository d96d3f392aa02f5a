package io.statehouse.node.mcp;

import io.statehouse.node.agent.AgentEngine;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.history.HistoryService;
import io.statehouse.node.history.ProvenanceService;
import io.statehouse.proto.text.Spelling;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonBoolean;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The MCP tools. Each is described in {@code tools.json} and runs like a method of the agent layer. */
final class McpTools {
    private static final String FILE = "/mcp/tools.json";

    /** Prefix of the tools' method names, which identifies their writes in the history. */
    private static final String METHOD = "mcp.";

    private final JsonArray descriptions;
    private final Map<String, Tool> tools = new LinkedHashMap<>();
    private final AgentEngine engine;
    private final int depthMax;

    /**
     * A tool's parameters and implementation.
     *
     * @param arguments the argument schemas by name
     */
    private record Tool(Map<String, JsonNode> arguments, Method method) {}

    /**
     * Creates the tools.
     *
     * @param agents the engine whose dependencies the tools share
     * @param depthMax maximum nesting depth of a value
     */
    McpTools(AgentEngine agents, HistoryService history, ProvenanceService provenance, int depthMax) {
        this.descriptions = read();
        this.depthMax = depthMax;
        Map<String, Method.Body> bodies = bodies(new ChangesTool(history), new ExplainTool(provenance));
        Map<String, Method> methods = new LinkedHashMap<>();
        for (JsonNode description : descriptions.items()) {
            DocumentBuilder tool = DocumentBuilder.of(description);
            Map<String, JsonNode> arguments =
                    tool.object("inputSchema").object("properties").toNode().members();
            boolean isWrite = !tool.object("annotations").node("readOnlyHint").equals(new JsonBoolean(true));
            Method.Body body = Objects.requireNonNull(bodies.get(tool.text("name")), tool.text("name"));
            Method method = new Method(isWrite, List.copyOf(arguments.keySet()), body);
            tools.put(tool.text("name"), new Tool(arguments, method));
            methods.put(METHOD + tool.text("name"), method);
        }
        this.engine = agents.of(methods);
    }

    private static Map<String, Method.Body> bodies(ChangesTool changes, ExplainTool explain) {
        return Map.of(
                "remember", MemoryTools::remember,
                "recall", MemoryTools::recall,
                "changes", changes::changes,
                "explain", explain::explain,
                "claim", EffectTools::claim,
                "finish", EffectTools::finish);
    }

    private static JsonArray read() {
        try (InputStream file = Objects.requireNonNull(McpTools.class.getResourceAsStream(FILE), FILE)) {
            return (JsonArray) DocumentBuilder.node(JsonBytes.ofTrusted(file.readAllBytes()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the tool descriptions that are sent to clients. */
    JsonArray descriptions() {
        return descriptions;
    }

    /**
     * Runs the requested tool. A refusal is returned as a tool result, so that the model can read it and correct
     * itself.
     */
    DocumentBuilder call(McpServer.RequestContext context) throws McpError {
        String name = context.params().text("name");
        Tool tool = tools.get(name);
        if (tool == null) {
            String nearest = Spelling.nearest(name, tools.keySet().stream());
            throw McpError.invalid(
                    "there is no tool " + name + "; did you mean " + nearest + "?",
                    DocumentBuilder.empty().with("name", name));
        }
        JsonObject arguments =
                ToolParams.typed(context.params().object("arguments").toNode(), tool.arguments(), depthMax);
        boolean isWrite = tool.method().isWrite();
        try {
            var call = new AgentEngine.Call(
                    context.timeline(),
                    context.namespace(),
                    METHOD + name,
                    context.txnId() == null ? engine.newTxnId() : context.txnId(),
                    arguments);
            return result(engine.run(context.caller(), call, isWrite), false);
        } catch (RuntimeException | Error e) {
            ServiceException refusal = McpServer.refusal(e, context.txnId());
            DocumentBuilder error =
                    DocumentBuilder.empty().with("error", refusal.kind().name());
            return result(error.with("message", refusal.text()).toNode(), true);
        }
    }

    private static DocumentBuilder result(JsonNode result, boolean isError) {
        DocumentBuilder text = DocumentBuilder.empty().with("type", "text").with("text", JsonWriter.text(result));
        return DocumentBuilder.empty()
                .with("content", DocumentBuilder.list(Stream.of(text)))
                .with("isError", isError);
    }
}
