package io.statehouse.node.agent.scope;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.node.service.ReadPoint;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The methods for a guild as a whole: pause it, name a checkpoint, restore one. */
public final class GuildMethods {
    /** The most documents of a guild that is restored, in one transaction. */
    private static final int DOCUMENTS_MAX = 900;

    private static final long DOCUMENTS_BYTES_MAX = 4L << 20;

    private GuildMethods() {}

    public static Map<String, Method> all() {
        return Map.of(
                "guild.pause", new Method(true, List.of("guild_id"), (ask, params) -> pause(ask, params, true)),
                "guild.resume", new Method(true, List.of("guild_id"), (ask, params) -> pause(ask, params, false)),
                "guild.documents", new Method(false, List.of("guild_id"), GuildMethods::documents),
                "guild.checkpoint", new Method(true, List.of("guild_id", "name"), GuildMethods::checkpoint),
                "guild.restore", new Method(true, List.of("guild_id", "name"), GuildMethods::restore));
    }

    private static Agent home(MethodCall ask, Params params) {
        return Scope.home(ask, params.name("guild_id"));
    }

    private static JsonNode pause(MethodCall ask, Params params, boolean isPaused) {
        Key key = Scope.paused(home(ask, params));
        DocumentBuilder mark = DocumentBuilder.empty().with("paused", true);
        ask.commitBlind(
                List.of(isPaused ? new KeyOperation.Put(key, mark.toJson()) : new KeyOperation.Delete(key)), List.of());
        return DocumentBuilder.NULL;
    }

    /** The names of the guild's documents: {@code guild}, and {@code agent/ID} of each agent. */
    private static JsonNode documents(MethodCall ask, Params params) {
        Agent home = home(ask, params);
        return ask.read(view -> DocumentBuilder.strings(documents(view, home).stream()
                .map(document -> document.name().substring(LayerKeys.DOCUMENTS.length()))
                .toList()));
    }

    private static List<NamedEntry> documents(StateView view, Agent home) {
        var page = view.scan(home, new PageRequest(LayerKeys.DOCUMENTS, null, DOCUMENTS_MAX, DOCUMENTS_BYTES_MAX));
        if (page.next() != null) {
            throw page.items().size() == DOCUMENTS_MAX
                    ? Refusals.limitExceeded("guildDocumentsMax", DOCUMENTS_MAX, DOCUMENTS_MAX + 1L)
                    : Refusals.limitExceeded("guildBytesMax", DOCUMENTS_BYTES_MAX, DOCUMENTS_BYTES_MAX + 1);
        }
        return page.items();
    }

    /** Names the moment before this commit, at which all documents are as they are at it. */
    private static JsonNode checkpoint(MethodCall ask, Params params) {
        Agent home = home(ask, params);
        Key key = home.key(LayerKeys.CHECKPOINTS + params.name("name"));
        return ask.commit(
                view -> {
                    DocumentBuilder kept =
                            DocumentBuilder.empty().with("commit_ts", view.at().value());
                    return MethodCall.propose(
                            List.of(new KeyOperation.Put(key, kept.toJson())),
                            List.of(new CommitCondition.AgentUnchangedSince(home, view.at())));
                },
                done -> DocumentBuilder.empty()
                        .with("name", params.name("name"))
                        .with("timestamp", done.wallMillis())
                        .toNode());
    }

    /** Puts all documents back as they were: a change like any other, so that what was in between is history too. */
    private static JsonNode restore(MethodCall ask, Params params) {
        Agent home = home(ask, params);
        String name = params.name("name");
        CommitTs moment = ask.look(ReadPoint.NOW, view -> moment(view, home, name));
        List<NamedEntry> then = ask.look(
                new ReadPoint(ReadPoint.NOW.freshness(), new ReadPoint.Moment.AtCommit(moment)),
                view -> documents(view, home));
        DocumentBuilder marker = DocumentBuilder.empty().with("restored", name).with("commit_ts", moment.value());
        return ask.commitVoid(view -> {
            List<KeyOperation> operations = new ArrayList<>();
            operations.add(new KeyOperation.Put(home.key("restored"), marker.toJson()));
            Set<String> kept = new HashSet<>();
            for (NamedEntry document : then) {
                kept.add(document.name());
                Key key = home.key(document.name());
                long version = ScopeMethods.Document.of(view.find(key)).version();
                operations.add(ScopeMethods.Document.put(
                        key, ScopeMethods.Document.of(document.entry()).state(), version + 1));
            }
            for (NamedEntry document : documents(view, home)) {
                if (!kept.contains(document.name())) {
                    operations.add(new KeyOperation.Delete(home.key(document.name())));
                }
            }
            return MethodCall.propose(operations, List.of(new CommitCondition.AgentUnchangedSince(home, view.at())));
        });
    }

    private static CommitTs moment(StateView view, Agent home, String name) {
        DocumentBuilder checkpoint = Keys.document(view, home.key(LayerKeys.CHECKPOINTS + name));
        if (checkpoint == null) {
            throw MethodCall.notFound("checkpoint", name);
        }
        return new CommitTs(checkpoint.number("commit_ts"));
    }
}
