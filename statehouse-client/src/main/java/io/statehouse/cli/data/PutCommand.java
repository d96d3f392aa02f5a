package io.statehouse.cli.data;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.InputText;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.input.UsageError;
import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.StateKey;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "put",
        description = "Puts a JSON value.",
        footer = {
            "",
            "Examples:",
            "  statehousectl put ada plan '{\"step\": 1}'",
            "  statehousectl put ada plan @plan.json --expect-version 3 --label step=review",
            "  date +%%s | statehousectl put ada seen - --if-absent",
            "  statehousectl put ada photo @photo.png --content-type image/png --ttl 30d"
        })
public final class PutCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "AGENT", description = "The agent.")
    String agent = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
    String key = "";

    @Parameters(index = "2", paramLabel = "JSON|-|@FILE", description = "The value, or - to read stdin, or @FILE.")
    String value = "";

    @Option(names = "--skip-existing", description = "Do nothing if the key holds a value (--if-absent fails instead).")
    boolean isSkipping;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "The value expires after this time: 90s, 15m, 12h, 30d.")
    @Nullable
    String timeToLive;

    @Option(
            names = "--content-type",
            paramLabel = "TYPE",
            description = "Store the input as bytes of this media type, such as image/png; get -o writes them back.")
    String contentType = "";

    @Mixin
    WriteOptions options = new WriteOptions();

    @Override
    public void run() throws IOException {
        StateKey where = StateKey.of(agent, key);
        Commit commit = options.complete(
                put(where, contentType.isEmpty() ? InputText.argument(value, session.in()) : bytes()), where);
        WriteOptions.report(
                session.client().commit(commit), commit.id() != null, session, "skipped: the key already has a value");
    }

    private Commit.Builder put(StateKey where, Json json) {
        if (timeToLive == null) {
            return isSkipping
                    ? Commit.builder().putIfAbsent(where, json)
                    : Commit.builder().put(where, json);
        }
        Duration life = OptionValues.age(timeToLive, "--ttl");
        return isSkipping
                ? Commit.builder().putIfAbsent(where, json, life)
                : Commit.builder().put(where, json, life);
    }

    private Json bytes() throws IOException {
        if (!value.equals("-") && !value.startsWith("@")) {
            throw new UsageError("--content-type requires input from @FILE or stdin (-)");
        }
        byte[] content = value.equals("-")
                ? session.in().readNBytes(InputText.BYTES_MAX)
                : Files.readAllBytes(InputText.path(value.substring(1)));
        try {
            return Json.ofBytes(contentType, content);
        } catch (IllegalArgumentException e) {
            throw new UsageError(String.valueOf(e.getMessage()), e);
        }
    }
}
