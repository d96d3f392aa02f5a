package io.statehouse.cluster.check.agent;

import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.verdict.Anomaly;
import io.statehouse.cluster.check.verdict.Checker;
import io.statehouse.cluster.check.verdict.Findings;
import io.statehouse.cluster.check.verdict.Verdict;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * C12: a session's events are numbered 1, 2, 3 and so on, in real-time order, and each acknowledged event has the
 * number in its response. An event fenced by an older lease token never follows one fenced by a newer token.
 *
 * <p>Each event's payload has a unique number. Every session is read from its start at the end of the run.
 */
public final class SessionChecker implements Checker {
    @Override
    public Verdict check(History history) {
        List<AgentCall> calls = AgentCall.of(history, Load.SESSIONS);
        Map<String, EventRow> rows = new LinkedHashMap<>();
        for (AgentCall call : calls) {
            switch (call.method()) {
                case "events.append" ->
                    row(rows, call.params().text("session_id")).appends.add(call);
                case "events.read" -> row(rows, call.params().text("id")).note(call);
                default -> {
                    // Leases are checked below, and creating a session says nothing about its events.
                }
            }
        }
        Findings findings = new Findings();
        long examined = 0;
        for (EventRow row : rows.values()) {
            if (!row.isReadInTheEnd()) {
                return new Verdict.Undecided("no read of a session's events began after all appends");
            }
            row.judge(findings);
            examined += row.acknowledged();
        }
        return findings.verdict(examined + Grants.judge(calls, findings));
    }

    private static EventRow row(Map<String, EventRow> rows, String session) {
        return rows.computeIfAbsent(session, EventRow::new);
    }

    static void report(Findings findings, Anomaly anomaly, String what, AgentCall... calls) {
        findings.add(anomaly, what + "\n" + AgentCall.text(calls));
    }
}
