package io.statehouse.node.agent.totals;

import io.statehouse.proto.agent.ReviewContract.CallKind;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.command.KeyOperation;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects one commit's writes to {@code @run-review}, with one add for each group and day. */
public final class TotalsUpdate {
    private final Agent review;
    private final List<KeyOperation> writes = new ArrayList<>();
    private final Map<GroupDay, Sums> sums = new LinkedHashMap<>();
    private final Map<GroupDay, Histogram> times = new LinkedHashMap<>();

    private record GroupDay(Group group, LocalDate day) {}

    public TotalsUpdate(Agent review) {
        this.review = review;
    }

    /** Counts and logs the calls of a commit. */
    public void addCalls(CallLog.Item item) {
        if (item.calls().isEmpty()) {
            return;
        }
        writes.add(item.append(review));
        LocalDate day = ReviewKeys.day(item.millis());
        for (CountedCall call : item.calls()) {
            Group.of(call.agent(), call.labels())
                    .forEach(group -> sums(group, day).add(call.sums()));
            if (call.name() != null) {
                Group callee = (call.kind() == CallKind.MODEL ? Dimension.MODEL : Dimension.TOOL).group(call.name());
                addTimed(callee, day, call);
            }
            if (call.node() != null) {
                addTimed(Dimension.NODE.group(call.node()), day, call);
            }
        }
    }

    private void addTimed(Group group, LocalDate day, CountedCall call) {
        sums(group, day).add(call.sums());
        if (call.durationMs() > 0) {
            times(group, day).add(call.durationMs(), 1);
        }
    }

    /** Replaces a run in the index and in the totals, so that a run that ends twice counts once. */
    public void replaceRun(@Nullable IndexedRun before, IndexedRun after, String agent, Map<String, String> labels) {
        if (after.equals(before)) {
            return;
        }
        writes.addAll(after.replace(review, before));
        for (Group group : Group.of(Group.counted(agent), labels)) {
            if (before != null) {
                countRun(group, before, -1);
            }
            countRun(group, after, 1);
        }
    }

    private void countRun(Group group, IndexedRun run, int count) {
        boolean isFailed = run.status() == RunStatus.FAILED;
        sums(group, run.day()).add(Sums.Counter.RUNS, count).add(Sums.Counter.FAILED_RUNS, isFailed ? count : 0);
        if (isFailed || run.status() == RunStatus.COMPLETED) {
            times(group, run.day()).add(run.durationMs(), count);
        }
    }

    private Sums sums(Group group, LocalDate day) {
        return sums.computeIfAbsent(new GroupDay(group, day), absent -> new Sums());
    }

    private Histogram times(Group group, LocalDate day) {
        return times.computeIfAbsent(new GroupDay(group, day), absent -> new Histogram());
    }

    public List<KeyOperation> operations() {
        List<KeyOperation> operations = new ArrayList<>(writes);
        sums.forEach((at, amounts) -> {
            if (!amounts.isZero()) {
                operations.add(at.group.add(review, at.day, amounts));
            }
        });
        times.forEach((at, counts) -> {
            if (!counts.isEmpty()) {
                operations.add(new KeyOperation.Edit(
                        at.group.timesKey(review, at.day), KeyOperation.Change.ADD, counts.toJson()));
            }
        });
        return operations;
    }
}
