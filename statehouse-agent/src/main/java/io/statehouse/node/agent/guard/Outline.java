package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.run.Attempts;
import io.statehouse.node.agent.session.RunEvents;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.proto.agent.GuardContract.BeginGuard;
import io.statehouse.proto.agent.GuardContract.GuardedStep;
import io.statehouse.statemachine.json.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The plans and tool calls among a session's latest events, as a tree. It includes the call that is being decided. */
final class Outline {
    /** The parent of a model call that is neither in the main loop nor in a tool. */
    private static final String ASIDE = "aside";

    private static final int MESSAGES_MAX = 100_000;

    private final SessionChange change;
    private final Map<String, RecordedMessage> messages = new HashMap<>();

    /** By the keys of their requests, and of their responses. */
    private final Map<String, Plan> plans = new HashMap<>();

    private final Map<String, PlannedStep> steps = new LinkedHashMap<>();
    private final Map<String, Conversations> scopes = new HashMap<>();
    private final Map<String, Attempts> attempts = new HashMap<>();
    private final Map<String, GuardedCall> guarded = new HashMap<>();
    private final Moment now;
    private final PlannedStep own;

    /** @param after the sequence number after which to read */
    Outline(SessionChange change, BeginGuard request, StoredRun run, long after) {
        this.change = change;
        this.now = new Moment(
                run.id(),
                run.attempt(),
                Keys.version(change.view(), change.keys().events()) + 1);
        RunEvents.after(change, after).forEach(this::add);
        GuardedStep at = request.call();
        String arguments =
                RecordedMessage.digest(ContractCodec.node(request.arguments().input()));
        var call = new RecordedMessage.Call(at.callId(), request.tool(), arguments);
        PlannedStep recorded = steps.get(at.step());
        this.own = recorded != null
                ? recorded
                : addStep(at.step(), Objects.requireNonNullElse(at.parent(), ""), call, request.plan(), now);
    }

    Moment now() {
        return now;
    }

    PlannedStep own() {
        return own;
    }

    /** Returns the steps of each guarded call, oldest first. */
    Map<GuardedCall, List<PlannedStep>> calls() {
        Map<GuardedCall, List<PlannedStep>> calls = new LinkedHashMap<>();
        for (PlannedStep step : new LinkedHashSet<>(steps.values())) {
            if (step.guarded != null) {
                calls.computeIfAbsent(step.guarded, same -> new ArrayList<>()).add(step);
            }
        }
        return calls;
    }

    /** Returns the conversations inside a tool call, or the outermost ones for null. */
    Conversations inside(@Nullable PlannedStep parent) {
        return scopes.computeIfAbsent(parent == null ? "" : parent.key, same -> new Conversations());
    }

    Attempts attempts(String run) {
        return attempts.computeIfAbsent(run, same -> new Attempts(change, run));
    }

    private void add(RunEvents.Stored event) {
        DocumentBuilder payload = event.payload();
        // TypeScript names no run in a model call that precedes the main loop's first response.
        String run = payload.has("run") || !payload.flag(ASIDE) ? payload.text("run") : now.run();
        if (run.isEmpty()) {
            return;
        }
        Stream.concat(Stream.of(payload.node("message")), payload.items("new").stream())
                .map(RecordedMessage::of)
                .forEach(message -> messages.putIfAbsent(message.digest(), message));
        var at = new Moment(run, attempts(run).at(event.commitTs()), event.sequence());
        String key = payload.text("key");
        switch (event.type()) {
            case "llm_request" -> addRequest(key, payload, at);
            case "llm_response" -> addResponse(plans.get(before(key, "/response")), payload, at);
            case "tool_called" -> addCall(before(key, "/called"), payload, at);
            case "tool_result" -> addResult(steps.get(before(key, "/result")), payload, at);
            case "error" -> addError(before(key, "/error/"), at);
            default -> {}
        }
    }

    private static String before(String text, String separator) {
        return text.contains(separator) ? text.substring(0, text.lastIndexOf(separator)) : text;
    }

    /** A request is a delta. The messages that it takes from a request before the outline get names by their positions. */
    private void addRequest(String key, DocumentBuilder payload, Moment at) {
        Plan base = plans.get(payload.text("base"));
        List<RecordedMessage> known = base == null ? List.of() : base.messages;
        List<RecordedMessage> whole = new ArrayList<>();
        for (JsonNode piece : payload.items("input")) {
            if (piece instanceof JsonNode.JsonString(String digest)) {
                whole.add(messages.getOrDefault(digest, RecordedMessage.unknown(digest)));
            } else if (piece instanceof JsonNode.JsonArray(List<JsonNode> range) && range.size() == 2) {
                IntStream.range(position(range.getFirst()), position(range.getLast()))
                        .limit(Math.max(0, MESSAGES_MAX - whole.size()))
                        .mapToObj(index -> index < known.size()
                                ? known.get(index)
                                : RecordedMessage.unknown(payload.text("base") + "#" + index))
                        .forEach(whole::add);
            }
        }
        if (!payload.has("input")) {
            whole.add(RecordedMessage.unknown(key));
        }
        Plan plan = scopeOf(payload).add(key, at, whole);
        DocumentBuilder tasks = payload.object("tasks");
        plan.tasks = tasks.toNode().members().keySet().stream().collect(Collectors.toMap(id -> id, tasks::number));
        register(plan, payload);
    }

