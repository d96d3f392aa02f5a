package io.statehouse.cli.agent;

import io.statehouse.cli.command.CommandContext;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What a command may say about a call of the agent layer that changes something. */
final class AgentWrite {
    @Option(
            names = "--txn-id",
            paramLabel = "ID",
            description = "Use this transaction id, which makes the command safe to retry.")
    String transactionId = "";

    /** Calls a method and returns the JSON that it answers. */
    String execute(CommandContext session, String method, Map<String, ? extends @Nullable Object> params) {
        var agents = session.client().agentLayer();
        return (transactionId.isEmpty()
                        ? agents.execute(method, params)
                        : agents.execute(transactionId, method, params))
                .text();
    }
}
