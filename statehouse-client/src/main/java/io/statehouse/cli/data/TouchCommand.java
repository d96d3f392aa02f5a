package io.statehouse.cli.data;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.input.UsageError;
import io.statehouse.client.Commit;
import io.statehouse.client.CommitResult;
import io.statehouse.client.StateKey;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "touch",
        description = "Sets or removes the time to live of a key, without sending the value.",
        footer = {
            "",
            "Examples:",
            "  statehousectl touch ada cache --ttl 1h",
            "  statehousectl touch ada cache --no-ttl"
        })
public final class TouchCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "AGENT", description = "The agent.")
    String agent = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
    String key = "";

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "The value expires this long from now: 90s, 15m, 12h, 30d.")
    String timeToLive = "";

    @Option(names = "--no-ttl", description = "The value never expires.")
    boolean isForGood;

    @Override
    public void run() {
        if (timeToLive.isEmpty() != isForGood) {
            throw new UsageError("specify --ttl TIME or --no-ttl");
        }
        @Nullable Duration life = isForGood ? null : OptionValues.age(timeToLive, "--ttl");
        CommitResult result = session.client()
                .commit(Commit.builder().touch(StateKey.of(agent, key), life).build());
        if (result.versions().get(0) == 0) {
            session.output()
                    .failure("Key not found: " + key + " of agent " + agent + " in namespace " + session.namespace());
            exit = CommandExit.ERROR;
            return;
        }
        WriteOptions.report(result, false, session);
    }
}
