package io.statehouse.cluster.chaos.workload;

import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.RequestedPoint;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import java.util.ArrayList;
import java.util.List;

/**
 * W9: historical reads are repeated later and on other nodes, and must always return the same result.
 *
 * <p>It changes one key continuously. If the bank workload is running, it also reads the bank's history.
 */
public final class TimeTravelLoad extends Workload {
    private static final int REMEMBERED_MAX = 64;
    private static final int WRITE_PERCENT = 30;
    private static final int AGAIN_PERCENT = 60;
    private static final Agent AGENT = Words.agent("calendar");

    /** Guarded by itself. */
    private final List<Request.Question> known = new ArrayList<>();

    public TimeTravelLoad() {
        super(Load.TIME_TRAVEL, "time-travel", 1);
    }

    @Override
    Actor hire(Desk desk) {
        return new Traveller(desk);
    }

    @Override
    public List<Request.Question> lastQuestions() {
        synchronized (known) {
            return List.copyOf(known);
        }
    }

    private final class Traveller implements Actor {
        private final Desk desk;
        private long today = 1;
        private long pages;

        Traveller(Desk desk) {
            this.desk = desk;
        }

        @Override
        public void act() {
            if (desk.chance(WRITE_PERCENT)) {
                var page = Words.put(AGENT.key("today"), ++pages);
                if (desk.commit(List.of(page)) instanceof Response.Committed committed) {
                    today = Math.max(today, committed.commitTs().value());
                }
            } else {
                Request.Question question = question();
                var _ = desk.anyNode().ask(question);
            }
        }

        private Request.Question question() {
            synchronized (known) {
                if (!known.isEmpty() && desk.chance(AGAIN_PERCENT)) {
                    return known.get(desk.random().nextInt(known.size()));
                }
                var at = new RequestedPoint.AtCommit(
                        new CommitTs(1 + desk.random().nextLong(today)));
                Request.Question made = desk.chance(50)
                        ? new Request.Read(AGENT.key("today"), at)
                        : new Request.Scan(BankLoad.BANK, "", at);
                if (known.size() >= REMEMBERED_MAX) {
                    known.remove(desk.random().nextInt(known.size()));
                }
                known.add(made);
                return made;
            }
        }
    }
}
