package io.statehouse.node.agent.guard;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A recorded tool call, in the tree of plans and subagents. */
final class PlannedStep {
    final String key;
    final Plan plan;

    /** The position among its plan's calls. */
    final int position;

    final @Nullable PlannedStep parent;

    /** The sequence numbers of its exceptions. */
    final List<Long> errors = new ArrayList<>();

    @Nullable
    Result result;

    /** Null unless the tool is guarded. */
    @Nullable
    GuardedCall guarded;

    record Result(Moment at, boolean isError, String fingerprint) {}

    PlannedStep(String key, Plan plan, int position, @Nullable PlannedStep parent) {
        this.key = key;
        this.plan = plan;
        this.position = position;
        this.parent = parent;
    }

    RecordedMessage.Call call() {
        return plan.calls.get(position);
    }

    /** Returns the enclosing steps, outermost first, and then this one. */
    List<PlannedStep> path() {
        List<PlannedStep> path = new ArrayList<>();
        for (PlannedStep step = this; step != null; step = step.parent) {
            path.addFirst(step);
        }
        return path;
    }

    /** Returns the run that recorded the result, or else the plan. */
    String run() {
        return result == null ? plan.asked.run() : result.at().run();
    }

    boolean hasResultBefore(Plan later) {
        return result != null && result.at().sequence() < later.asked.sequence();
    }

    boolean isReplaced() {
        return path().stream().anyMatch(step -> step.plan.isReplaced);
    }
}
