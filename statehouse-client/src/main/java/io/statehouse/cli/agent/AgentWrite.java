package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.command.CommandContext;
import io.statehouse.proto.agent.AgentMethod;
import picocli.CommandLine.Option;

/** The options of a command that writes through the agent layer. */
final class AgentWrite {
    @Option(
            names = "--txn-id",
            paramLabel = "ID",
            description = "Use this transaction id, which makes the command safe to retry.")
    String transactionId = "";

    <P extends Record, R> Response<R> execute(CommandContext context, AgentMethod<P, R> method, P params) {
        return AgentCalls.of(context).write(transactionId, method, params);
    }
}
