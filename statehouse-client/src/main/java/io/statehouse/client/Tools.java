package io.statehouse.client;

import io.statehouse.proto.agent.AgentJson;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.ToolContract;
import io.statehouse.proto.agent.ToolContract.ClaimTool;
import io.statehouse.proto.agent.ToolContract.FinishTool;
import io.statehouse.proto.agent.ToolContract.GetTool;
import io.statehouse.proto.agent.ToolContract.KnownOutcome;
import io.statehouse.proto.agent.ToolContract.ListTools;
import io.statehouse.proto.agent.ToolContract.ReconcileTool;
import io.statehouse.proto.agent.ToolContract.RenewClaim;
import io.statehouse.proto.agent.ToolContract.ToolClaim;
import io.statehouse.proto.agent.ToolContract.ToolFilter;
import io.statehouse.proto.agent.ToolContract.ToolInfo;
import io.statehouse.proto.agent.ToolContract.ToolOutcome;
import io.statehouse.proto.agent.Word;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the side effect of a tool at most once per key. One caller runs it, and all others get its recorded outcome.
 * Obtain an instance from {@link AgentClient#tools}.
 *
 * <p>If the worker dies before it records the outcome, or the tool throws {@link EffectUnknownException}, it is unknown
 * whether the side effect happened. Later calls with that key fail with {@link ToolException.Reason#AMBIGUOUS} until
 * the ambiguous call is {@link #reconcile(String, Json) reconciled}.
 *
 * {@snippet :
 * Json receipt = db.agentLayer().tools("worker-1").once("send_email", Json.parse("{\"to\": \"ada\"}"), () -> Json.of("sent"));
 * }
 */
public final class Tools {
    private static final int HEARTBEATS_PER_CLAIM = 3;

    private final CallSender caller;
    private final UuidV7 ids;
    private final AgentClient agents;
    private final ToolResults results;
    private final String holder;

    Tools(CallSender caller, UuidV7 ids, String holder) {
        this.caller = caller;
        this.ids = ids;
        this.agents = new AgentClient(caller, ids);
        this.results = new ToolResults(caller, ids);
        this.holder = holder;
    }

    /**
     * Runs a side effect at most once for a tool and an input, or returns the recorded result. If another worker is
     * running it, waits up to the call timeout for its result.
     *
     * @param tool the tool's name
     * @param input the tool's input
     * @param effect performs the side effect on the calling thread and returns its result
     * @return the new or recorded result
     * @throws ToolException if the tool failed, its outcome is ambiguous, or another worker is still running it
     */
    public Json once(String tool, Json input, Callable<Json> effect) {
        return once("", tool, input, effect);
    }

    /**
     * Runs a side effect at most once per idempotency key, or returns the recorded result.
     *
     * @param key the idempotency key; if empty, it is derived from the tool and the input
     * @param tool the tool's name
     * @param input the tool's input
     * @param effect performs the side effect on the calling thread and returns its result
     * @return the new or recorded result
     * @throws ToolException if the tool failed, its outcome is ambiguous, or another worker is still running it
     * @throws StatehouseException.Refused with {@code RULE_BROKEN} if the key was used with another tool or input
     */
    public Json once(String key, String tool, Json input, Callable<Json> effect) {
        return once(key, tool, input, effect, ToolOptions.DEFAULT);
    }

    /**
     * Runs a side effect like {@link #once(String, String, Json, Callable)}, with options. Each call makes at most one
     * attempt: a tool that failed and has attempts left is retried by the next call after the backoff.
     *
     * @param key the idempotency key; if empty, it is derived from the tool and the input
     * @param tool the tool's name
     * @param input the tool's input
     * @param effect performs the side effect on the calling thread and returns its result
     * @param chosen the claim, retry and approval options
     * @return the new or recorded result
     * @throws ToolException if the tool failed, its outcome is ambiguous, or another worker is still running it
     */
    public Json once(String key, String tool, Json input, Callable<Json> effect, ToolOptions chosen) {
        Duration wait = caller.options().callTimeout();
        var request = new ClaimTool(
                key.isEmpty() ? null : key,
                tool,
                input.raw(),
                holder,
                chosen.claim().toMillis(),
                wait.toMillis(),
                null,
                chosen.isRepeatable(),
                (long) chosen.attemptsMax(),
                chosen.approval(),
                null,
                null,
                null);
        ToolClaim claim = agents.callWaiting(ToolContract.CLAIM, request, wait);
        ToolInfo call = claim.call();
        return claim.token() == null
                ? recorded(call)
                : run(new Claim(call.key(), claim.token(), call.attempt(), chosen), effect);
    }

    private Json recorded(ToolInfo call) {
        String key = call.key();
        String error = String.valueOf(call.error());
        return switch (call.status()) {
            case SUCCEEDED -> {
                Json output = results.whole(call.output());
                if (output.equals(Json.NULL) && error.startsWith(ReservedKeys.RESULT_NOT_STORED)) {
                    throw ambiguous(key, "the tool ran; " + error + "; supply the result with reconcile", null);
                }
                yield output;
            }
            case FAILED -> throw new ToolException(ToolException.Reason.FAILED, key, error, null);
            case AMBIGUOUS ->
                throw ambiguous(
                        key,
                        "the outcome of " + call.tool() + " under key " + key
                                + " is unknown; check whether it ran, then reconcile",
                        null);
            case RUNNING ->
                throw new ToolException(
                        ToolException.Reason.UNDER_WAY, key, call.holder() + " is still running " + call.tool(), null);
        };
    }

    private static ToolException ambiguous(String key, String message, @Nullable Exception cause) {
        return new ToolException(ToolException.Reason.AMBIGUOUS, key, message, cause);
    }

    /**
     * A claim that was granted.
     *
     * @param attempt counted from 1
     */
    private record Claim(String key, long token, long attempt, ToolOptions chosen) {
        long lastsMillis() {
            return chosen.claim().toMillis();
        }
    }

    private Json run(Claim claim, Callable<Json> effect) {
        CountDownLatch over = new CountDownLatch(1);
        Thread heartbeats = new Thread(() -> sendHeartbeats(claim, over), "statehouse-claim-" + claim.key);
        heartbeats.setDaemon(true);
        heartbeats.start();
        try {
            Json output = result(claim, effect);
            succeeded(claim, output);
            return output;
        } finally {
            over.countDown();
        }
    }

    private void succeeded(Claim claim, Json output) {
        try {
            finish(claim, ToolOutcome.SUCCEEDED, output, null);
        } catch (StatehouseException.Refused | StatehouseException.Unavailable e) {
            // Unwrapped, these would tell the caller that nothing happened.
            throw ambiguous(
                    claim.key, "the tool ran, but recording its outcome failed; reconcile it: " + e.getMessage(), e);
        }
    }

    private Json result(Claim claim, Callable<Json> effect) {
        try {
            return effect.call();
        } catch (EffectUnknownException | StatehouseException.OutcomeUnknown e) {
            report(claim, ToolOutcome.UNKNOWN, e);
            throw ambiguous(
                    claim.key,
                    "the outcome under key " + claim.key + " is unknown; check whether the tool ran, then reconcile: "
                            + e.getMessage(),
                    e);
        } catch (InterruptedException e) {
            report(claim, ToolOutcome.FAILED, e);
            Thread.currentThread().interrupt();
            throw new ToolException(ToolException.Reason.FAILED, claim.key, e.toString(), e);
        } catch (Exception e) {
            report(claim, ToolOutcome.FAILED, e);
            throw new ToolException(ToolException.Reason.FAILED, claim.key, e.toString(), e);
        }
    }

    /** If recording fails, the claim expires and the call becomes ambiguous. The tool's own exception matters more to the caller. */
    private void report(Claim claim, ToolOutcome outcome, Exception why) {
        try {
            finish(claim, outcome, null, why.toString());
        } catch (StatehouseException e) {
            why.addSuppressed(e);
        }
    }

    private void sendHeartbeats(Claim claim, CountDownLatch over) {
        long periodNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(1, claim.lastsMillis() / HEARTBEATS_PER_CLAIM));
        try {
            boolean isOurs = true;
            long began = System.nanoTime();
            while (isOurs && !over.await(began + periodNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                began = System.nanoTime();
                isOurs = renew(claim);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns false once the claim is lost. A failed heartbeat does not mean that it was. */
    private boolean renew(Claim claim) {
        // The retry of an applied renewal renews nothing, so each must end in time for the next, which has a new id.
        Duration half = Duration.ofMillis(claim.lastsMillis()).dividedBy(2);
        ClientOptions options = caller.options();
        CallSender renewing =
                half.compareTo(options.callTimeout()) < 0 ? caller.with(options.callTimeout(half)) : caller;
        try {
            new AgentClient(renewing, ids)
                    .call(ToolContract.RENEW, new RenewClaim(claim.key, claim.token, claim.lastsMillis()));
            return true;
        } catch (StatehouseException e) {
            return !(e instanceof StatehouseException.Refused refusal)
                    || refusal.code() == RefusalCode.QUOTA_EXCEEDED
                    || refusal.code() == RefusalCode.STORAGE_FULL;
        }
    }

    private void finish(Claim claim, ToolOutcome outcome, @Nullable Json output, @Nullable String error) {
        Long retryAfter = outcome == ToolOutcome.FAILED
                ? Long.valueOf(claim.chosen.waitAfter(claim.attempt).toMillis())
                : null;
        CallSender recorder = forLengthOf(claim);
        // The outcome must be recorded even if the thread was interrupted, as by a server that shuts down.
        boolean isInterrupted = Thread.interrupted();
        try {
            RawJson stored = output == null ? null : new ToolResults(recorder, ids).recorded(output, "");
            new AgentClient(recorder, ids)
                    .call(
                            ToolContract.FINISH,
                            new FinishTool(claim.key, claim.token, outcome, stored, error, retryAfter, null));
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Retries for as long as the claim lasts, since no other worker can take over until then. The timeline may be gone by now. */
    private CallSender forLengthOf(Claim claim) {
        ClientOptions options = caller.options();
        Duration lasts = claim.chosen.claim();
        CallSender onMain = caller.onTimeline(0);
        return lasts.compareTo(options.callTimeout()) > 0 ? onMain.with(options.callTimeout(lasts)) : onMain;
    }

    /**
     * {@return the record of a tool call, with its complete output} The format is that of the agent layer's
     * {@code tools.get} method.
     *
     * @param key the idempotency key
     * @throws StatehouseException.Refused with {@code KEY_NOT_FOUND} if the key was never claimed or its record has
     *     expired
     */
    public Json get(String key) {
        Json call = agents.json("", ToolContract.GET, new GetTool(key));
        return withOutput(
                call,
                results.whole(AgentJson.result(ToolContract.GET, call.text()).output()));
    }

    private static Json withOutput(Json call, Json output) {
        Map<String, @Nullable Object> members = new LinkedHashMap<>(call.toMap());
        members.put("output", output);
        return Json.of(members);
    }

    /**
     * {@return the namespace's tool calls with the given status, in no particular order and without their outputs} This
     * reads every record of the namespace, page by page.
     *
     * @param status {@code running}, {@code succeeded}, {@code failed}, {@code ambiguous} (or {@code unknown}), or
     *     {@code all}
     */
    public List<Json> list(String status) {
        ToolFilter filter = Word.find(ToolFilter.class, status);
        if (filter == null) {
            throw new IllegalArgumentException(
                    "status is '" + status + "'; use running, succeeded, failed, ambiguous, unknown or all");
        }
        List<Json> calls = new ArrayList<>();
        String after = "";
        while (after != null) {
            String page = agents.json("", ToolContract.LIST, new ListTools(filter, null, after))
                    .text();
            AgentJson.itemTexts(ToolContract.LIST, page).forEach(call -> calls.add(Json.ofTrusted(call)));
            after = AgentJson.result(ToolContract.LIST, page).next();
        }
        return calls;
    }

    /**
     * Records that an ambiguous side effect succeeded.
     *
     * @param key the idempotency key
     * @param output the result that later calls return
     */
    public void reconcile(String key, Json output) {
        var _ = reconcile("", key, output);
    }

    /**
     * Records that an ambiguous side effect succeeded, under a transaction ID that makes a retry idempotent.
     *
     * @param transactionId the transaction ID, or empty to generate one
     * @param key the idempotency key
     * @param output the result that later calls return
     * @return the record of the call, with its complete output
     */
    public Json reconcile(String transactionId, String key, Json output) {
        var request = new ReconcileTool(key, KnownOutcome.SUCCEEDED, results.recorded(output, transactionId), null);
        return withOutput(agents.json(transactionId, ToolContract.RECONCILE, request), Json.of(output.toJava()));
    }

    /**
     * Records that an ambiguous side effect did not happen.
     *
     * @param key the idempotency key
     * @param error the error to record
     */
    public void reconcileAsFailed(String key, String error) {
        agents.call(ToolContract.RECONCILE, new ReconcileTool(key, KnownOutcome.FAILED, null, error));
    }
}
