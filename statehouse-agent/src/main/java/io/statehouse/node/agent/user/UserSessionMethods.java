package io.statehouse.node.agent.user;

import io.statehouse.node.agent.method.DocumentAgent;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Field;
import io.statehouse.node.agent.method.IdLists;
import io.statehouse.node.agent.method.Lifecycle;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.agent.method.Records;
import io.statehouse.node.agent.tool.ExecutionMethods;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.view.StateView;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements the methods for user sessions and their goals. */
public final class UserSessionMethods {
    /** Maximum sessions in one listing. */
    static final int SESSIONS_LISTED_MAX = 1_000;

    static final String EVERY = "all";
    private static final List<String> PRIORITIES = List.of("critical", "high", "medium", "low");
    private static final List<String> PENDING = List.of("pending", "in_progress");
    private static final List<Field> SESSION_FIELDS = List.of(
            Field.of("channel_id", Field.Kind.UUID_OR_NULL),
            Field.word("status", Lifecycle.SESSION.words()),
            Field.of("metadata", Field.Kind.OBJECT),
            Field.of("context", Field.Kind.OBJECT));
    private static final List<Field> GOAL_FIELDS = List.of(
            Field.of("parent_goal_id", Field.Kind.UUID_OR_NULL),
            Field.of("title", Field.Kind.TEXT),
            Field.of("description", Field.Kind.TEXT_OR_NULL),
            Field.word("status", Lifecycle.GOAL.words()),
            Field.word("priority", PRIORITIES),
            Field.of("context", Field.Kind.OBJECT),
            Field.of("result", Field.Kind.ANY));

    private UserSessionMethods() {}

    /** Returns the methods. In strict mode a status cannot move backward. */
    public static Map<String, Method> all(boolean isStrict) {
        return Map.of(
                "create_session", new Method(true, List.of("user_id", "channel_id"), UserSessionMethods::createSession),
                "get_session", Records.get(DocumentAgent.SESSIONS),
                "get_active_session", new Method(false, List.of("user_id"), UserSessionMethods::activeSession),
                "list_sessions",
                        new Method(
                                false,
                                List.of("user_id", "status", "limit", "offset"),
                                UserSessionMethods::listSessions),
                "update_session",
                        Records.update(DocumentAgent.SESSIONS, "session", SESSION_FIELDS, (before, after, now) -> {
                            Lifecycle.SESSION.check(before, after, isStrict);
                            after.with("last_activity_at", now);
                        }),
                "create_goal",
                        new Method(
                                true,
                                List.of("user_id", "session_id", "title", "description"),
                                UserSessionMethods::createGoal),
                "get_goal", Records.get(DocumentAgent.GOALS),
                "update_goal",
                        Records.update(DocumentAgent.GOALS, "goal", GOAL_FIELDS, Lifecycle.GOAL.settle(isStrict)),
                "session.audit", new Method(false, List.of("id"), UserSessionMethods::audit),
                "list_pending_goals", new Method(false, List.of("session_id"), UserSessionMethods::pendingGoals));
    }

    private static JsonNode createSession(MethodCall call, Params params) {
        String userId = params.uuid("user_id");
        String channelId = params.optionalUuid("channel_id");
        return call.commitDoc(view -> {
            call.require(view, DocumentAgent.USERS, userId);
            if (channelId != null) {
                DocumentBuilder channel = call.require(view, DocumentAgent.CHANNELS, channelId);
                Records.requireOwner(channel, "user_id", userId, "Channel");
            }
            String id = call.newId();
            long now = call.nowMillis(view);
            DocumentBuilder session = Records.begin(id, now)
                    .with("user_id", userId)
                    .with("channel_id", channelId)
                    .with("status", "active")
                    .with("metadata", JsonObject.EMPTY)
                    .with("context", JsonObject.EMPTY)
                    .with("last_activity_at", DocumentBuilder.time(now));
            return MethodCall.propose(
                    List.of(
                            new KeyOperation.Put(call.key(DocumentAgent.SESSIONS, id), session.toJson()),
                            IdLists.append(call.key(DocumentAgent.SESSIONS_OF_USER, userId), id),
                            IdLists.append(call.key(DocumentAgent.ALL_SESSIONS, EVERY), id)),
                    List.of(new CommitCondition.Exists(call.key(DocumentAgent.USERS, userId))));
        });
    }

    /** Returns the user's active session with the most recent activity. */
    private static JsonNode activeSession(MethodCall call, Params params) {
        String userId = params.uuid("user_id");
        return call.read(view -> {
            call.require(view, DocumentAgent.USERS, userId);
            Key list = call.key(DocumentAgent.SESSIONS_OF_USER, userId);
            return sessions(call, view, list, "active")
                    .max(Comparator.comparingLong(
                            session -> Field.millis("last_activity_at", session.text("last_activity_at"))))
                    .<JsonNode>map(DocumentBuilder::toNode)
                    .orElse(DocumentBuilder.NULL);
        });
    }

