package io.statehouse.node.agent.guard;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The plans inside one tool call, or outside all, and which of them continue which others. */
final class Conversations {
    private final List<Plan> plans = new ArrayList<>();
    private final Map<String, List<Plan>> plannersById = new HashMap<>();
    private final List<BitSet> lineages = new ArrayList<>();
    private final Map<Plan, Map<RecordedMessage.Call, Long>> counted = new HashMap<>();

    Plan add(String request, Moment asked, List<RecordedMessage> messages) {
        plans.add(new Plan(plans.size(), request, asked, messages));
        return plans.getLast();
    }

    void respond(Plan plan, List<RecordedMessage.Call> calls, long sequence) {
        plan.calls = calls;
        plan.respondedAt = sequence;
        calls.stream()
                .map(RecordedMessage.Call::id)
                .distinct()
                .forEach(id -> plannersById
                        .computeIfAbsent(id, same -> new ArrayList<>())
                        .add(plan));
    }

    List<Plan> plans() {
        return plans;
    }

    /** Returns the plans that have used a call id, oldest first. */
    List<Plan> plannersOf(String callId) {
        return plannersById.getOrDefault(callId, List.of());
    }

    /** Returns whether a plan is the earlier one, or has it in its messages, or continues a plan that has. */
    boolean continues(Plan plan, Plan earlier) {
        while (lineages.size() <= plan.index) {
            lineages.add(lineageOf(plans.get(lineages.size())));
        }
        return lineages.get(plan.index).get(earlier.index);
    }

    /** Returns the plans that a plan continues, oldest first. */
    Stream<Plan> before(Plan plan) {
        return plans.stream().filter(earlier -> continues(plan, earlier));
    }

    /** Returns the plans that continue a plan, oldest first. */
    Stream<Plan> after(Plan plan) {
        return plans.stream().filter(later -> continues(later, plan));
    }

    /** Returns the fingerprint of the result that a request shows for a step, or null if it shows none. */
    @Nullable
    String shownResult(Plan plan, PlannedStep step) {
        Integer at = shown(plan).get(step.plan);
        return at == null
                ? null
                : plan.messages.stream()
                        .skip(at)
                        .map(message -> message.results().get(step.call().id()))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
    }

    /** Returns whether a request has an earlier plan before the user's last message. */
    boolean showsInEarlierTurn(Plan plan, Plan earlier) {
        return shown(plan).getOrDefault(earlier, Integer.MAX_VALUE) < plan.turnStart();
    }

    private BitSet lineageOf(Plan plan) {
        var lineage = new BitSet();
        shown(plan).keySet().forEach(earlier -> lineage.or(lineages.get(earlier.index)));
        lineage.set(plan.index);
        return lineage;
    }

    /** Returns the plans whose calls are among a request's messages, each with its last position. */
    private Map<Plan, Integer> shown(Plan plan) {
        Map<Plan, Integer> shown = new HashMap<>();
        Map<RecordedMessage.Call, Long> counts = new HashMap<>();
        for (int at = 0; at < plan.messages.size(); at++) {
            for (RecordedMessage.Call call : plan.messages.get(at).calls()) {
                Plan planner = plannerOf(call, counts.merge(call, 1L, Long::sum) - 1, plan);
                if (planner != null) {
                    shown.put(planner, at);
                }
            }
        }
        return shown;
    }

    /** A unique id survives a change of the mask. If the provider reuses ids, equal calls differ in how many precede them. */
    private @Nullable Plan plannerOf(RecordedMessage.Call call, long preceding, Plan request) {
        List<Plan> planners = plannersOf(call.id());
        return planners.stream()
                .filter(one -> one.respondedAt < request.asked.sequence() && one.index < request.index)
                .filter(one -> planners.size() == 1
                        || (one.calls.contains(call) && count(one, call) == preceding && request.hasInputOf(one)))
                .max(Comparator.comparing(request::isOnTrackOf)
                        .thenComparing(request::beginsLike)
                        .thenComparingLong(one -> one.lastWorkedOnBy(request.asked))
                        .thenComparingInt(one -> one.index))
                .orElse(null);
    }

    private long count(Plan plan, RecordedMessage.Call call) {
        return counted.computeIfAbsent(plan, same -> new HashMap<>())
                .computeIfAbsent(
                        call,
                        same -> plan.messages.stream()
                                .filter(one -> one.calls().contains(call))
                                .count());
    }
}
