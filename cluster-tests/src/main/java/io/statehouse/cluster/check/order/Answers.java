package io.statehouse.cluster.check.order;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.CallText;
import io.statehouse.cluster.check.history.ReplayedCommit;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.cluster.check.history.Response.Row;
import io.statehouse.cluster.check.order.CommitOrder.Held;
import io.statehouse.cluster.check.verdict.Anomaly;
import io.statehouse.cluster.check.verdict.Findings;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.event.KeyEvent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** Checks that each response is the one that the total order of commits implies. */
final class Answers {
    private final CommitOrder order;
    private final Findings findings;

    Answers(CommitOrder order, Findings findings) {
        this.order = order;
        this.findings = findings;
    }

    /**
     * Checks that an acknowledged commit is at its reported position and, for a one-shot commit, matches the request.
     */
    void judgeAcknowledged(Call call, TxnId id, CommitTs committed) {
        ReplayedCommit found = order.find(id);
        if (found == null) {
            if (committed.value() <= order.lastTs()) {
                findings.add(Anomaly.LOST_WRITE, "no commit of this transaction:", call);
            }
        } else if (!found.commitTs().equals(committed)) {
            reportOther(call, found);
        } else if (call.request() instanceof Request.Commit commit
                && call.response() instanceof Response.Committed answer) {
            judge(call, commit, answer, found);
        }
    }

    private void judge(Call call, Request.Commit commit, Response.Committed committed, ReplayedCommit found) {
        List<KeyEvent> expected = new ArrayList<>();
        for (int index = 0; index < commit.operations().size(); index++) {
            long version =
                    index < committed.versions().size() ? committed.versions().get(index) : 0;
            expected.add(CommitOrder.eventOf(commit.operations().get(index), version));
        }
        if (!found.events().equals(expected)) {
            reportOther(call, found);
        }
        long before = found.commitTs().value() - 1;
        for (CommitCondition condition : commit.conditions()) {
            Held held = order.at(condition.key(), before);
            if (!holds(condition, held)) {
                findings.add(
                        Anomaly.WRONG_ANSWER,
                        "%s held version %d of commit_ts %d, so a condition did not hold:"
                                .formatted(CallText.of(condition.key()), held.version(), held.commitTs()),
                        call);
            }
        }
    }

    private void reportOther(Call call, ReplayedCommit found) {
        findings.add(
                Anomaly.WRONG_ANSWER,
                "  " + CallText.of(call) + "\nbut it was committed as\n" + CommitOrder.text(found));
    }

    private static boolean holds(CommitCondition condition, Held held) {
        return switch (condition) {
            case CommitCondition.VersionEquals wanted -> held.version() == wanted.version();
            case CommitCondition.Exists exists -> held.value() != null;
            case CommitCondition.Absent absent -> held.value() == null;
            case CommitCondition.UnchangedSince since ->
                held.commitTs() <= since.commitTs().value();
            case CommitCondition.SumAtMost bound -> throw new IllegalArgumentException("no workload uses " + bound);
            case CommitCondition.AgentUnchangedSince since ->
                throw new IllegalArgumentException("no workload asks for " + since);
        };
    }

    /**
     * Checks that a conflict describes a state that existed at some time during the call.
     *
     * @param lowest the last commit acknowledged before the call
     * @param highest the first commit of a call that began after it
     */
    void judge(Call call, Response.Conflict conflict, long lowest, long highest) {
        long since = conflict.currentCommitTs().value();
        if (since > order.lastTs()) {
            return;
        }
        Held held = order.at(conflict.key(), since);
        boolean wasThere = held.commitTs() == since && held.version() == conflict.currentVersion();
        boolean wasThereThen = since < highest && order.nextChangeAfter(conflict.key(), since) > lowest;
        if (!wasThere || !wasThereThen) {
            findings.add(
                    Anomaly.WRONG_ANSWER,
                    "%s never was so between commit_ts %d and %d:"
                            .formatted(CallText.of(conflict.key()), lowest, highest),
                    call);
        }
    }

    /** Checks the result of a read or scan, and returns whether the call had such a result. */
    boolean judgeSeen(Call call) {
        if (call.isOk()
                && call.request() instanceof Request.Read read
                && call.response() instanceof Response.Found found) {
            judge(call, read, found);
            return true;
        }
        if (call.isOk()
                && call.request() instanceof Request.Scan scan
                && call.response() instanceof Response.Scanned scanned) {
            judge(call, scan, scanned);
            return true;
        }
        return false;
    }

    /** Checks that a read returned the key's value at its read timestamp. */
    private void judge(Call call, Request.Read read, Response.Found found) {
        long at = found.readTs().value();
        if (at > order.lastTs()) {
            return;
        }
        Held held = order.at(read.key(), at);
        boolean fits = Objects.equals(held.value(), found.value())
                && held.version() == found.version()
                && held.commitTs() == found.commitTs().value();
        if (!fits) {
            findings.add(
                    Anomaly.WRONG_ANSWER,
                    "at commit_ts %d %s held %s, version %d of commit_ts %d:"
                            .formatted(
                                    at,
                                    CallText.of(read.key()),
                                    CallText.shown(held.value()),
                                    held.version(),
                                    held.commitTs()),
                    call);
        }
    }

    /** Checks that a scan returned exactly the keys with a value at its read timestamp, in byte order. */
    private void judge(Call call, Request.Scan scan, Response.Scanned scanned) {
        long at = scanned.readTs().value();
        if (at > order.lastTs()) {
            return;
        }
        List<Row> expected = rowsAt(scan.agent(), scan.prefix(), at);
        if (!expected.equals(scanned.rows())) {
            findings.add(
                    Anomaly.STATE_DIFFERS,
                    "at commit_ts %d: %s".formatted(at, difference(expected, scanned.rows())),
                    call);
        }
    }

    private List<Row> rowsAt(Agent agent, String prefix, long at) {
        List<Row> rows = new ArrayList<>();
        for (Key key : order.keysOf(agent)) {
            Held held = order.at(key, at);
            var value = held.value();
            if (value != null && key.name().startsWith(prefix)) {
                rows.add(new Row(key.name(), value, held.version(), new CommitTs(held.commitTs())));
            }
        }
        rows.sort(Comparator.comparing(row -> row.name().getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned));
        return rows;
    }

    private static String difference(List<Row> expected, List<Row> actual) {
        int index = 0;
        while (index < expected.size()
                && index < actual.size()
                && expected.get(index).equals(actual.get(index))) {
            index++;
        }
        return "row %d should be %s and is %s".formatted(index, text(expected, index), text(actual, index));
    }

    private static String text(List<Row> rows, int index) {
        if (index >= rows.size()) {
            return "none";
        }
        Row row = rows.get(index);
        return "%s = %s, version %d of commit_ts %s"
                .formatted(row.name(), CallText.shown(row.value()), row.version(), row.commitTs());
    }
}
