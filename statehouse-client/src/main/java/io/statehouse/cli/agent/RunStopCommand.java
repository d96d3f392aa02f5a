package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.output.Plural;
import io.statehouse.proto.agent.RunControlContract;
import io.statehouse.proto.agent.RunControlContract.StopRuns;
import io.statehouse.proto.agent.RunControlContract.StoppedRuns;
import io.statehouse.proto.agent.RunLifecycleContract.RunInfo;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code runs stop} command. */
@Command(
        name = "stop",
        description = "Stops a session's running, waiting and queued runs. Guarded calls in flight finish.",
        footer = {"", "Example:", "  statehousectl runs stop chat-7 --reason 'wrong question'"})
final class RunStopCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "SESSION", description = "The session.")
    String sessionId = "";

    @Mixin
    StopOptions stop = new StopOptions();

    @Mixin
    AgentWrite write = new AgentWrite();

    @Override
    public void run() {
        Response<StoppedRuns> response =
                write.execute(session, RunControlContract.STOP, new StopRuns(sessionId, stop.reason, stop.by));
        List<String> ids = response.value().runs().stream().map(RunInfo::id).toList();
        printResult(
                response.json(),
                ids.isEmpty()
                        ? "Nothing to stop: session '" + sessionId + "' has no unfinished runs in namespace '"
                                + session.namespace() + "'"
                        : "Stopped " + Plural.of(ids.size(), "run") + ": " + String.join(", ", ids));
    }
}