    private static int position(JsonNode value) {
        return value instanceof JsonNode.JsonNumber number && number.isWhole()
                ? (int) Math.min(Long.parseLong(number.text()), MESSAGES_MAX)
                : 0;
    }

    /** Responses are not fenced, so each names its attempt. Two attempts may answer the same request. */
    private void addResponse(@Nullable Plan request, DocumentBuilder payload, Moment at) {
        if (request == null || payload.flag("duplicate")) {
            return;
        }
        long attempt = payload.has("attempt") ? payload.number("attempt") : request.asked.attempt();
        var responded = new Moment(at.run(), attempt, at.sequence());
        Conversations scope = scopeOf(payload);
        boolean isFirst = request.respondedAt == 0 && scope.plans().contains(request);
        Plan plan = isFirst ? request : scope.add(request.request, responded, request.messages);
        plan.tasks = request.tasks;
        if (attempt != plan.asked.attempt()) {
            plan.moments.add(responded);
        }
        scope.respond(plan, RecordedMessage.of(payload.node("message")).calls(), at.sequence());
        register(plan, payload);
        for (JsonNode key : payload.items("replaces")) {
            Plan replaced = key instanceof JsonNode.JsonString text ? plans.get(text.value()) : null;
            if (replaced != null) {
                replaced.isReplaced = true;
            }
        }
    }

    private void register(Plan plan, DocumentBuilder payload) {
        plan.agent = payload.text("agent");
        plan.branch = payload.text("branch");
        plans.put(payload.text("key"), plan);
    }

    private Conversations scopeOf(DocumentBuilder payload) {
        return inside(steps.get(payload.text("parent")));
    }

    private void addCall(String key, DocumentBuilder payload, Moment at) {
        GuardedCall stored = GuardedCall.find(change, key);
        boolean isLatest = stored != null && stored.step().equals(key);
        var call = new RecordedMessage.Call(
                payload.text("call_id"), payload.text("name"), RecordedMessage.digest(payload.node("arguments")));
        PlannedStep step =
                addStep(key, payload.text("parent"), call, stored != null && isLatest ? stored.plan() : null, at);
        if (stored != null) {
            step.guarded = guarded.computeIfAbsent(stored.firstStep(), same -> stored);
            if (isLatest) {
                step.path().forEach(one -> one.plan.moments.add(stored.reached()));
            }
        }
    }

    private PlannedStep addStep(
            String key, String parentKey, RecordedMessage.Call call, @Nullable String named, Moment at) {
        PlannedStep parent = steps.get(parentKey);
        Conversations scope = inside(parent);
        // TypeScript appends the place to the id of a call that no recorder has planned.
        String id = scope.plannersOf(call.id()).isEmpty() ? before(call.id(), "@") : call.id();
        var planned = new RecordedMessage.Call(id, call.tool(), call.arguments());
        Plan plan = scope.plannersOf(id).stream()
                .filter(one -> positionOf(planned, one) >= 0)
                .max(Comparator.comparing((Plan one) -> one.equals(plans.get(named)))
                        .thenComparing(
                                one -> stepOf(one, positionOf(planned, one)).isEmpty())
                        .thenComparing(one -> one.calls.contains(planned))
                        .thenComparingInt(one -> one.index))
                .orElse(null);
        if (plan == null) {
            plan = scope.add("", at, List.of());
            plan.calls = List.of(planned);
        }
        int position = positionOf(planned, plan);
        // A new mask gives a call another key.
        PlannedStep step = scope.plannersOf(id).size() == 1 && isUnique(id, plan)
                ? stepOf(plan, position).orElse(null)
                : null;
        if (step == null) {
            step = new PlannedStep(key, plan, position, parent);
            plan.steps.add(step);
        }
        steps.put(key, step);
        return step;
    }

    private static boolean isUnique(String id, Plan plan) {
        return plan.calls.stream().filter(call -> call.id().equals(id)).count() == 1;
    }

    private static Optional<PlannedStep> stepOf(Plan plan, int position) {
        return plan.steps.stream().filter(step -> step.position == position).findFirst();
    }

    private static int positionOf(RecordedMessage.Call call, Plan plan) {
        return IntStream.range(0, plan.calls.size())
                .filter(at -> plan.calls.get(at).id().equals(call.id())
                        && plan.calls.get(at).tool().equals(call.tool()))
                .boxed()
                .max(Comparator.comparing(at -> plan.calls.get(at).equals(call)))
                .orElse(-1);
    }

    private static void addResult(@Nullable PlannedStep step, DocumentBuilder payload, Moment at) {
        if (step != null && step.result == null) {
            String fingerprint = String.join(
                    "", RecordedMessage.of(payload.node("message")).results().values());
            step.result = new PlannedStep.Result(at, payload.text("status").equals("error"), fingerprint);
        }
    }

    private void addError(String key, Moment at) {
        PlannedStep step = steps.get(key);
        Plan plan = plans.get(key);
        if (step != null) {
            step.errors.add(at.sequence());
        } else if (plan != null) {
            plan.failedAt = at.sequence();
        }
    }
}
