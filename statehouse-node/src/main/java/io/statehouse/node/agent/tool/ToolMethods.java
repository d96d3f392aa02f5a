package io.statehouse.node.agent.tool;

import io.statehouse.node.agent.approval.ApprovedAction;
import io.statehouse.node.agent.lease.LeaseMethods;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.IdempotencyKey;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The ledger of tool effects: of all callers that claim an effect under one key, one gets to perform it.
 *
 * <p>A claim lasts as long as its claimer sends heartbeats. If it ends without a result, or the claimer reports the outcome
 * {@code unknown}, the effect is ambiguous until a caller reconciles it. An ambiguous effect is not retried, except once for a
 * tool that was declared repeatable.
 */
public final class ToolMethods {
    /** How long the outcome under a key is kept unless it is asked otherwise. */
    static final Duration KEEP_USUAL = Duration.ofDays(30);

    private static final Duration KEEP_MAX = Duration.ofDays(3_650);
    private static final Duration CLAIM_USUAL = Duration.ofSeconds(30);
    private static final long ATTEMPTS_MAX = 1_000;

    /** A repeatable effect whose claimer died is granted so often more. */
    private static final long GRANTED_AGAIN_MAX = 1;

    /** The status of an effect that may or may not have happened. */
    static final String AMBIGUOUS = "ambiguous";

    /** The outcome that a claimer reports when it cannot tell; the effect becomes {@link #AMBIGUOUS}. */
    static final String UNKNOWN = "unknown";

    /** Statuses without a result. */
    static final List<String> UNSETTLED = List.of("running", AMBIGUOUS);

    /** Begins the error with which clients record an effect that succeeded with a result that they could not store. */
    private static final String RESULT_NOT_STORED = "result not stored: ";

    /** A field of the record: the claimer itself reported the outcome as unknown. */
    private static final String REPORTED_UNKNOWN = "reported_unknown";

    private static final List<String> CLAIM = List.of(
            "key",
            "tool",
            "input",
            "holder",
            "ttl_ms",
            "wait_ms",
            "keep_ms",
            "is_repeatable",
            "attempts_max",
            "approval");
    private static final List<String> FINISH = List.of("key", "token", "outcome", "output", "error", "retry_after_ms");

    private ToolMethods() {}

    public static Map<String, Method> all() {
        return Map.of(
                "tools.claim", new Method(true, CLAIM, ToolMethods::claim),
                "tools.renew", new Method(true, List.of("key", "token", "ttl_ms"), ToolMethods::renew),
                "tools.finish", new Method(true, FINISH, ToolMethods::finish),
                "tools.reconcile",
                        new Method(true, List.of("key", "outcome", "output", "error"), ToolMethods::reconcile),
                "tools.get", new Method(false, List.of("key"), ToolMethods::get),
                "tools.list", new Method(false, ToolListing.PARAMS, ToolListing::list));
    }

    /** @param isGrantable whether the timeline of the call may have effects */
    private record Wanted(
            String key,
            String tool,
            String inputHash,
            String holder,
            long ttlMillis,
            Params params,
            boolean isGrantable) {
        static Wanted of(MethodCall ask, Params params) {
            JsonNode input = IdempotencyKey.canonical("input", params.requiredAny("input"));
            String inputHash = IdempotencyKey.hash(JsonWriter.text(input));
            String key = params.optionalText("key");
            return new Wanted(
                    key == null || key.isEmpty() ? "auto:" + params.name("tool") + ":" + inputHash : key,
                    params.name("tool"),
                    inputHash,
                    params.name("holder"),
                    ttl(params),
                    params,
                    ask.mayHaveEffects());
        }

        long keepMillis() {
            return Math.max(1, params.whole("keep_ms", KEEP_USUAL.toMillis(), KEEP_MAX.toMillis()));
        }

        boolean isRepeatable() {
            return params.flag("is_repeatable");
        }

        long attemptsMax() {
            return Math.max(1, params.whole("attempts_max", 1, ATTEMPTS_MAX));
        }
    }

    private static long ttl(Params params) {
        return Math.max(1, params.whole("ttl_ms", CLAIM_USUAL.toMillis(), LeaseMethods.TTL_MAX.toMillis()));
    }

    /** Where the ledger has an effect. */
    public static Key effect(MethodCall ask, String key) {
        return ask.agent(SharedAgents.TOOLS).key(IdempotencyKey.hash(key));
    }

