package io.statehouse.node.agent.session;

import io.statehouse.node.agent.lease.LeaseConditions;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.EventContract;
import io.statehouse.proto.agent.EventContract.AppendEvent;
import io.statehouse.proto.agent.EventContract.EventContent;
import io.statehouse.proto.agent.EventContract.EventInfo;
import io.statehouse.proto.agent.LeaseContract.Fence;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The methods that write and read a session's events.
 *
 * <p>An append is one commit without a read: apply numbers the event, adds the totals and checks that the session
 * exists. Its cost does not depend on the session's length.
 */
public final class EventMethods {
    private EventMethods() {}

    public static Map<String, Method> all() {
        return Map.ofEntries(
                Method.nonBlocking(EventContract.APPEND, EventMethods::append),
                Method.of(EventContract.IMPORT, EventImports::run),
                Method.nonBlocking(EventContract.READ, EventReads::read),
                Method.nonBlocking(EventContract.TOTALS, EventReads::totals));
    }

    private static CompletableFuture<EventInfo> append(MethodCall call, AppendEvent request) {
        String id = request.sessionId();
        EventKeys keys = EventKeys.of(call, id);
        int level = call.featureLevel();
        NewEvent event = NewEvent.of(
                new EventContent(request.type(), request.payload(), request.metadata(), request.payloadParts()), level);
        LargePayloads.requireSupported(event, level);
        event.requireUnreservedAuthor(call);
        DocumentBuilder stored = event.toDoc();
        JsonBytes item = stored.toJson();
        List<CommitCondition> conditions = conditions(call, keys, request);
        Function<Boolean, CompletableFuture<Decisions.Done>> commit = mayPoint -> {
            List<KeyOperation> operations = new ArrayList<>();
            operations.add(new KeyOperation.Append(keys.events(), item));
            operations.addAll(event.companions(keys, LatestPayloads.value(event, mayPoint)));
            return call.beginBlind(operations, conditions);
        };
        boolean mayPoint = LatestPayloads.mayPoint(level);
        return commit.apply(mayPoint)
                // A retry is recognized by its operations, and the first attempt may have used another feature level.
                .exceptionallyCompose(failure -> call.refusal(failure).kind() == ErrorKind.TXN_ID_REUSED
                        ? commit.apply(!mayPoint)
                        : CompletableFuture.failedFuture(failure))
                .handle((done, failure) -> {
                    if (failure != null) {
                        throw translated(call.refusal(failure), id, keys);
                    }
                    return NewEvent.describe(
                            stored, event.large(), id, done.versions().get(0), DocumentBuilder.time(done.wallMillis()));
                });
    }

    private static List<CommitCondition> conditions(MethodCall call, EventKeys keys, AppendEvent request) {
        List<CommitCondition> conditions = new ArrayList<>();
        conditions.add(new CommitCondition.Exists(keys.session()));
        List<Fence> fences = Defaults.orEmpty(request.fences());
        if (!SessionMethods.isWriter(call, request.sessionId(), fences)) {
            conditions.add(new CommitCondition.Absent(keys.guarded()));
        }
        if (request.expectedSequence() != null) {
            conditions.add(new CommitCondition.VersionEquals(keys.events(), request.expectedSequence()));
        }
        conditions.addAll(LeaseConditions.conditions(call, fences));
        return conditions;
    }

    private static ServiceException translated(ServiceException e, String id, EventKeys keys) {
        String key = e.details().getOrDefault("key", "");
        if (e.kind() != ErrorKind.CONFLICT) {
            return e;
        }
        if (key.equals(keys.session().name())) {
            return SessionDocuments.notFound(id);
        }
        return key.equals(keys.guarded().name()) ? SessionMethods.notWriter(id) : e;
    }
}
