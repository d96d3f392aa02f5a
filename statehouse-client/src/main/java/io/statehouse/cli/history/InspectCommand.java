package io.statehouse.cli.history;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.output.EventLines;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.Event;
import io.statehouse.client.Listing;
import io.statehouse.client.Range;
import io.statehouse.client.Replay;
import io.statehouse.client.ReplayQuery;
import io.statehouse.proto.text.Printable;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "inspect",
        description = "Shows an agent at a glance: its first keys and its last events.",
        footer = {"", "Example:", "  statehousectl inspect ada"})
public final class InspectCommand extends CliCommand {
    private static final int KEYS_SHOWN = 10;
    private static final int EVENTS_SHOWN = 5;

    /** Counting replays the events, so it needs a limit. */
    private static final long EVENTS_COUNTED_MAX = 100_000;

    @Parameters(index = "0", paramLabel = "AGENT", description = "The agent.")
    String agent = "";

    /** The data to show, all read as of one commit. */
    private record Summary(List<String> firstKeys, long keys, long events, Deque<Event> lastEvents, long readTs) {}

    @Override
    public void run() {
        Summary summary = summarize();
        if (session.isJson()) {
            session.output().line(json(summary));
        } else {
            show(summary);
        }
    }

    private Summary summarize() {
        Listing<String> names = session.client()
                .keys(Range.of(agent).pageSize(Range.PAGE_SIZE_MAX).read(session.read()));
        List<String> firstKeys = new ArrayList<>();
        long keys = 0;
        for (String name : names) {
            if (keys++ < KEYS_SHOWN) {
                firstKeys.add(name);
            }
        }
        ReplayQuery history = ReplayQuery.of(agent).to(names.readTs()).read(session.read());
        return new Summary(firstKeys, keys, countEvents(history), lastEvents(history, EVENTS_SHOWN), names.readTs());
    }

    private long countEvents(ReplayQuery history) {
        try (Replay replay = session.client().replay(history.limit(EVENTS_COUNTED_MAX))) {
            return replay.stream().count();
        }
    }

    private void show(Summary summary) {
        var output = session.output();
        output.line("=== Agent Inspect: " + agent + " ===");
        output.line("Namespace: " + session.namespace());
        output.line("Total keys: " + summary.keys());
        summary.firstKeys().forEach(key -> output.line("  - " + Printable.name(key)));
        if (summary.keys() > KEYS_SHOWN) {
            output.line("  ... and " + (summary.keys() - KEYS_SHOWN) + " more");
        }
        output.line("Total events: " + summary.events() + (isCountCut(summary) ? " or more" : ""));
        if (!summary.lastEvents().isEmpty()) {
            output.line("Last events:");
        }
        summary.lastEvents().forEach(event -> EventLines.brief(event).forEach(line -> output.line("  " + line)));
    }

    private JsonLine json(Summary summary) {
        return new JsonLine()
                .text("namespace", session.namespace())
                .text("agent_id", agent)
                .number("total_keys", summary.keys())
                .texts("first_keys", summary.firstKeys())
                .number("total_events", summary.events())
                .truth("total_events_is_a_lower_bound", isCountCut(summary))
                .array(
                        "last_events",
                        summary.lastEvents().stream().map(EventLines::json).toList())
                .number("read_ts", summary.readTs());
    }

    private static boolean isCountCut(Summary summary) {
        return summary.events() == EVENTS_COUNTED_MAX;
    }
}
