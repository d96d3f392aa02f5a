package io.statehouse.cluster.chaos.workload;

import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.RequestedPoint;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.command.KeyOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** W2: callers add unique elements and occasionally read all of them. No acknowledged element may be lost. */
public final class SetLoad extends Workload {
    /** Keeps scans small, because the check costs scans times elements. */
    private static final int ELEMENTS_PER_SET_MAX = 400;

    private static final int SCAN_PERCENT = 3;
    private static final int ELEMENTS_AT_ONCE_MAX = 3;

    private final AtomicLong elements = new AtomicLong();

    /** Uses four processes, because many cases have no other workload and need enough callers. */
    public SetLoad() {
        super(Load.SET, "set", 4);
    }

    @Override
    void prepare(Desk desk) {
        add(desk, 1);
    }

    @Override
    Actor hire(Desk desk) {
        return () -> {
            if (desk.chance(SCAN_PERCENT)) {
                var _ = desk.anyClient().ask(scan(elements.get()));
            } else {
                add(desk, 1 + desk.random().nextInt(ELEMENTS_AT_ONCE_MAX));
            }
        };
    }

    private void add(Desk desk, int count) {
        long first = elements.getAndAdd(count);
        List<KeyOperation> operations = new ArrayList<>();
        for (long element = first; element < first + count; element++) {
            operations.add(Words.put(set(element).key("element-" + element), element));
        }
        var _ = desk.commit(operations);
    }

    private static Request.Scan scan(long element) {
        return new Request.Scan(set(element), "", RequestedPoint.LATEST);
    }

    private static Agent set(long element) {
        return Words.agent("set-" + element / ELEMENTS_PER_SET_MAX);
    }

    @Override
    public List<Request.Question> lastQuestions() {
        List<Request.Question> questions = new ArrayList<>();
        for (long first = 0; first < elements.get(); first += ELEMENTS_PER_SET_MAX) {
            questions.add(scan(first));
        }
        return questions;
    }
}
