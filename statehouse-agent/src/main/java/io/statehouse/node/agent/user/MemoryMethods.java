package io.statehouse.node.agent.user;

import io.statehouse.node.agent.method.DocumentAgent;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Field;
import io.statehouse.node.agent.method.IdLists;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.agent.method.Records;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import java.util.List;
import java.util.Map;

/** The memories of a user, which may have a time to live. */
public final class MemoryMethods {
    private static final int LISTED = 50;
    private static final int LISTED_MAX = 1_000;
    private static final List<String> IMPORTANCES = List.of("low", "medium", "high", "critical");
    private static final List<Field> FIELDS = List.of(
            Field.word("memory_type", List.of("short_term", "long_term", "episodic")),
            Field.word("importance", IMPORTANCES),
            Field.of("content", Field.Kind.TEXT),
            Field.of("embedding", Field.Kind.NUMBERS_OR_NULL),
            Field.of("source_session_id", Field.Kind.UUID_OR_NULL),
            Field.of("source_tool_execution_id", Field.Kind.UUID_OR_NULL),
            Field.of("tags", Field.Kind.TEXTS),
            Field.of("expires_at", Field.Kind.TIME_OR_NULL));

    private MemoryMethods() {}

    public static Map<String, Method> all() {
        return Map.of(
                "create_memory",
                new Method(true, List.of("user_id", "content", "importance", "tags"), MemoryMethods::create),
                "get_memory",
                Records.get(DocumentAgent.MEMORIES),
                "update_memory",
                Records.update(DocumentAgent.MEMORIES, "memory", FIELDS, Records.ONLY_TIME),
                "list_memories",
                new Method(false, List.of("user_id", "limit"), MemoryMethods::list));
    }

    private static JsonNode create(MethodCall call, Params params) {
        String userId = params.uuid("user_id");
        String content = params.text("content");
        String importance = params.optionalText("importance");
        JsonNode tags = DocumentBuilder.strings(params.texts("tags"));
        return call.commitDoc(view -> {
            call.require(view, DocumentAgent.USERS, userId);
            String id = call.newId();
            DocumentBuilder memory = Records.begin(id, call.nowMillis(view))
                    .with("user_id", userId)
                    .with("memory_type", "short_term")
                    .with("importance", importance != null && IMPORTANCES.contains(importance) ? importance : "medium")
                    .with("content", content)
                    .with("embedding", DocumentBuilder.NULL)
                    .with("source_session_id", DocumentBuilder.NULL)
                    .with("source_tool_execution_id", DocumentBuilder.NULL)
                    .with("tags", tags)
                    .with("expires_at", DocumentBuilder.NULL);
            return MethodCall.propose(
                    List.of(
                            new KeyOperation.Put(call.key(DocumentAgent.MEMORIES, id), memory.toJson()),
                            IdLists.append(call.key(DocumentAgent.MEMORIES_OF_USER, userId), id)),
                    List.of(new CommitCondition.Exists(call.key(DocumentAgent.USERS, userId))));
        });
    }

    private static JsonNode list(MethodCall call, Params params) {
        String userId = params.uuid("user_id");
        long limit = params.whole("limit", LISTED, LISTED_MAX);
        return call.read(view -> {
            call.require(view, DocumentAgent.USERS, userId);
            var ids = IdLists.newestFirst(view, call.key(DocumentAgent.MEMORIES_OF_USER, userId));
            return DocumentBuilder.list(
                    call.documents(view, DocumentAgent.MEMORIES, ids).limit(limit));
        });
    }
}
