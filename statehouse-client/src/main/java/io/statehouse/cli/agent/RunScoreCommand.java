package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.command.CliCommand;
import io.statehouse.proto.agent.ReviewContract;
import io.statehouse.proto.agent.ReviewContract.ScoreRun;
import io.statehouse.proto.agent.ReviewContract.ScoredRun;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code runs score} command. */
@Command(
        name = "score",
        description = "Scores a run, replacing its score with the same name and author.",
        footer = {"", "Example:", "  statehousectl runs score chat-7 thumbs 0 --comment 'wrong order'"})
final class RunScoreCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "SESSION", description = "The session.")
    String sessionId = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "The name of the score.")
    String name = "";

    @Parameters(index = "2", paramLabel = "VALUE", description = "A number.")
    String value = "";

    @Option(names = "--run", paramLabel = "ID", description = "The run. Default: the session's latest.")
    @Nullable
    String runId;

    @Option(names = "--comment", paramLabel = "TEXT", description = "The comment to record.")
    @Nullable
    String comment;

    @Option(
            names = "--author",
            paramLabel = "NAME",
            description = "The name to record. Default: the name of the token.")
    @Nullable
    String author;

    @Mixin
    AgentWrite write = new AgentWrite();

    @Override
    public void run() {
        var request = new ScoreRun(sessionId, runId, name, ScoreText.value(value), comment, author);
        Response<ScoredRun> scored = write.execute(session, ReviewContract.SCORE, request);
        String run = scored.value().runId();
        printResult(
                scored.json(),
                "Scored " + (run == null ? "" : "run " + run + " of ") + "session " + sessionId + ": " + name + "="
                        + value);
    }
}
