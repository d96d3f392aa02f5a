package io.statehouse.node.erasure;

import io.statehouse.node.agent.budget.LabelBudgets;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.session.HoldScopes;
import io.statehouse.node.error.Refusals;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.ErasureTarget;
import java.util.List;

/** Data that a caller wants erased. Objects of the agent layer span several keys, which {@link ErasurePlan} finds. */
public sealed interface RequestedTarget {
    /** Keys that the core can erase as they are. */
    record Keys(ErasureTarget target) implements RequestedTarget {}

    /** An event session, with its tool results, approvals and pauses. */
    record Session(String id) implements RequestedTarget {}

    /** The entries that the commits of the other targets wrote to an agent. */
    record Index(String agentId) implements RequestedTarget {}

    /** The result of a tool call. */
    record ToolCall(String key) implements RequestedTarget {}

    /** An approval request with its decision. */
    record Approval(String id) implements RequestedTarget {}

    /** A label outside its sessions: its budgets, spending, totals and lifted hold. {@link LabelSearch} finds the sessions. */
    record Label(String name, String value) implements RequestedTarget {
        /** Parses {@code NAME=VALUE}. */
        public static Label parse(String text) {
            int equals = text.indexOf('=');
            if (equals < 1 || equals == text.length() - 1) {
                throw Refusals.invalid("label", "not NAME=VALUE, such as user=u-42");
            }
            String value = text.substring(equals + 1);
            if (value.equals(LabelBudgets.ANY_VALUE)) {
                throw Refusals.invalid("label", "* is not a wildcard in an erasure; name one value");
            }
            return new Label(text.substring(0, equals), value);
        }

        String text() {
            return name + "=" + value;
        }

        Key holdKey(Keyspace keyspace) {
            return HoldScopes.key(
                    keyspace, new HoldScopes().labels(List.of(text())).hashes().getFirst());
        }
    }
}
