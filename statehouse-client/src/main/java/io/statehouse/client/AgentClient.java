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
 * The agent layer: sessions, events, tools, leases, approvals and budgets. Obtain an instance from
 * {@link StatehouseClient#agentLayer()}. It shares that client's connections and is closed with it.
 *
 * <p>The methods accepted by {@link #query} and {@link #execute(String, Map)} are those of the JSON-RPC API, listed in
 * {@code docs/agent-methods.md}. Most run as one transaction or one linearizable read; some, such as a lease
 * acquisition that waits, take several. On failure, blocking calls throw {@link StatehouseException} and futures
 * complete exceptionally with it.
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

    /**
     * Calls a read-only method, using a linearizable read.
     *
     * @param method the method name
     * @param params the method's parameters, as accepted by {@link Json#of}; null values are omitted
     * @return the method's result
     * @throws StatehouseException.Refused if the server rejects the request
     */
    public Json query(String method, Map<String, ?> params) {
        return caller.await(queryAsync(method, params));
    }

    /**
     * Asynchronous version of {@link #query}.
     *
     * @param method the method name
     * @param params the method's parameters, as accepted by {@link Json#of}; null values are omitted
     * @return a future of the method's result
     */
    public CompletableFuture<Json> queryAsync(String method, Map<String, ?> params) {
        var answer = caller.read(AgentServiceGrpc.getQueryMethod(), request(method, params, ""), Read.linearizable());
        return SessionPayloads.mayRefer(method) ? withPayloads(answer) : CallSender.map(answer, AgentClient::result);
    }

    /**
     * Calls a method that may write, under a new transaction ID. It is applied at most once, even if the client
     * retries.
     *
     * @param method the method name
     * @param params the method's parameters, as accepted by {@link Json#of}; null values are omitted
     * @return the method's result
     * @throws StatehouseException.Refused if the server rejects the request
     * @throws StatehouseException.Unavailable if no node could serve the request before the call timeout; nothing was
     *     applied
     * @throws StatehouseException.OutcomeUnknown if the request was sent and no node reported its outcome
     */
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
     * Calls a method that may write, under the caller's transaction ID. Repeating the call with the same ID, even after
     * the caller crashes, returns the same result and applies nothing twice, for as long as the server retains IDs (24
     * hours by default).
     *
     * @param transactionId the transaction ID
     * @param method the method name
     * @param params the method's parameters, as accepted by {@link Json#of}; null values are omitted
     * @return the method's result
     * @throws StatehouseException.Refused if the server rejects the request
     * @throws StatehouseException.Unavailable if no node could serve the request before the call timeout; nothing was
     *     applied
     * @throws StatehouseException.OutcomeUnknown if the request was sent and no node reported its outcome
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

    /**
     * Asynchronous version of {@link #execute(String, String, Map)}.
     *
     * @param transactionId the transaction ID
     * @param method the method name
     * @param params the method's parameters, as accepted by {@link Json#of}; null values are omitted
     * @return a future of the method's result
     */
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
     * Computes the state of an event session by applying a reducer to all its events, which are fetched page by page.
     * To read only new events, use {@link #fold(String, Reducer, Folded)}.
     *
     * @param <S> the type of the state
     * @param sessionId the session ID
     * @param reducer the reducer, which runs in this process
     * @return the state after the latest event
     * @throws StatehouseException.Refused with {@code KEY_NOT_FOUND} if the session does not exist
     */
    public <S> Folded<S> fold(String sessionId, Reducer<S> reducer) {
        return fold(sessionId, reducer, new Folded<>(reducer.initial(), 0));
    }

    /**
     * Updates an earlier result with the events appended since it was computed.
     *
     * @param <S> the type of the state
     * @param sessionId the session ID
     * @param reducer the reducer, which runs in this process
     * @param earlier a result of the same reducer for this session, from any time or process
     * @return the state after the latest event, which equals {@code earlier} if nothing was appended
     * @throws IllegalArgumentException if the session has fewer events than {@code earlier} covers
     * @throws StatehouseException.Refused with {@code KEY_NOT_FOUND} if the session does not exist
     */
    public <S> Folded<S> fold(String sessionId, Reducer<S> reducer, Folded<S> earlier) {
        return new SessionFold(this, sessionId).fold(reducer, earlier);
    }

    /**
     * Deletes an event session and all its events, so that retention can free them. This is not atomic: a large session
     * takes several commits. If the call fails, repeat it.
     *
     * @param sessionId the session ID
     * @throws StatehouseException.Refused with {@code KEY_NOT_FOUND} if the session never existed
     */
    public void purgeSession(String sessionId) {
        Json answer;
        do {
            answer = execute("events.delete_session", Map.of("id", sessionId, "purge", true));
        } while (!Boolean.TRUE.equals(answer.toMap().get("purged")));
    }

    /**
     * Purges inactive event sessions, oldest first. This is not atomic; if the call fails, repeat it.
     *
     * @param olderThan the minimum time since a session's last event
     * @param isDryRun whether to report the sessions without purging them
     * @param pruned receives the ID of each session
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

    /**
     * {@return a client that runs the side effects of tools at most once}
     *
     * @param holder the name under which this worker claims tool calls
     */
    public Tools tools(String holder) {
        return new Tools(caller, ids, holder);
    }

    /**
     * {@return a client for leases with fencing tokens}
     *
     * @param holder the name under which leases are acquired
     */
    public Leases leases(String holder) {
        return new Leases(this, holder);
    }

    /**
     * {@return a client for requesting, deciding and using approvals}
     *
     * @param requester the name of the agent that requests approvals
     */
    public Approvals approvals(String requester) {
        return new Approvals(this, requester);
    }

    /** {@return a client for the namespace's budgets} */
    public Budgets budgets() {
        return new Budgets(this);
    }

    /**
     * Opens a bridge that serves a Model Context Protocol client, such as a desktop agent.
     *
     * @param out receives the messages for the MCP client, one at a time, on this client's threads
     * @return the bridge, which the caller must close
     */
    public McpBridge mcp(Consumer<String> out) {
        return new McpBridge(caller, ids, out);
    }
}
