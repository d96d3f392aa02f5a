package io.statehouse.client;

import com.google.protobuf.ByteString;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.AgentResponse;
import io.statehouse.proto.v1.AgentServiceGrpc;
import io.statehouse.proto.v1.PutPartRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The agent layer: sessions, events, tools and leases, each call one transaction or one linearizable read. Got from {@link
 * StatehouseClient#agentLayer()}, shares its connections and ends with it.
 *
 * <p>The methods and their parameters are listed in docs/agent-methods.md; they are those of JSON-RPC. Blocking calls throw {@link
 * StatehouseException}; futures end with it.
 */
public final class AgentClient {
    /** Why methods refuse by what they read. For other reasons a node may refuse before it sees how far an earlier try got. */
    private static final Set<RefusalCode> BY_STATE =
            Set.of(RefusalCode.KEY_NOT_FOUND, RefusalCode.QUOTA_EXCEEDED, RefusalCode.RULE_BROKEN);

    private final CallSender caller;
    private final UuidV7 ids;

    AgentClient(CallSender caller, UuidV7 ids) {
        this.caller = caller;
        this.ids = ids;
    }

    /** Asks a method that changes nothing. */
    public Json query(String method, Map<String, ?> params) {
        return caller.await(queryAsync(method, params));
    }

    /** As {@link #query}, without waiting. */
    public CompletableFuture<Json> queryAsync(String method, Map<String, ?> params) {
        var answer = caller.read(AgentServiceGrpc.getQueryMethod(), request(method, params, ""), Read.linearizable());
        return SessionPayloads.mayRefer(method) ? withPayloads(answer) : CallSender.map(answer, AgentClient::result);
    }

    /** Calls a method, once however often it has to be sent. */
    public Json execute(String method, Map<String, ?> params) {
        String id = ids.next();
        long startNanos = System.nanoTime();
        try {
            return execute(id, method, params);
        } catch (StatehouseException.OutcomeUnknown unknown) {
            if (!(unknown.getCause() instanceof StatehouseException.Refused refusal)
                    || !BY_STATE.contains(refusal.code())) {
                throw unknown;
            }
            boolean isRefusedForGood = false;
            try {
                isRefusedForGood = endId(id, startNanos);
                return inTime(startNanos).agentLayer().execute(id, method, params);
            } catch (StatehouseException failure) {
                if (failure instanceof StatehouseException.Refused last
                        && (isRefusedForGood || last.code() == RefusalCode.TRANSACTION_ABORTED)) {
                    // It shows where the caller waited.
                    refusal.addSuppressed(failure);
                    throw refusal;
                }
                throw unknown;
            }
        }
    }

    /**
     * Ends the id of a call that was refused after a try without an answer; only this call knows it. No earlier try can be
     * applied after that, and a repetition hears what one has done, or that the id was aborted.
     *
     * @return whether a refusal is kept under the id, as for a quota
     */
    private boolean endId(String id, long startNanos) {
        StatehouseException.Refused kept = inTime(startNanos).resolve(id).refusal();
        // After a conflict a node decides anew, under the next id of this row.
        for (int conflicts = 1; kept != null && kept.code() == RefusalCode.CONFLICT; conflicts++) {
            kept = inTime(startNanos).resolve(id + "#" + conflicts).refusal();
        }
        return kept != null;
    }

    /** A client for what is left of the time of a call that began then. */
    private StatehouseClient inTime(long startNanos) {
        Duration left = caller.options().callTimeout().minusNanos(System.nanoTime() - startNanos);
        Duration most = left.isNegative() || left.isZero() ? Duration.ofNanos(1) : left;
        return new StatehouseClient(caller.with(caller.options().callTimeout(most)), ids, true);
    }

    /**
     * Calls a method under an id of the caller's: a repetition under it, also after a crash of the caller, changes nothing twice
     * and is answered alike, for as long as the server keeps ids (24 hours by default).
     */
    public Json execute(String transactionId, String method, Map<String, ?> params) {
        return caller.await(executeAsync(transactionId, method, params), transactionId);
    }

    /** Executes a method that waits for so long, at most about the client's time per call, while what it asks for is taken. */
    Json executeWaiting(String method, Map<String, ?> params, Duration wait) {
        String transactionId = ids.next();
        var answer = caller.writeWaiting(
                AgentServiceGrpc.getExecuteMethod(), request(method, params, transactionId), transactionId, wait);
        return caller.await(CallSender.map(answer, AgentClient::result), transactionId);
    }

    /** As {@link #execute(String, String, Map)}, without waiting. */
    public CompletableFuture<Json> executeAsync(String transactionId, String method, Map<String, ?> params) {
        Set<PutPartRequest> parts = new LinkedHashSet<>();
        var request = SessionPayloads.referring(request(method, params, transactionId), parts);
        var execute = AgentServiceGrpc.getExecuteMethod();
        if (parts.isEmpty()) {
            return CallSender.map(caller.write(execute, request, transactionId), AgentClient::result);
        }
        var answer = caller.writeMending(
                execute, request, transactionId, new LargeValues(caller).uploading(parts, transactionId));
        return CallSender.map(answer, response -> SessionPayloads.withPayload(result(response), params));
    }

    private CompletableFuture<Json> withPayloads(CompletableFuture<AgentResponse> answer) {
        return CallSender.compose(answer, response -> SessionPayloads.resolved(result(response), caller));
    }

    private static Json result(AgentResponse response) {
        return Json.ofTrusted(response.getResult().toStringUtf8());
    }

    private AgentRequest request(String method, Map<String, ?> params, String transactionId) {
        return AgentRequest.newBuilder()
                .setNamespace(caller.options().namespace())
                .setMethod(method)
                .setParams(ByteString.copyFromUtf8(Json.of(withoutNulls(params)).text()))
                .setTxnId(transactionId)
                .build();
    }

    /** What is null was not given: a node would take it for the wish to empty a field. */
    private static Map<String, ?> withoutNulls(Map<String, ?> params) {
        for (Object value : params.values()) {
            if (value == null) {
                var given = new LinkedHashMap<String, @Nullable Object>(params);
                given.values().removeIf(Objects::isNull);
                return given;
            }
        }
        return params;
    }

    /**
     * What a session of typed events has come to by a reducer. Reads all events, page by page; {@link #fold(String, Reducer,
     * Folded)} reads only what is new.
     *
     * @throws StatehouseException.Refused KEY_NOT_FOUND when there is no such session
     */
    public <S> Folded<S> fold(String sessionId, Reducer<S> reducer) {
        return fold(sessionId, reducer, new Folded<>(reducer.initial(), 0));
    }

    /**
     * Goes on from what the session had come to by the same reducer, whenever and wherever that was.
     *
     * @return that of the newest event; of the earlier one when nothing was appended since
     * @throws IllegalArgumentException when the session has fewer events than are in the earlier result
     * @throws StatehouseException.Refused KEY_NOT_FOUND when there is no such session
     */
    public <S> Folded<S> fold(String sessionId, Reducer<S> reducer, Folded<S> earlier) {
        return new SessionFold(this, sessionId).fold(reducer, earlier);
    }

    /**
     * Deletes an event session with all its events, so that retention can free them. Large sessions take several commits; if the call
     * fails, repeat it.
     *
     * @throws StatehouseException.Refused KEY_NOT_FOUND when there never was such a session
     */
    public void purgeSession(String sessionId) {
        Json answer;
        do {
            answer = execute("events.delete_session", Map.of("id", sessionId, "purge", true));
        } while (!Boolean.TRUE.equals(answer.toMap().get("purged")));
    }

    /**
     * Purges the event sessions that have had no event for some time, oldest first. If the call fails, repeat it.
     *
     * @param isDryRun only reports the sessions
     * @param pruned receives the id of each session
     */
    public void pruneSessions(Duration olderThan, boolean isDryRun, Consumer<String> pruned) {
        Object next = 1L;
        while (next != null) {
            Map<String, ?> page = execute(
                            "events.prune_sessions",
                            Map.of("older_than_ms", olderThan.toMillis(), "from", next, "dry_run", isDryRun))
                    .toMap();
            if (page.get("ids") instanceof List<?> ids) {
                ids.forEach(id -> pruned.accept(String.valueOf(id)));
            }
            next = page.get("next");
        }
    }

    /** Tools whose effects happen once, claimed in a holder's name. */
    public Tools tools(String holder) {
        return new Tools(caller, ids, holder);
    }

    /** Leases with fencing tokens, taken in a holder's name. */
    public Leases leases(String holder) {
        return new Leases(this, holder);
    }

    /** Approvals of actions, requested in the name of an agent. */
    public Approvals approvals(String requester) {
        return new Approvals(this, requester);
    }

    /** Budgets of the namespace. */
    public Budgets budgets() {
        return new Budgets(this);
    }

    /**
     * Serves a program that speaks the Model Context Protocol, such as a desktop agent.
     *
     * @param out hears the messages to the program, one at a time, on threads of the client
     */
    public McpBridge mcp(Consumer<String> out) {
        return new McpBridge(caller, ids, out);
    }
}