    /** There for as long as a claimer shows signs of life. */
    private static Key alive(MethodCall ask, String key) {
        return ask.agent(SharedAgents.TOOL_CLAIMS).key(IdempotencyKey.hash(key));
    }

    /** Claims the effect, or answers what became of it, waiting for that if asked to. */
    public static JsonNode claim(MethodCall ask, Params params) {
        Wanted wanted = Wanted.of(ask, params);
        long waitMillis = params.whole("wait_ms", 0, LeaseMethods.TTL_MAX.toMillis());
        long end = ask.endOfWait(waitMillis);
        // The same id at every look: until something is committed under it, it is free, and a repetition finds what
        // was.
        JsonNode answer = claimOnce(ask, wanted);
        while (isUnderWay(answer) && System.nanoTime() - end < 0) {
            ask.awaitRemoval(alive(ask, wanted.key), end);
            answer = claimOnce(ask, wanted);
        }
        return answer;
    }

    private static boolean isUnderWay(JsonNode answer) {
        DocumentBuilder doc = DocumentBuilder.of(answer);
        return doc.text("status").equals("running") && !doc.has("token");
    }

    private static JsonNode claimOnce(MethodCall ask, Wanted wanted) {
        return ask.commit(
                view -> decideClaim(ask, wanted, view),
                done -> answer(MethodCall.written(done), true),
                (done, present) -> repeated(ask, wanted, done, present));
    }

    /** The effect, with the token if the claim is the caller's. */
    private static JsonNode answer(DocumentBuilder effect, boolean isOurs) {
        return isOurs && effect.text("status").equals("running")
                ? DocumentBuilder.of(shown(effect))
                        .with("token", effect.number("token"))
                        .toNode()
                : shown(effect);
    }

    /** What became of the effect since it was claimed by this very call; whose the claim still is gets its token again. */
    private static JsonNode repeated(MethodCall ask, Wanted wanted, Decisions.Done done, StateView present) {
        StoredEntry entry = present.find(effect(ask, wanted.key));
        DocumentBuilder effect = seen(ask, require(entry, wanted.key), present);
        return answer(
                effect, entry != null && entry.version() == done.versions().get(0));
    }

    /** The effect as readers see it: one whose claimer sends no heartbeats is ambiguous before that is recorded. */
    static DocumentBuilder seen(MethodCall ask, DocumentBuilder effect, StateView view) {
        boolean isOver = effect.text("status").equals("running") && !isUnderWay(ask, effect, view);
        return isOver ? ambiguous(effect) : effect;
    }

    private static DocumentBuilder ambiguous(DocumentBuilder effect) {
        return effect.with("status", AMBIGUOUS)
                .with("error", "the claimer ended without saying whether the effect happened");
    }

    private static Decisions.Step<JsonNode> decideClaim(MethodCall ask, Wanted wanted, StateView view) {
        StoredEntry entry = view.find(effect(ask, wanted.key));
        DocumentBuilder effect = Keys.document(entry);
        if (effect == null) {
            if (!wanted.isGrantable) {
                throw MethodCall.withoutEffects(wanted.tool);
            }
            DocumentBuilder fresh = DocumentBuilder.empty()
                    .with("key", wanted.key)
                    .with("tool", wanted.tool)
                    .with("input_sha256", wanted.inputHash)
                    .with("attempt", 0)
                    // Above those of all claims before: each was a version of the key, and these go on when it is
                    // forgotten.
                    .with("token", entry == null ? 0 : entry.version())
                    .with("granted_again", 0);
            return grant(ask, wanted, fresh, entry, view);
        }
        if (!effect.text("tool").equals(wanted.tool)
                || !effect.text("input_sha256").equals(wanted.inputHash)) {
            throw MethodCall.broken("key " + wanted.key + " was used for another tool or another input");
        }
        return switch (effect.text("status")) {
            case "running" -> decideRunning(ask, wanted, effect, entry, view);
            case "failed" ->
                wanted.isGrantable
                                && effect.number("attempt") < wanted.attemptsMax()
                                && effect.number("not_before") <= ask.nowMillis(view)
                        ? grant(ask, wanted, effect, entry, view)
                        : MethodCall.answer(shown(effect));
            case AMBIGUOUS ->
                effect.has(REPORTED_UNKNOWN) && mayRepeat(wanted, effect)
                        ? repeat(ask, wanted, effect, entry, view)
                        : MethodCall.answer(shown(effect));
            default -> MethodCall.answer(shown(effect));
        };
    }