    /** Lists sessions, newest first. The status filter is applied before paging. */
    private static JsonNode listSessions(MethodCall call, Params params) {
        String userId = params.optionalUuid("user_id");
        String status = params.has("status") ? params.word("status", Lifecycle.SESSION.words(), null) : null;
        long limit = params.whole("limit", SESSIONS_LISTED_MAX, SESSIONS_LISTED_MAX);
        long offset = params.whole("offset", 0, IdLists.ITEMS_READ_MAX);
        return call.read(view -> {
            if (userId != null) {
                call.require(view, DocumentAgent.USERS, userId);
            }
            Key list = userId == null
                    ? call.key(DocumentAgent.ALL_SESSIONS, EVERY)
                    : call.key(DocumentAgent.SESSIONS_OF_USER, userId);
            return DocumentBuilder.list(
                    sessions(call, view, list, status).skip(offset).limit(limit));
        });
    }

    /**
     * Streams the sessions of a list, newest first.
     *
     * @param status the status to match, or null for any
     */
    private static Stream<DocumentBuilder> sessions(
            MethodCall call, StateView view, Key list, @Nullable String status) {
        return call.documents(view, DocumentAgent.SESSIONS, IdLists.newestFirst(view, list))
                .filter(session -> status == null || status.equals(session.text("status")));
    }

    private static JsonNode createGoal(MethodCall call, Params params) {
        String userId = params.uuid("user_id");
        String sessionId = params.uuid("session_id");
        String title = params.text("title");
        String description = params.optionalText("description");
        return call.commitDoc(view -> {
            call.require(view, DocumentAgent.USERS, userId);
            DocumentBuilder session = call.require(view, DocumentAgent.SESSIONS, sessionId);
            Records.requireOwner(session, "user_id", userId, "Session");
            String id = call.newId();
            long now = call.nowMillis(view);
            DocumentBuilder goal = Records.begin(id, now)
                    .with("user_id", userId)
                    .with("session_id", sessionId)
                    .with("parent_goal_id", DocumentBuilder.NULL)
                    .with("title", title)
                    .with("description", description)
                    .with("status", "pending")
                    .with("priority", "medium")
                    .with("context", JsonObject.EMPTY)
                    .with("result", DocumentBuilder.NULL)
                    .with("started_at", DocumentBuilder.NULL)
                    .with("completed_at", DocumentBuilder.NULL);
            return MethodCall.propose(
                    List.of(
                            new KeyOperation.Put(call.key(DocumentAgent.GOALS, id), goal.toJson()),
                            IdLists.append(call.key(DocumentAgent.GOALS_OF_SESSION, sessionId), id),
                            Records.touch(call, sessionId, now)),
                    List.of(new CommitCondition.Exists(call.key(DocumentAgent.SESSIONS, sessionId))));
        });
    }

    /** Returns all goals of a session, oldest first. */
    private static Stream<DocumentBuilder> goals(MethodCall call, StateView view, String sessionId) {
        var ids = IdLists.oldestFirst(view, call.key(DocumentAgent.GOALS_OF_SESSION, sessionId));
        return call.documents(view, DocumentAgent.GOALS, ids);
    }

    /** Returns a consistent snapshot of a session with its user, its goals and their executions. */
    private static JsonNode audit(MethodCall call, Params params) {
        String id = params.uuid("id");
        return call.read(view -> {
            DocumentBuilder session = call.require(view, DocumentAgent.SESSIONS, id);
            DocumentBuilder user = call.require(view, DocumentAgent.USERS, session.text("user_id"));
            Stream<DocumentBuilder> goals = goals(call, view, id)
                    .map(goal -> DocumentBuilder.empty()
                            .with("goal", goal)
                            .with("executions", ExecutionMethods.executions(call, view, goal.text("id"))));
            return DocumentBuilder.empty()
                    .with("user", user)
                    .with("session", session)
                    .with("goals", DocumentBuilder.list(goals))
                    .toNode();
        });
    }

    private static JsonNode pendingGoals(MethodCall call, Params params) {
        String sessionId = params.uuid("session_id");
        return call.read(view -> {
            call.require(view, DocumentAgent.SESSIONS, sessionId);
            // The sort is stable: within a priority the oldest come first.
            return DocumentBuilder.list(goals(call, view, sessionId)
                    .filter(goal -> PENDING.contains(goal.text("status")))
                    .sorted(Comparator.comparingInt(goal -> PRIORITIES.indexOf(goal.text("priority")))));
        });
    }
}
