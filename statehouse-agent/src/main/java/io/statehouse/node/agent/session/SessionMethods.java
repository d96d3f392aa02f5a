package io.statehouse.node.agent.session;

import io.statehouse.node.agent.lease.LeaseMethods;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.reserved.LeaseKeys;
import io.statehouse.proto.agent.LeaseContract.AcquireLease;
import io.statehouse.proto.agent.LeaseContract.Fence;
import io.statehouse.proto.agent.LeaseContract.LeaseGrant;
import io.statehouse.proto.agent.SessionContract;
import io.statehouse.proto.agent.SessionContract.CreateSession;
import io.statehouse.proto.agent.SessionContract.GetSession;
import io.statehouse.proto.agent.SessionContract.OpenWriter;
import io.statehouse.proto.agent.SessionContract.SessionInfo;
import io.statehouse.proto.agent.SessionContract.WriterPolicy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Creates and describes event sessions, and opens their writers. */
public final class SessionMethods {
    private SessionMethods() {}

    public static Map<String, Method> all() {
        return Map.ofEntries(
                Method.of(SessionContract.CREATE, SessionMethods::create),
                Method.nonBlocking(SessionContract.GET, SessionMethods::get),
                Method.of(SessionContract.OPEN_WRITER, SessionMethods::openWriter));
    }

    private static SessionInfo create(MethodCall call, CreateSession request) {
        String given = request.id();
        String id = given == null || given.isEmpty() ? call.newId() : given;
        SessionInfo created = ExpiredSessions.restarting(
                call,
                id,
                () -> call.commit(
                        view -> SessionDocuments.creation(call, view, request, id),
                        done -> SessionDocuments.describe(
                                MethodCall.written(done),
                                SessionDocuments.firstSequence(MethodCall.written(done)) - 1,
                                DocumentBuilder.time(done.wallMillis()),
                                null)));
        SessionIndexer.catchUp(call);
        return created;
    }

    private static CompletableFuture<SessionInfo> get(MethodCall call, GetSession request) {
        EventKeys keys = EventKeys.of(call, request.id());
        return call.begin(
                ReadPoint.NOW,
                view -> SessionDocuments.describe(
                        call,
                        view,
                        keys,
                        SessionDocuments.require(view, keys, request.id()),
                        Defaults.isTrue(request.summary())));
    }

    private static LeaseGrant openWriter(MethodCall call, OpenWriter request) {
        String id = request.id();
        WriterPolicy writers =
                call.read(view -> SessionDocuments.writers(SessionDocuments.require(view, EventKeys.of(call, id), id)));
        if (writers == WriterPolicy.APPEND) {
            throw MethodCall.ruleBroken(
                    "event session " + id + " accepts events from any writer, so it has no writer lease");
        }
        LeaseGrant grant = LeaseMethods.acquire(
                call.step("lease"),
                new AcquireLease(
                        List.of(LeaseKeys.writerOf(call.timeline(), id)),
                        request.writer(),
                        request.ttlMs(),
                        writers == WriterPolicy.REJECT ? null : request.waitMs(),
                        writers == WriterPolicy.FENCED));
        if (!grant.granted()) {
            throw MethodCall.ruleBroken("event session " + id + " already has a writer");
        }
        return grant;
    }

    /** Returns whether the fences include the lease of the session's writer. */
    static boolean isWriter(MethodCall call, String sessionId, List<Fence> fences) {
        return fences.stream()
                .anyMatch(fence -> fence.resource().equals(LeaseKeys.writerOf(call.timeline(), sessionId)));
    }

    static ServiceException notWriter(String sessionId) {
        return MethodCall.ruleBroken("event session " + sessionId
                + " accepts events only from its writer; call open_writer and pass the fence");
    }
}