    private static Decisions.Step<JsonNode> decideRunning(
            MethodCall ask, Wanted wanted, DocumentBuilder effect, @Nullable StoredEntry entry, StateView view) {
        if (isUnderWay(ask, effect, view)) {
            return MethodCall.answer(shown(effect));
        }
        if (mayRepeat(wanted, effect)) {
            return repeat(ask, wanted, effect, entry, view);
        }
        return MethodCall.propose(
                List.of(put(ask, wanted.key, ambiguous(effect))),
                List.of(
                        Keys.unchanged(effect(ask, wanted.key), entry),
                        new CommitCondition.Absent(alive(ask, wanted.key))));
    }

    private static boolean mayRepeat(Wanted wanted, DocumentBuilder effect) {
        return wanted.isGrantable && wanted.isRepeatable() && effect.number("granted_again") < GRANTED_AGAIN_MAX;
    }

    private static Decisions.Step<JsonNode> repeat(
            MethodCall ask, Wanted wanted, DocumentBuilder effect, @Nullable StoredEntry entry, StateView view) {
        effect.with("granted_again", effect.number("granted_again") + 1);
        return grant(ask, wanted, effect, entry, view);
    }

    /** Whether its claimer still sends heartbeats. */
    private static boolean isUnderWay(MethodCall ask, DocumentBuilder effect, StateView view) {
        return effect.text("status").equals("running") && Keys.hasValue(view, alive(ask, effect.text("key")));
    }

    private static Decisions.Step<JsonNode> grant(
            MethodCall ask, Wanted wanted, DocumentBuilder effect, @Nullable StoredEntry entry, StateView view) {
        DocumentBuilder running = effect.with("status", "running")
                .with("attempt", effect.number("attempt") + 1)
                .with("token", effect.number("token") + 1)
                .with("holder", wanted.holder)
                .with("claimed_at", DocumentBuilder.time(ask.nowMillis(view)))
                .with("keep_ms", wanted.keepMillis())
                .with("not_before", 0)
                .with("output", DocumentBuilder.NULL)
                .with("error", DocumentBuilder.NULL);
        if (running.has(REPORTED_UNKNOWN)) {
            running.with(REPORTED_UNKNOWN, DocumentBuilder.NULL);
        }
        List<KeyOperation> operations = new ArrayList<>();
        List<CommitCondition> conditions = new ArrayList<>();
        conditions.add(Keys.unchanged(effect(ask, wanted.key), entry));
        conditions.add(new CommitCondition.Absent(alive(ask, wanted.key)));
        String approval = wanted.params.optionalText("approval");
        // One approval is for one effect, however many attempts that takes.
        if (approval != null && !approval.equals(effect.text("approval"))) {
            Key grant = ApprovedAction.of(wanted.params, "tool", "input").grant(ask, view, approval);
            running.with("approval", approval);
            operations.add(new KeyOperation.Delete(grant));
            conditions.add(new CommitCondition.Exists(grant));
        }
        operations.add(0, put(ask, wanted.key, running));
        operations.add(claiming(ask, wanted.key, wanted.holder, wanted.ttlMillis));
        return MethodCall.propose(operations, conditions);
    }

    private static KeyOperation claiming(MethodCall ask, String key, String holder, long ttlMillis) {
        return new KeyOperation.Put(
                alive(ask, key), DocumentBuilder.empty().with("holder", holder).toJson(), ttlMillis);
    }

    /** A result expires with its key, by log time; without a result it does not expire. */
    private static KeyOperation put(MethodCall ask, String key, DocumentBuilder effect) {
        long keepMillis = UNSETTLED.contains(effect.text("status")) ? 0 : effect.number("keep_ms");
        return new KeyOperation.Put(effect(ask, key), effect.toJson(), keepMillis);
    }

    private static JsonNode shown(DocumentBuilder effect) {
        return DocumentBuilder.empty()
                .with("key", effect.text("key"))
                .with("tool", effect.text("tool"))
                .with("status", effect.text("status"))
                .with("attempt", effect.number("attempt"))
                .with("holder", effect.text("holder"))
                .with("output", effect.node("output"))
                .with("error", effect.node("error"))
                .with(
                        "retry_at",
                        effect.number("not_before") == 0 ? null : DocumentBuilder.time(effect.number("not_before")))
                .toNode();
    }

