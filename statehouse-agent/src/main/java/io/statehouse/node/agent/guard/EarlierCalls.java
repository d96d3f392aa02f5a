package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.run.UndeliveredClaims;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.agent.GuardContract.BeginGuard;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rule for calls that a model plans again: an earlier effect must be accounted for, adopted, or shown to a person.
 *
 * <p>The facts come from the session's events, which are read only if there may be such an effect.
 */
final class EarlierCalls {
    /** The numbers of latest events to try, before the whole run is read. */
    private static final List<Integer> RECENT_EVENTS = List.of(100, 1_000);

    private static final int EVENTS_MAX = 10_000;

    /** The most claims that one decision marks as delivered. */
    private static final int DELIVERED_MAX = 32;

    private final SessionChange change;
    private final BeginGuard request;
    private final StoredRun run;
    private final Set<String> displaced;
    private final @Nullable ToolRuns runs;
    private @Nullable List<Earlier> found;
    private boolean isRunAccountedFor;

    /** A guarded call, and its standing by each of its steps. */
    private record Earlier(
            GuardedCall call,
            List<PlannedStep> steps,
            List<Kinship> kinships,
            Kinship.Standing standing,
            boolean isOwnStep) {
        String tool() {
            return steps.getFirst().call().tool();
        }
    }

    EarlierCalls(SessionChange change, BeginGuard request, StoredRun run) {
        this.change = change;
        this.request = request;
        this.run = run;
        this.displaced = new LinkedHashSet<>(Defaults.orEmpty(request.displaced()));
        this.runs = request.key() == null ? new ToolRuns(change, request.tool(), run) : null;
    }

    /** Notes that the call has an effect now, which later calls must account for. */
    void noteEffect(GuardedCall call) {
        if (runs != null) {
            runs.join();
        }
        if (found != null && unaccounted().noneMatch(one -> !one.call.is(call) && one.call.hasEffect())) {
            call.markAccounting();
        }
        all().stream()
                .filter(one -> one.standing == Kinship.Standing.KNOWN
                        && !one.call.run().equals(run.id()))
                .map(one -> one.call.effect())
                .filter(record -> record != null && record.isSettled())
                .limit(DELIVERED_MAX)
                .forEach(record -> new UndeliveredClaims(change).remove(record.tool(), record.key()));
    }

    /** Returns whether a client of release 0.3 reports that the call's latest plan was replaced. */
    boolean isDisplaced(GuardedCall call) {
        return displaced.contains(call.step());
    }

    /** Returns whether the events show that the new call is another than this one. */
    boolean isDistinct(GuardedCall call) {
        boolean isShown = runs != null
                && all().stream()
                        .anyMatch(one -> one.call.is(call)
                                && !one.isOwnStep
                                && (one.standing.isAccountedFor()
                                        || (one.standing == Kinship.Standing.DOUBTFUL
                                                && one.call.wasReachedBy(
                                                        request.call().run()))));
        return isShown || (runs != null && isRunAccountedFor && call.run().equals(run.id()));
    }

    /** Returns the equal calls that the new one may adopt; those with an effect come first. */
    Stream<GuardedCall> repeated() {
        if (isKeyedFunction()) {
            return Stream.empty();
        }
        CallOwner owner = CallOwner.of(request.call().agent(), run.user());
        Stream<Earlier> orphans = unaccounted()
                .filter(one -> runs == null || (one.standing == Kinship.Standing.ORPHANED && isPlannedAgain(one)))
                .filter(one ->
                        one.call.run().equals(run.id()) || (one.call.effectKey() != null && hasSameLabels(one.call)))
                .sorted(Comparator.comparing(one -> !one.call.hasEffect()));
        return Stream.concat(all().stream().filter(Earlier::isOwnStep), orphans)
                .filter(one -> isEqual(one.call, one.tool()) && owner.maySee(one.call.owner(), true))
                .map(Earlier::call);
    }

    /** Such a call is recognized by its key and its arguments, and not by a model's messages. */
    private boolean isKeyedFunction() {
        return runs == null && request.plan() == null;
    }

    /** A strict function inside a tool stands for the model's call of that tool, whose plan may have replaced another. */
    private boolean followsPlan() {
        return request.plan() != null
                || (Defaults.isTrue(request.policy().isStrict()) && new EnclosingCalls(change, request).plan() != null);
    }

    private static boolean isPlannedAgain(Earlier earlier) {
        return earlier.kinships.stream().anyMatch(one -> one.hasSameMessages() || one.wasLeftOpen());
    }

    private boolean hasSameLabels(GuardedCall call) {
        StoredRun other = StoredRun.find(change.view(), change.keys(), call.run());
        return other != null && other.labels().equals(run.labels());
    }

    /**
     * Returns the effects that the call may repeat, equal ones first. Between different tools, and for a call with a key, these
     * are only the effects of replaced plans.
     */
    List<GuardedCall> inQuestion(GuardedCall call) {
        Map<List<Object>, PlannedStep> expected = new HashMap<>();
        List<GuardedCall> effects = new ArrayList<>();
        for (Earlier one : unaccounted().filter(one -> one.call.hasEffect()).toList()) {
            boolean isRelevant = (runs != null && one.tool().equals(request.tool())) || isReplaced(one);
            if (isRelevant && !isExpected(one, expected)) {
                effects.add(one.call);
            }
        }
        effects.sort(Comparator.comparing(other -> !isEqual(other, request.tool())));
        Set<String> keys = new HashSet<>();
        return Stream.concat(effects.stream(), reportedAsDisplaced().filter(GuardedCall::hasEffect))
                .filter(other -> !other.is(call) && keys.add(Objects.requireNonNull(other.effectKey())))
                .toList();
    }

