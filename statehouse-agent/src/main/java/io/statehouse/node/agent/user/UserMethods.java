package io.statehouse.node.agent.user;

import io.statehouse.node.agent.method.DocumentAgent;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Field;
import io.statehouse.node.agent.method.IdLists;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.agent.method.Records;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import java.util.List;
import java.util.Map;

/** Users and the channels by which they are reached. */
public final class UserMethods {
    private static final List<String> CHANNEL_TYPES = List.of(
            "chat", "email", "calendar", "voice", "webhook", "custom", "discord", "slack", "telegram", "web", "api");
    private static final List<Field> CHANNEL_FIELDS = List.of(
            Field.word("channel_type", CHANNEL_TYPES),
            Field.of("channel_name", Field.Kind.TEXT),
            Field.of("channel_identifier", Field.Kind.TEXT),
            Field.word("status", List.of("active", "paused", "inactive")),
            Field.of("metadata", Field.Kind.OBJECT),
            Field.of("config", Field.Kind.OBJECT),
            Field.of("last_message_at", Field.Kind.TIME_OR_NULL));

    private UserMethods() {}

    /** Returns the methods. In strict mode a duplicate username is an error. */
    public static Map<String, Method> all(boolean isStrict) {
        return Map.of(
                "create_user",
                new Method(
                        true,
                        List.of("username", "display_name", "email"),
                        (call, params) -> createUser(call, params, isStrict)),
                "get_user",
                Records.get(DocumentAgent.USERS),
                "create_channel",
                new Method(
                        true,
                        List.of("user_id", "channel_type", "channel_name", "channel_identifier"),
                        UserMethods::createChannel),
                "get_channel",
                Records.get(DocumentAgent.CHANNELS),
                "update_channel",
                Records.update(DocumentAgent.CHANNELS, "channel", CHANNEL_FIELDS, Records.ONLY_TIME),
                "list_channels",
                new Method(false, List.of("user_id"), UserMethods::listChannels));
    }

    private static JsonNode createUser(MethodCall call, Params params, boolean isStrict) {
        String username = params.name("username");
        String displayName = params.optionalText("display_name");
        String email = params.optionalText("email");
        return call.commitDoc(view -> {
            Key name = call.key(DocumentAgent.USERNAMES, username);
            DocumentBuilder taken = call.find(view, name);
            if (taken != null && isStrict) {
                throw MethodCall.ruleBroken("UNIQUE constraint failed: users.username");
            }
            if (taken != null) {
                return MethodCall.answer(call.require(view, DocumentAgent.USERS, taken.text("id"))
                        .toNode());
            }
            String id = call.newId();
            DocumentBuilder user = Records.begin(id, call.nowMillis(view))
                    .with("username", username)
                    .with("display_name", displayName)
                    .with("email", email)
                    .with("metadata", JsonObject.EMPTY)
                    .with("active", true);
            return MethodCall.propose(
                    List.of(
                            new KeyOperation.Put(call.key(DocumentAgent.USERS, id), user.toJson()),
                            new KeyOperation.Put(
                                    name, DocumentBuilder.empty().with("id", id).toJson())),
                    List.of(new CommitCondition.Absent(name)));
        });
    }

    private static JsonNode createChannel(MethodCall call, Params params) {
        String userId = params.uuid("user_id");
        String type = params.word("channel_type", CHANNEL_TYPES, null);
        String name = params.text("channel_name");
        String identifier = params.text("channel_identifier");
        return call.commitDoc(view -> {
            call.require(view, DocumentAgent.USERS, userId);
            String id = call.newId();
            DocumentBuilder channel = Records.begin(id, call.nowMillis(view))
                    .with("user_id", userId)
                    .with("channel_type", type)
                    .with("channel_name", name)
                    .with("channel_identifier", identifier)
                    .with("status", "active")
                    .with("metadata", JsonObject.EMPTY)
                    .with("config", JsonObject.EMPTY)
                    .with("last_message_at", DocumentBuilder.NULL);
            return MethodCall.propose(
                    List.of(
                            new KeyOperation.Put(call.key(DocumentAgent.CHANNELS, id), channel.toJson()),
                            IdLists.append(call.key(DocumentAgent.CHANNELS_OF_USER, userId), id)),
                    List.of(new CommitCondition.Exists(call.key(DocumentAgent.USERS, userId))));
        });
    }

    private static JsonNode listChannels(MethodCall call, Params params) {
        String userId = params.uuid("user_id");
        return call.read(view -> {
            call.require(view, DocumentAgent.USERS, userId);
            var ids = IdLists.newestFirst(view, call.key(DocumentAgent.CHANNELS_OF_USER, userId));
            return DocumentBuilder.list(call.documents(view, DocumentAgent.CHANNELS, ids));
        });
    }
}
