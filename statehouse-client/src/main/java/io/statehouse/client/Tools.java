package io.statehouse.client;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Effects of tools that happen once, however many callers ask for them: of all callers under one key one does it, the
 * others get its outcome.
 *
 * <p>If the worker died before it recorded the outcome, it is unknown whether the effect happened. The call then fails with
 * {@link ToolException.Reason#AMBIGUOUS} instead of repeating the effect.
 */
public final class Tools {
    private static final int SIGNS_PER_CLAIM = 3;

    private final AgentClient agents;
    private final ToolResults results;
    private final ClientOptions options;
    private final String holder;

    Tools(AgentClient agents, ToolResults results, ClientOptions options, String holder) {
        this.agents = agents;
        this.results = results;
        this.options = options;
        this.holder = holder;
    }

    /**
     * Does an effect once for a tool and an input, or gives the outcome of when it was done.
     *
     * @param effect does it and gives what came of it
     * @throws ToolException when there is no outcome to give
     */
    public Json once(String tool, Json input, Callable<Json> effect) {
        return once("", tool, input, effect);
    }

    /**
     * Does an effect once under a key. The same key with another tool or input is refused with RULE_BROKEN.
     *
     * @param key empty = one that is made of the tool and the input
     */
    public Json once(String key, String tool, Json input, Callable<Json> effect) {
        return once(key, tool, input, effect, ToolOptions.DEFAULT);
    }

    /**
     * As {@link #once(String, String, Json, Callable)}, with options. An effect that failed and has attempts left is tried again by
     * the next call that comes late enough; each call tries at most once.
     */
    public Json once(String key, String tool, Json input, Callable<Json> effect, ToolOptions chosen) {
        Map<String, @Nullable Object> ask = new HashMap<>();
        ask.put("key", key.isEmpty() ? null : key);
        ask.put("tool", tool);
        // Not as a plain value of Java: null would count as absent.
        ask.put("input", input);
        ask.put("holder", holder);
        ask.put("ttl_ms", chosen.claim().toMillis());
        ask.put("attempts_max", chosen.attemptsMax());
        ask.put("is_repeatable", chosen.isRepeatable());
        ask.put("approval", chosen.approval());
        ask.put("wait_ms", options.callTimeout().toMillis());
        Map<String, @Nullable Object> told =
                agents.executeWaiting("tools.claim", ask, options.callTimeout()).toMap();
        String named = String.valueOf(told.get("key"));
        if (told.get("token") instanceof Number token) {
            // Tokens go on when a key is forgotten, attempts begin anew.
            long attempt = told.get("attempt") instanceof Number counted ? counted.longValue() : 1;
            return run(new Claim(named, token.longValue(), attempt, chosen), effect);
        }
        return switch (String.valueOf(told.get("status"))) {
            case "succeeded" -> results.whole(told.get("output"));
            case "failed" ->
                throw new ToolException(ToolException.Reason.FAILED, named, String.valueOf(told.get("error")), null);
            case "ambiguous" ->
                throw new ToolException(
                        ToolException.Reason.AMBIGUOUS,
                        named,
                        "the outcome of " + tool + " under key " + named + " is unknown; find out and reconcile",
                        null);
            default ->
                throw new ToolException(
                        ToolException.Reason.UNDER_WAY, named, told.get("holder") + " is still doing " + tool, null);
        };
    }

    /**
     * What was granted.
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
        Thread signs = new Thread(() -> signal(claim, over), "statehouse-claim-" + claim.key);
        signs.setDaemon(true);
        signs.start();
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
            finish(claim, "succeeded", output, null);
        } catch (StatehouseException.Refused | StatehouseException.Unavailable e) {
            // By themselves they would say that nothing happened.
            throw new ToolException(
                    ToolException.Reason.AMBIGUOUS,
                    claim.key,
                    "the effect happened, but recording it failed; reconcile it: " + e.getMessage(),
                    e);
        }
    }

    private Json result(Claim claim, Callable<Json> effect) {
        try {
            return effect.call();
        } catch (InterruptedException e) {
            failed(claim, e);
            Thread.currentThread().interrupt();
            throw new ToolException(ToolException.Reason.FAILED, claim.key, e.toString(), e);
        } catch (Exception e) {
            failed(claim, e);
            throw new ToolException(ToolException.Reason.FAILED, claim.key, e.toString(), e);
        }
    }

    /** Where this does not come through either, the effect becomes ambiguous; what it failed with is worth more to the caller. */
    private void failed(Claim claim, Exception why) {
        try {
            finish(claim, "failed", null, why.toString());
        } catch (StatehouseException e) {
            why.addSuppressed(e);
        }
    }

    private void signal(Claim claim, CountDownLatch over) {
        long pauseMillis = Math.max(1, claim.lastsMillis() / SIGNS_PER_CLAIM);
        try {
            boolean isOurs = true;
            while (isOurs && !over.await(pauseMillis, TimeUnit.MILLISECONDS)) {
                isOurs = renew(claim);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether the claim is still ours. A sign that is lost on its way says nothing: the next may come through. */
    private boolean renew(Claim claim) {
        try {
            agents.execute(
                    "tools.renew", Map.of("key", claim.key, "token", claim.token, "ttl_ms", claim.lastsMillis()));
            return true;
        } catch (StatehouseException e) {
            return !(e instanceof StatehouseException.Refused);
        }
    }

    private void finish(Claim claim, String outcome, @Nullable Json output, @Nullable String error) {
        Map<String, @Nullable Object> told = new HashMap<>();
        told.put("key", claim.key);
        told.put("token", claim.token);
        told.put("outcome", outcome);
        told.put("error", error);
        if (error != null) {
            told.put("retry_after_ms", claim.chosen.waitAfter(claim.attempt).toMillis());
        }
        // Interrupted as it may be, as by a server that shuts down, this thread could not say so.
        boolean isInterrupted = Thread.interrupted();
        try {
            told.put("output", output == null ? null : results.recorded(output, ""));
            agents.execute("tools.finish", told);
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * What is known of an effect, as {@code tools.get} answers it, with its whole output.
     *
     * @throws StatehouseException.Refused with KEY_NOT_FOUND if it was never claimed, or its outcome is not kept any more
     */
    public Json get(String key) {
        Map<String, @Nullable Object> known = new LinkedHashMap<>(
                agents.query("tools.get", Map.of("key", key)).toMap());
        known.put("output", results.whole(known.get("output")));
        return Json.of(known);
    }

    /** Says what came of an effect that was ambiguous: it succeeded, with this output. */
    public void reconcile(String key, Json output) {
        var unused = reconcile("", key, output);
    }

    /**
     * The same under a transaction id: a repetition under it changes nothing twice.
     *
     * @param transactionId empty = a new one
     * @return what is known of the effect now, with its whole output
     */
    public Json reconcile(String transactionId, String key, Json output) {
        Map<String, @Nullable Object> told = new HashMap<>();
        told.put("key", key);
        told.put("outcome", "succeeded");
        told.put("output", results.recorded(output, transactionId));
        Json answer = transactionId.isEmpty()
                ? agents.execute("tools.reconcile", told)
                : agents.execute(transactionId, "tools.reconcile", told);
        Map<String, @Nullable Object> known = new LinkedHashMap<>(answer.toMap());
        known.put("output", output.toJava());
        return Json.of(known);
    }

    /** Says of an effect that was ambiguous that it did not happen. */
    public void reconcileAsFailed(String key, String error) {
        agents.execute("tools.reconcile", Map.of("key", key, "outcome", "failed", "error", error));
    }
}
