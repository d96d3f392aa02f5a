package io.statehouse.cluster.check.cycle;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.verdict.Checker;
import io.statehouse.cluster.check.verdict.Findings;
import io.statehouse.cluster.check.verdict.Verdict;
import java.util.ArrayList;
import java.util.List;

/**
 * C3: transactions on lists are strictly serializable.
 *
 * <p>Elements are unique and only appended, so a read of a list reveals the order of all earlier writes. The reads
 * imply dependency edges between transactions, and a cycle is a violation.
 */
public final class AppendChecker implements Checker {
    @Override
    public Verdict check(History history) {
        List<ListTransaction> transactions = new ArrayList<>();
        for (Call call : history.callsOf(Load.APPEND).toList()) {
            if (call.request() instanceof Request.Append append) {
                transactions.add(ListTransaction.of(call, append));
            }
        }
        Findings findings = new Findings();
        ListOrders orders = new ListOrders(transactions, findings);
        Graph graph = new GraphBuilder(transactions, orders).build();
        CycleText text = new CycleText(graph, transactions, orders);
        new CycleFinder(graph, (anomaly, cycle) -> findings.add(anomaly, "a cycle:\n" + text.of(cycle))).run();
        long examined =
                transactions.stream().filter(ListTransaction::isCommitted).count();
        return findings.verdict(examined);
    }
}
