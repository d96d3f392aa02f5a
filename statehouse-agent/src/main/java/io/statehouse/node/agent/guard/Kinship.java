package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.run.Attempts;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.proto.agent.ToolContract.ToolStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Relates an earlier guarded step to the one that is being decided. They are compared where their paths through the subagents part.
 */
final class Kinship {
    /** The standing of the earlier step. A call with several steps has the first standing that any of them has. */
    enum Standing {
        /** The model knew its result when it planned the new call. */
        KNOWN,
        /** It was planned beside the new call, or its result has been held without a break. */
        SEPARATE,
        /** Its result was lost, so the new call may be its repetition. */
        ORPHANED,
        /** Its conversation may still be going on or have been kept, so only a person can say that the new call repeats it. */
        DOUBTFUL;

        boolean isAccountedFor() {
            return this == KNOWN || this == SEPARATE;
        }
    }

    private final SessionChange change;
    private final Outline outline;
    private final PlannedStep step;
    private final boolean isEqual;

    /** Both paths, from the first steps in which they differ. One is empty if its step encloses the other. */
    private final List<PlannedStep> theirs;

    private final List<PlannedStep> ours;

    /** @param isEqual whether both have the same tool and arguments */
    Kinship(SessionChange change, Outline outline, PlannedStep step, boolean isEqual) {
        this.change = change;
        this.outline = outline;
        this.step = step;
        this.isEqual = isEqual;
        this.theirs = step.path();
        this.ours = outline.own().path();
        theirs.removeAll(outline.own().path());
        ours.removeAll(step.path());
    }

    Standing standing() {
        if (theirs.isEmpty() || ours.isEmpty() || earlier().plan.equals(plan())) {
            return Standing.SEPARATE;
        }
        if (isShown() && isTold() && isPassedUp()) {
            return seen();
        }
        if (!step.run().equals(outline.now().run())) {
            return inOtherRun();
        }
        return isShown() || (earlier().result != null && !isPassedUp()) ? Standing.ORPHANED : unseen();
    }

    private PlannedStep earlier() {
        return theirs.getFirst();
    }

    private Plan plan() {
        return ours.getFirst().plan;
    }

    private Conversations scope() {
        return outline.inside(earlier().parent);
    }

    private boolean isShown() {
        return scope().continues(plan(), earlier().plan);
    }

    /** Returns the requests that lead from the earlier plan to the new one. */
    private List<Plan> between() {
        return scope().before(plan())
                .filter(one -> !one.equals(earlier().plan) && scope().continues(one, earlier().plan))
                .toList();
    }

    /** The text in place of a result may be a timeout, or say that the outcome is unknown. */
    private boolean isTold() {
        Plan first = between().getFirst();
        PlannedStep.Result result = earlier().result;
        if (earlier().hasResultBefore(first)
                && first.asked.run().equals(earlier().run())) {
            return true;
        }
        ToolRecord record = earlier().guarded == null ? null : earlier().guarded.effect();
        String stored = record == null || record.status() != ToolStatus.SUCCEEDED
                ? null
                : RecordedMessage.fingerprint(record.output());
        return Stream.of(first, plan())
                .map(one -> scope().shownResult(one, earlier()))
                .filter(Objects::nonNull)
                .anyMatch(shown -> shown.equals(stored) || (result != null && shown.equals(result.fingerprint())));
    }

