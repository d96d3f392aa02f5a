package io.statehouse.node.agent.guard;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The stretches of a run during which a step's result was held: those in which its conversation, or one that followed it, was at
 * work. A stretch ends with its attempt, or when the conversation or an enclosing tool or task fails.
 */
final class Holding {
    private final Conversations scope;
    private final PlannedStep step;
    private final NavigableSet<Long> failures = new TreeSet<>();

    /** The first sequence number at which the result was held in each stretch. */
    private final Map<Moment, Long> since = new HashMap<>();

    private final long answeredAt;

    Holding(Conversations scope, PlannedStep step) {
        this.scope = scope;
        this.step = step;
        this.answeredAt = conversation()
                .filter(Plan::isAnswer)
                .mapToLong(plan -> plan.respondedAt)
                .min()
                .orElse(Long.MAX_VALUE);
        failures.addAll(failures());
        step.plan.tasks.keySet().forEach(this::addRetriesOf);
        List<Plan> heirs = new ArrayList<>(List.of(step.plan));
        for (Plan plan : scope.plans().subList(step.plan.index, scope.plans().size())) {
            boolean isHolding = heirs.stream().anyMatch(heir -> scope.continues(plan, heir));
            if (!isHolding && follows(plan)) {
                heirs.add(plan);
                isHolding = true;
            }
            if (isHolding) {
                plan.moments.forEach(moment -> since.merge(stretchOf(moment), moment.sequence(), Math::min));
            }
        }
    }

    private Stream<Plan> conversation() {
        return scope.after(step.plan).filter(plan -> plan.asked.run().equals(step.plan.asked.run()));
    }

    /** An error that a retry has overcome is no failure. */
    private List<Long> failures() {
        List<Long> found = new ArrayList<>();
        step.path().stream().filter(one -> !one.equals(step)).forEach(one -> found.addAll(one.errors));
        conversation().forEach(plan -> {
            if (plan.respondedAt == 0 && plan.failedAt > 0) {
                found.add(plan.failedAt);
            }
            plan.steps.stream().filter(one -> one.result == null).forEach(one -> found.addAll(one.errors));
        });
        return found;
    }

    /** A task's error is not recorded, but it precedes the first request of the retry. */
    private void addRetriesOf(String task) {
        Plan previous = step.plan;
        for (Plan plan : scope.plans().subList(step.plan.index, scope.plans().size())) {
            Long number = plan.tasks.get(task);
            if (number != null) {
                // Each attempt of the run counts from 1.
                boolean isCounting = plan.asked.attempt() == previous.asked.attempt();
                if (number > (isCounting ? previous.tasks.getOrDefault(task, 1L) : 1)) {
                    failures.add(plan.asked.sequence() - 1);
                }
                previous = plan;
            }
        }
    }

    /** A summary continues the track with other messages, and a graph's next node starts after the answer. */
    private boolean follows(Plan plan) {
        return (plan.isOnTrackOf(step.plan) || !step.plan.isRecorded() || isAnsweredBefore(plan.asked))
                && plan.moments.stream().anyMatch(this::isHeldAt);
    }

    private Moment stretchOf(Moment moment) {
        return new Moment(
                moment.run(), moment.attempt(), Objects.requireNonNullElse(failures.lower(moment.sequence()), 0L));
    }

    boolean isHeldAt(Moment moment) {
        return since.getOrDefault(stretchOf(moment), Long.MAX_VALUE) <= moment.sequence();
    }

    /** Returns whether the result was held at any time in the stretch of a moment, also after it. */
    boolean isHeldAround(Moment moment) {
        return since.containsKey(stretchOf(moment));
    }

    boolean isAnsweredBefore(Moment moment) {
        return answeredAt < moment.sequence();
    }

    boolean hasFailed() {
        return failures.higher(step.plan.asked.sequence()) != null;
    }

    /** Returns whether a tool that returned at this moment did so knowing the result. */
    boolean isPassedOnAt(Moment moment) {
        return isHeldAt(moment)
                || (isAnsweredBefore(moment)
                        && failures.subSet(answeredAt, moment.sequence()).isEmpty());
    }

    /** Returns whether the conversation has gone on after a moment, or still waits for a model or a tool. */
    boolean isActiveAfter(Moment moment) {
        return conversation()
                .anyMatch(plan -> plan.respondedAt > moment.sequence()
                        || (plan.respondedAt == 0 && plan.failedAt == 0)
                        || plan.steps.stream()
                                .anyMatch(one -> one.result == null
                                        ? one.errors.isEmpty()
                                        : one.result.at().sequence() > moment.sequence()));
    }
}
