package io.statehouse.node.agent.scope;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.proto.agent.AgentMethod.None;
import io.statehouse.proto.agent.DocumentContract;
import io.statehouse.proto.agent.DocumentContract.CheckpointInfo;
import io.statehouse.proto.agent.DocumentContract.CheckpointRef;
import io.statehouse.proto.agent.DocumentContract.GuildRef;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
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
    /** Maximum documents per guild, so that a restore fits in one transaction. */
    private static final int DOCUMENTS_MAX = 900;

    private static final long DOCUMENTS_BYTES_MAX = 4L << 20;

    private GuildMethods() {}

    public static Map<String, Method> all() {
        return Map.ofEntries(
                Method.of(DocumentContract.PAUSE, (call, request) -> pause(call, request, true)),
                Method.of(DocumentContract.RESUME, (call, request) -> pause(call, request, false)),
                Method.of(DocumentContract.NAMES, GuildMethods::names),
                Method.of(DocumentContract.CHECKPOINT, GuildMethods::checkpoint),
                Method.of(DocumentContract.RESTORE, GuildMethods::restore));
    }

    private static None pause(MethodCall call, GuildRef request, boolean isPaused) {
        Key key = Scope.paused(Scope.home(call, request.guildId()));
        DocumentBuilder mark = DocumentBuilder.empty().with("paused", true);
        call.commitBlind(
                List.of(isPaused ? new KeyOperation.Put(key, mark.toJson()) : new KeyOperation.Delete(key)), List.of());
        return None.NULL;
    }

    /** Lists a guild's documents: {@code guild}, and {@code agent/ID} for each agent. */
    private static List<String> names(MethodCall call, GuildRef request) {
        Agent home = Scope.home(call, request.guildId());
        return call.read(view -> documents(view, home).stream()
                .map(document -> document.name().substring(LayerKeys.DOCUMENTS.length()))
                .toList());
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

    /** Stores the commit that was read, on the condition that the guild has not changed since. */
    private static CheckpointInfo checkpoint(MethodCall call, CheckpointRef request) {
        Agent home = Scope.home(call, request.guildId());
        Key key = home.key(ReservedKeys.CHECKPOINT_PREFIX + request.name());
        return call.commit(
                view -> {
                    DocumentBuilder kept =
                            DocumentBuilder.empty().with("commit_ts", view.at().value());
                    return MethodCall.propose(
                            List.of(new KeyOperation.Put(key, kept.toJson())),
                            List.of(new CommitCondition.AgentUnchangedSince(home, view.at())));
                },
                done -> new CheckpointInfo(request.name(), done.wallMillis()));
    }

    /** Writes the documents of a checkpoint as new versions, so the history since then is kept. */
    private static None restore(MethodCall call, CheckpointRef request) {
        Agent home = Scope.home(call, request.guildId());
        String name = request.name();
        CommitTs moment = call.query(ReadPoint.NOW, view -> moment(view, home, name));
        List<NamedEntry> then = call.query(
                new ReadPoint(ReadPoint.NOW.freshness(), new ReadPoint.Moment.AtCommit(moment)),
                view -> documents(view, home));
        DocumentBuilder marker = DocumentBuilder.empty().with("restored", name).with("commit_ts", moment.value());
        return call.commit(view -> {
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
        DocumentBuilder checkpoint = Keys.document(view, home.key(ReservedKeys.CHECKPOINT_PREFIX + name));
        if (checkpoint == null) {
            throw MethodCall.notFound("checkpoint", name);
        }
        return new CommitTs(checkpoint.number("commit_ts"));
    }
}
