package io.statehouse.cli.data;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.input.CompleteFile;
import io.statehouse.cli.input.InputText;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.JsonText;
import io.statehouse.client.Entry;
import io.statehouse.client.Json;
import io.statehouse.client.Read;
import io.statehouse.client.ReadBatch;
import io.statehouse.client.StateKey;
import io.statehouse.proto.text.Printable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "get",
        description = "Shows the current or a past value of one or more keys, all at one commit_ts.",
        footer = {
            "",
            "Examples:",
            "  statehousectl get ada plan --pretty",
            "  statehousectl get ada plan draft",
            "  statehousectl get ada photo -o photo.png",
            "  statehousectl get ada plan --version 3",
            "  statehousectl get ada plan --at 2026-11-21T10:15:30Z --json"
        })
public final class GetCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "AGENT", description = "The agent.")
    String agent = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "KEY",
            description = "The key; several are shown one after another.")
    List<String> keys = new ArrayList<>();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description =
                    "Write the value to a file, or to stdout (-): as bytes if it was put with a content type, or as JSON.")
    String file = "";

    @Option(names = "--pretty", description = "Pretty-print the JSON, one field per line.")
    boolean isPretty;

    @Option(names = "--version", paramLabel = "N", description = "Show this version of the key instead of the latest.")
    @Nullable
    Long version;

    @Option(
            names = "--at",
            paramLabel = "WHEN",
            description = "Show the state as of a commit_ts (1041) or a time (2026-11-21T10:15:30Z, 2026-11-21).")
    String at = "";

    @Override
    public void run() throws IOException {
        for (Entry entry : read()) {
            exit = entry.exists() ? exit : CommandExit.ERROR;
            if (entry.exists() && !file.isEmpty()) {
                write(entry);
            } else {
                show(entry);
            }
        }
    }

    /** Writes the raw value. No confirmation follows on stdout, where it would corrupt the value. */
    private void write(Entry entry) throws IOException {
        Json value = entry.require();
        byte[] text = (value.text() + "\n").getBytes(StandardCharsets.UTF_8);
        byte[] content = value.contentType() == null ? text : value.toBytes();
        if (CompleteFile.isStdout(file)) {
            session.output().bytes(content);
        } else {
            Files.write(InputText.path(file), content);
            session.output().success("Wrote " + entry.key() + " to " + file);
        }
    }

    private void show(Entry entry) {
        var output = session.output();
        if (session.isJson()) {
            output.block(laidOut(json(entry)));
        } else if (entry.exists()) {
            output.line("Key: " + Printable.name(entry.key()));
            output.line("Version: " + entry.version());
            output.line("Commit TS: " + entry.commitTs());
            output.block("Value: " + laidOut(JsonText.of(entry.value())));
        }
        if (!entry.exists()) {
            output.failure(
                    "Key not found: " + entry.key() + " of agent " + agent + " in namespace " + session.namespace());
        }
    }

    private List<Entry> read() {
        if (keys.size() > 1 && (version != null || !file.isEmpty())) {
            throw new UsageError("--version and --output require a single KEY");
        }
        if (version != null) {
            if (!at.isEmpty()) {
                throw new UsageError("--version and --at cannot be combined");
            }
            return List.of(session.client().getVersion(agent, keys.get(0), version));
        }
        Read how = session.read(at);
        if (keys.size() == 1) {
            return List.of(session.client().get(StateKey.of(agent, keys.get(0)), how));
        }
        StateKey[] all = keys.stream().map(key -> StateKey.of(agent, key)).toArray(StateKey[]::new);
        return session.client().get(ReadBatch.of(all).read(how)).entries();
    }

    private String laidOut(String json) {
        return isPretty ? JsonText.pretty(json) : json;
    }

    private String json(Entry entry) {
        return new JsonLine()
                .text("namespace", session.namespace())
                .text("agent_id", agent)
                .text("key", entry.key())
                .truth("exists", entry.exists())
                .json("value", JsonText.of(entry.value()))
                .number("version", entry.version())
                .number("commit_ts", entry.commitTs())
                .text("committed_at", entry.committedAt().toString())
                .number("read_ts", entry.readTs())
                .toString();
    }
}