    /** Returns a call as {@code tools.list} shows it. */
    static DocumentBuilder summary(DocumentBuilder effect) {
        DocumentBuilder summary = DocumentBuilder.empty();
        for (String name : List.of("key", "tool", "status", "attempt", "holder", "claimed_at", "error")) {
            summary.with(name, effect.node(name));
        }
        return summary;
    }

    private static DocumentBuilder require(@Nullable StoredEntry entry, String key) {
        DocumentBuilder effect = Keys.document(entry);
        if (effect == null) {
            throw MethodCall.notFound("tool effect", key);
        }
        return effect;
    }

    /** Only the present claimer may send heartbeats; a superseded one is refused. */
    private static JsonNode renew(MethodCall ask, Params params) {
        String key = params.name("key");
        long token = params.number("token");
        long ttl = ttl(params);
        return ask.commitVoid(view -> {
            StoredEntry entry = view.find(effect(ask, key));
            DocumentBuilder effect = require(entry, key);
            if (effect.number("token") != token || !isUnderWay(ask, effect, view)) {
                throw fenced(key);
            }
            return MethodCall.propose(
                    List.of(claiming(ask, key, effect.text("holder"), ttl)),
                    List.of(Keys.unchanged(effect(ask, key), entry), new CommitCondition.Exists(alive(ask, key))));
        });
    }

    private static ServiceException fenced(String key) {
        return new ServiceException(
                ErrorKind.FENCED,
                "the claim on " + key + " is not the caller's any more; nothing was applied",
                Map.of("resource", key));
    }

    /**
     * Records the outcome of the effect. The claimer's report is accepted even after its claim expired and the effect became
     * ambiguous, since it is the best source. It is refused if another worker has claimed the effect since.
     */
    public static JsonNode finish(MethodCall ask, Params params) {
        String key = params.name("key");
        long token = params.number("token");
        String outcome = params.word("outcome", List.of("succeeded", "failed", UNKNOWN), null);
        boolean isUnknown = outcome.equals(UNKNOWN);
        return settle(ask, params, isUnknown ? AMBIGUOUS : outcome, (effect, view) -> {
            boolean isOurs = effect.number("token") == token && UNSETTLED.contains(effect.text("status"));
            if (!isOurs) {
                throw fenced(key);
            }
            if (isUnknown) {
                effect.with(REPORTED_UNKNOWN, true);
                return;
            }
            long retryAfter = params.whole("retry_after_ms", 0, KEEP_MAX.toMillis());
            effect.with("not_before", retryAfter == 0 ? 0 : ask.nowMillis(view) + retryAfter);
        });
    }

    /** Records the outcome of an ambiguous effect, or supplies the result of one whose result could not be stored. */
    public static JsonNode reconcile(MethodCall ask, Params params) {
        String outcome = params.word("outcome", List.of("succeeded", "failed"), null);
        return settle(ask, params, outcome, (effect, view) -> {
            String status = effect.text("status");
            boolean suppliesResult = status.equals("succeeded")
                    && outcome.equals(status)
                    && effect.text("error").startsWith(RESULT_NOT_STORED);
            if (!status.equals(AMBIGUOUS) && !suppliesResult) {
                String advice = status.equals("running") ? "; finish it with the token of its claim" : "";
                throw MethodCall.broken("the effect is " + status + ", not ambiguous" + advice);
            }
            effect.with("reconciled", true);
        });
    }

    /** @param check refuses an effect that cannot be settled, and notes in it what else there is to say */
    private static JsonNode settle(
            MethodCall ask, Params params, String status, BiConsumer<DocumentBuilder, StateView> check) {
        String key = params.name("key");
        JsonNode output = params.any("output");
        String error = params.optionalText("error");
        return ask.commit(
                view -> {
                    StoredEntry entry = view.find(effect(ask, key));
                    DocumentBuilder effect = seen(ask, require(entry, key), view);
                    check.accept(effect, view);
                    effect.with("status", status).with("output", output).with("error", error);
                    return MethodCall.propose(
                            List.of(put(ask, key, effect), new KeyOperation.Delete(alive(ask, key))),
                            List.of(Keys.unchanged(effect(ask, key), entry)));
                },
                done -> shown(MethodCall.written(done)));
    }

    public static JsonNode get(MethodCall ask, Params params) {
        String key = params.name("key");
        return ask.read(view -> shown(seen(ask, require(view.find(effect(ask, key)), key), view)));
    }
}