    /** Returns whether each tool that encloses the earlier step has returned knowing its result. */
    private boolean isPassedUp() {
        for (int level = 1; level < theirs.size(); level++) {
            PlannedStep outer = theirs.get(level - 1);
            PlannedStep.Result result = outer.result;
            Holding holding = new Holding(outline.inside(outer), theirs.get(level));
            // A tool may return while its subagent goes on in the background.
            if (result == null
                    || result.isError()
                    || (result.at().sequence() > theirs.get(level).plan.asked.sequence()
                            && !holding.isPassedOnAt(result.at()))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Judges a step whose result is among the messages. A model that gets the run's input again may plan even the calls that it
     * sees in the history. The application may resend it, and so may a framework that resumes a turn by starting it again.
     */
    private Standing seen() {
        Plan theirPlan = earlier().plan;
        PlannedStep.Result result = earlier().result;
        long attempt = Math.min((result == null ? theirPlan.asked : result.at()).attempt(), reachedIn());
        if (!step.run().equals(outline.now().run()) || !scope().showsInEarlierTurn(plan(), theirPlan)) {
            return Standing.KNOWN;
        }
        Plan next = between().stream()
                .filter(one -> scope().showsInEarlierTurn(one, theirPlan))
                .findFirst()
                .orElseThrow();
        if (next.asked.attempt() <= attempt || !next.repeatsInputOf(startOf(theirPlan))) {
            return Standing.KNOWN;
        }
        if (attempts().isResentAfter(theirPlan.asked.attempt())
                || !new Holding(scope(), earlier()).isAnsweredBefore(next.asked)) {
            return Standing.ORPHANED;
        }
        // A graph may repeat a message after its answer, but so may a worker that took the answer for an earlier
        // turn's.
        return attempts().hasOnlyPausedAfter(attempt) ? Standing.KNOWN : Standing.DOUBTFUL;
    }

    /** Results are not fenced, so one may be recorded during a later attempt than the one that made its call. */
    private long reachedIn() {
        return step.guarded == null ? Long.MAX_VALUE : step.guarded.reached().attempt();
    }

    private Attempts attempts() {
        return outline.attempts(outline.now().run());
    }

    /** Judges a step of this run whose result is not among the messages. */
    private Standing unseen() {
        Holding holding = new Holding(scope(), earlier());
        Plan theirPlan = earlier().plan;
        boolean isAnswered = holding.isAnsweredBefore(plan().moments.getFirst());
        boolean hasSameInput = plan().isRecorded() && plan().input().equals(theirPlan.input());
        if (isHeld(holding)) {
            boolean startsOver = hasSameInput
                    && !isAnswered
                    && plan().isOnTrackOf(theirPlan)
                    && (isEqual || startOf(plan()).hasRequestOf(startOf(theirPlan)));
            if (!startsOver) {
                return Standing.SEPARATE;
            }
            return holding.isActiveAfter(startOf(plan()).asked) ? Standing.DOUBTFUL : Standing.ORPHANED;
        }
        long attempt = theirPlan.asked.attempt();
        if (earlier().parent != null
                || theirPlan.isReplaced
                || holding.hasFailed()
                || attempts().isResentAfter(attempt)) {
            return Standing.ORPHANED;
        }
        // The framework may have kept the outcome of a conversation that has ended, and gone on to another.
        boolean mayBeKept = isAnswered || !theirPlan.isRecorded();
        if (!isEqual && !hasSameInput && attempts().hasOnlyPausedAfter(attempt)) {
            return Standing.SEPARATE;
        }
        return mayBeKept ? Standing.DOUBTFUL : Standing.ORPHANED;
    }

    private boolean isHeld(Holding holding) {
        Plan theirPlan = earlier().plan;
        if (plan().isRecorded() && plan().request.equals(theirPlan.request)) {
            return false;
        }
        // A checkpoint may lag, so the plans that both conversations share prove nothing.
        boolean isLater = scope().before(plan())
                .filter(one -> !scope().continues(theirPlan, one))
                .flatMap(one -> one.moments.stream())
                .anyMatch(holding::isHeldAt);
        boolean isOtherBranch = !plan().branch.isEmpty() && !plan().branch.equals(theirPlan.branch);
        boolean isParallel = scope().plans().stream()
                .filter(one -> one.equals(plan()) || (isOtherBranch && one.isOnTrackOf(plan())))
                .anyMatch(one -> holding.isHeldAround(one.asked));
        return isLater || isParallel || holding.isHeldAt(outline.now());
    }

    private Plan startOf(Plan plan) {
        return scope().before(plan)
                .filter(one -> one.asked.run().equals(plan.asked.run()))
                .findFirst()
                .orElse(plan);
    }

    /** Judges a step of another run whose result the model was not told. */
    private Standing inOtherRun() {
        StoredRun other = StoredRun.find(change.view(), change.keys(), step.run());
        RunStatus status = other == null ? RunStatus.COMPLETED : other.status();
        if (isShown() && !earlier().hasResultBefore(plan())) {
            return Standing.ORPHANED;
        }
        if (ToolRuns.mayBeCallerOf(step.run(), outline.now().run()) && (isEqual || step.parent != null)) {
            return Standing.DOUBTFUL;
        }
        if (status == RunStatus.RUNNING || status == RunStatus.COMPLETED) {
            boolean isOver = status == RunStatus.COMPLETED
                    && !new Holding(scope(), earlier()).isActiveAfter(startOf(plan()).asked);
            return !isOver && (isEqual || isShown()) ? Standing.DOUBTFUL : Standing.SEPARATE;
        }
        boolean isReceived = isPassedUp()
                && scope().after(earlier().plan)
                        .anyMatch(one -> one.respondedAt > 0
                                && earlier().hasResultBefore(one)
                                && one.asked.run().equals(step.run()));
        return isReceived && !isEqual && !isSameConversation() ? Standing.SEPARATE : Standing.ORPHANED;
    }

    /** A summary replaces a plan's input, so the requests with which both runs began count too. */
    private boolean isSameConversation() {
        Optional<Set<String>> began = firstInput(step.run());
        return plan().input().equals(earlier().plan.input())
                || (began.isPresent() && began.equals(firstInput(outline.now().run())));
    }

    private Optional<Set<String>> firstInput(String run) {
        return outline.inside(null).plans().stream()
                .filter(one -> one.isRecorded() && one.asked.run().equals(run))
                .findFirst()
                .map(Plan::input);
    }

    /** Returns whether both were planned from the same messages, as were the calls that enclose them. */
    boolean hasSameMessages() {
        int last = ours.size() - 1;
        return theirs.size() == ours.size() && last >= 0 && matchedLevels() >= last && hasSameMessagesAt(last);
    }

    /** Returns whether the model saw the earlier call itself, before that had a result. */
    boolean wasLeftOpen() {
        return theirs.size() == 1 && ours.size() == 1 && isShown() && !earlier().hasResultBefore(plan());
    }

    /** A call of a plan that leads to the new call, and the earlier step that it repeats. */
    record Counterpart(Plan plan, int position, PlannedStep repeated) {}

    /** Returns another call that is planned beside the new one and will meet the earlier step, or null. */
    @Nullable
    Counterpart counterpart() {
        int level = matchedLevels();
        if (level == Math.min(ours.size(), theirs.size()) || !hasSameMessagesAt(level)) {
            return null;
        }
        Plan plan = ours.get(level).plan;
        int position = plan.counterpartOf(theirs.get(level));
        boolean isPending = plan.steps.stream()
                .noneMatch(one -> one.position == position
                        && (one.result != null || (one.guarded != null && one.guarded.effectKey() != null)));
        return position >= 0 && isPending ? new Counterpart(plan, position, theirs.get(level)) : null;
    }

    private int matchedLevels() {
        return (int) IntStream.range(0, Math.min(ours.size(), theirs.size()))
                .takeWhile(level -> hasSameMessagesAt(level)
                        && ours.get(level).plan.counterpartOf(theirs.get(level)) == ours.get(level).position)
                .count();
    }

    private boolean hasSameMessagesAt(int level) {
        return ours.get(level).plan.hasMessagesOf(theirs.get(level).plan);
    }
}
