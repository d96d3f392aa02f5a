package io.statehouse.cli.transfer;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.InputText;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.JsonText;
import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.StateKey;
import io.statehouse.proto.agent.ReservedKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "import",
        description = "Imports the commits of an export or, with AGENT, the values of a dump. The cluster"
                + " assigns new versions and commit_ts. To resume an interrupted import of an export, run it"
                + " again.",
        footer = {
            "",
            "Examples:",
            "  statehousectl export team-a | statehousectl import - --address elsewhere:50051",
            "  statehousectl dump ada | statehousectl import ada-copy -"
        })
public final class ImportCommand extends CliCommand {
    /** Batch limits, both well below the server's limits for one transaction. */
    private static final int OPERATIONS_MAX = 500;

    private static final int BYTES_MAX = 1 << 20;
    private static final int DUMP_WORDS = 2;

    /** One key of a dump. The version is 0 if the dump omits it. */
    private record Dumped(Json value, long version) {}

    @Parameters(
            arity = "1..2",
            paramLabel = "[AGENT] FILE",
            description = "FILE is an export or, after AGENT, a JSON dump to write to that agent; - reads stdin.")
    List<String> words = new ArrayList<>();

    @Override
    public void run() throws IOException {
        if (words.size() == DUMP_WORDS) {
            importDump(words.get(0), words.get(1));
        } else {
            importExport(words.get(0));
        }
    }

    private void importExport(String file) throws IOException {
        var events = new EventImport(session);
        events.run(file);
        printResult(events.json(), events.summary());
        if (!session.isJson()) {
            events.reportDifferences();
        }
    }

    private void importDump(String agent, String file) throws IOException {
        if (ReservedKeys.SHARED_AGENTS.contains(agent) && session.timelineMadeBy() != 0) {
            throw new UsageError("all timelines share the keys of " + agent + "; import it without --timeline");
        }
        // Validate the whole dump before sending anything.
        Map<String, Dumped> dump = dump(InputText.json(file, session.in()).text());
        List<Commit> commits = commits(agent, dump);
        new ListCounters(session.client())
                .prepare(
                        dump.keySet().stream()
                                .map(key -> StateKey.of(agent, key))
                                .toList(),
                        dump.values().stream().map(Dumped::version).toList(),
                        false);
        long keys = 0;
        long commitTs = 0;
        for (Commit commit : commits) {
            commitTs = session.client().commit(commit).commitTs();
            keys += commit.size();
        }
        printResult(
                new JsonLine()
                        .number("keys", keys)
                        .number("transactions", commits.size())
                        .number("commit_ts", commitTs),
                "Imported " + keys + " keys, the last at commit_ts " + commitTs);
    }

    /** Parses a dump, which must be valid JSON, preserving the order of its keys. */
    private static Map<String, Dumped> dump(String text) {
        requireObject(text, "the dump");
        Map<String, Dumped> values = new LinkedHashMap<>();
        for (var entry : JsonText.fields(text)) {
            if (values.put(entry.name(), new Dumped(value(entry), version(entry))) != null) {
                throw new UsageError("the dump has the key '" + entry.name() + "' twice");
            }
        }
        return values;
    }

    private static Json value(JsonText.Field entry) {
        requireObject(entry.json(), "the dump's key '" + entry.name() + "'");
        return JsonText.fields(entry.json()).stream()
                .filter(field -> field.name().equals("value"))
                .map(field -> Json.parse(field.json()))
                .findFirst()
                .orElseThrow(() -> new UsageError("the dump's key '" + entry.name() + "' has no value"));
    }

    private static long version(JsonText.Field entry) {
        return JsonText.fields(entry.json()).stream()
                .filter(field -> field.name().equals("version") && field.json().matches("[0-9]{1,18}"))
                .mapToLong(field -> Long.parseLong(field.json()))
                .findFirst()
                .orElse(0);
    }

    private static void requireObject(String json, String what) {
        if (!json.startsWith("{")) {
            throw new UsageError(what + " must be a JSON object, as dump writes it");
        }
    }

    private static List<Commit> commits(String agent, Map<String, Dumped> values) {
        List<Commit> commits = new ArrayList<>();
        var transaction = Commit.builder();
        int operations = 0;
        int bytes = 0;
        for (var entry : values.entrySet()) {
            int size = entry.getValue().value().utf8Length();
            if (operations == OPERATIONS_MAX || (operations > 0 && bytes + size > BYTES_MAX)) {
                commits.add(transaction.build());
                transaction = Commit.builder();
                operations = 0;
                bytes = 0;
            }
            transaction.put(StateKey.of(agent, entry.getKey()), entry.getValue().value());
            operations++;
            bytes += size;
        }
        if (operations > 0) {
            commits.add(transaction.build());
        }
        return commits;
    }
}