    /** Parallel calls start in any order. Each that has yet to start stands for one earlier step. */
    private static boolean isExpected(Earlier earlier, Map<List<Object>, PlannedStep> expected) {
        return earlier.kinships.reversed().stream()
                .map(Kinship::counterpart)
                .filter(Objects::nonNull)
                .anyMatch(one -> expected.computeIfAbsent(List.of(one.plan(), one.position()), same -> one.repeated())
                        .equals(one.repeated()));
    }

    /** Returns the run's calls whose plans were replaced, and which this attempt has not made. */
    Stream<GuardedCall> leftBehind() {
        Stream<Earlier> replaced = isKeyedFunction() && !followsPlan()
                ? Stream.empty()
                : unaccounted().filter(this::isReplaced);
        return Stream.concat(replaced.map(Earlier::call), reportedAsDisplaced());
    }

    private boolean isReplaced(Earlier earlier) {
        return earlier.call.run().equals(run.id())
                && !earlier.call.wasReachedBy(request.call().run())
                && earlier.steps.getLast().isReplaced();
    }

    private Stream<GuardedCall> reportedAsDisplaced() {
        return displaced.stream()
                .map(step -> GuardedCall.find(change, step))
                .filter(Objects::nonNull)
                .filter(other -> all().stream().noneMatch(one -> one.call.is(other) && isReplaced(one)))
                .filter(other -> other.run().equals(run.id())
                        && isDisplaced(other)
                        && !other.wasReachedBy(request.call().run()));
    }

    /** Several calls stand for one effect once a person has said that they are the same. */
    private Stream<Earlier> unaccounted() {
        Set<String> accounted = all().stream()
                .filter(one -> one.standing.isAccountedFor())
                .map(one -> one.call.effectKey())
                .filter(Objects::nonNull)
                .collect(Collectors.toCollection(HashSet::new));
        return all().stream()
                .filter(one -> !one.standing.isAccountedFor() && !accounted.contains(one.call.effectKey()));
    }

    private boolean isEqual(GuardedCall call, String tool) {
        return tool.equals(request.tool())
                && call.arguments().given().equals(request.arguments().given());
    }

    private List<Earlier> all() {
        if (found == null) {
            found = read();
        }
        return found;
    }

    private List<Earlier> read() {
        List<StoredRun> relevant = new ArrayList<>(runs == null ? List.of() : runs.ofUser());
        if (relevant.isEmpty() && (run.attempt() == 1 || (runs == null && !followsPlan()))) {
            return List.of();
        }
        relevant.add(run);
        Set<String> ids = relevant.stream().map(StoredRun::id).collect(Collectors.toSet());
        long first = relevant.stream().mapToLong(StoredRun::eventsBefore).min().orElseThrow();
        long last = Keys.version(change.view(), change.keys().events());
        for (int count : RECENT_EVENTS) {
            if (last - first > 2L * count && isAccountedAfter(last - count, ids)) {
                isRunAccountedFor = true;
                return List.of();
            }
        }
        if (last - first <= EVENTS_MAX) {
            return relate(new Outline(change, request, run, first), ids);
        }
        if (runs != null) {
            throw Refusals.limitExceeded("unkeyedCallEventsMax", EVENTS_MAX, last - first);
        }
        return List.of();
    }

    /** Returns whether the turn continues from a call that accounted for all effects before it, and has lost none since. */
    private boolean isAccountedAfter(long sequence, Set<String> ids) {
        Outline outline = new Outline(change, request, run, sequence);
        Plan plan = outline.own().plan;
        boolean isContinued = false;
        for (Earlier one : relate(outline, ids)) {
            PlannedStep step = one.steps.getLast();
            if (isContinued
                    && (!one.standing.isAccountedFor()
                            || (one.isOwnStep && !step.key.equals(request.call().step())))) {
                return false;
            }
            isContinued |= one.standing == Kinship.Standing.KNOWN
                    && one.tool().equals(request.tool())
                    && one.call.isAccountingAt(step.key)
                    && Objects.equals(step.parent, outline.own().parent)
                    && step.plan.steps.stream()
                            .allMatch(sibling -> sibling.errors.isEmpty() && sibling.hasResultBefore(plan))
                    && (one.call.wasReachedBy(request.call().run())
                            || !outline.inside(step.parent).showsInEarlierTurn(plan, step.plan));
        }
        return isContinued;
    }

    private List<Earlier> relate(Outline outline, Set<String> ids) {
        List<Earlier> related = new ArrayList<>();
        outline.calls().forEach((call, all) -> {
            List<PlannedStep> steps = all.stream()
                    .filter(step -> ids.contains(step.run()) || ids.contains(call.run()))
                    .toList();
            List<Kinship> kinships = steps.stream()
                    .map(step -> new Kinship(
                            change, outline, step, isEqual(call, step.call().tool())))
                    .toList();
            kinships.stream()
                    .map(Kinship::standing)
                    .min(Comparator.naturalOrder())
                    .ifPresent(standing ->
                            related.add(new Earlier(call, steps, kinships, standing, steps.contains(outline.own()))));
        });
        return related;
    }
}
