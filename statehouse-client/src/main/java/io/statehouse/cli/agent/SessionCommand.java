package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.CompleteFile;
import io.statehouse.cli.input.InputText;
import io.statehouse.cli.input.Moment;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.JsonText;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StatehouseException.Refused;
import io.statehouse.proto.agent.AgentJson;
import io.statehouse.proto.agent.EventContract;
import io.statehouse.proto.agent.EventContract.EventTotals;
import io.statehouse.proto.agent.EventContract.GetState;
import io.statehouse.proto.agent.EventContract.GetTotals;
import io.statehouse.proto.agent.EventContract.StateInfo;
import io.statehouse.proto.agent.SessionContract.SessionInfo;
import io.statehouse.proto.text.TypedTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code session}: the events and usage of one session, and exports and imports. */
@Command(
        name = "session",
        description = "Shows the events and usage of a session; exports, imports and deletes sessions.",
        subcommands = {
            SessionCommand.Events.class,
            SessionCommand.Stats.class,
            SessionCommand.Replay.class,
            SessionCommand.Export.class,
            SessionCommand.Import.class,
            SessionRemovalCommands.Delete.class,
            SessionRemovalCommands.Prune.class
        })
public final class SessionCommand {
    @Command(
            name = "events",
            description =
                    "Shows the events of a session in order, with tokens and cost. A recorded run is shown as a conversation.",
            footer = {
                "",
                "Examples:",
                "  statehousectl session events research-7 --type tool_called,tool_result",
                "  statehousectl session events research-7 --from-seq 100 --json",
                "  statehousectl session events research-7 --format json > research-7.json"
            })
    static final class Events extends CliCommand {
        enum Format {
            TIMELINE,
            JSON
        }

        @Parameters(index = "0", paramLabel = "SESSION", description = "The session.")
        String id = "";

        @Option(
                names = "--format",
                paramLabel = "timeline|json",
                description = "timeline: one line per event, with the time since the first one shown; json: one array."
                        + " --json prints one object per line.")
        Format format = Format.TIMELINE;

        @Option(names = "--type", split = ",", paramLabel = "TYPE", description = "Only events of these types.")
        List<String> types = new ArrayList<>();

        @Option(names = "--from-seq", paramLabel = "N", description = "Start at this sequence number.")
        long first = 1;

        @Option(
                names = "--from-time",
                paramLabel = "TIME",
                description = "Only events of this time or later: 2026-11-21T10:15:30Z.")
        String fromTime = "";

        @Option(names = "--to-time", paramLabel = "TIME", description = "Only events of this time or earlier.")
        String toTime = "";

        @Override
        public void run() throws IOException {
            if (first < 0) {
                throw new UsageError("--from-seq is " + first + "; it must be 0 (all) or more");
            }
            var sessions = new EventSessions(session);
            String name = Objects.requireNonNullElse(sessions.get(id).value().name(), "");
            var wanted = new EventSessions.Selection(
                    first,
                    Long.MAX_VALUE,
                    types.isEmpty() ? null : types,
                    time("--from-time", fromTime),
                    time("--to-time", toTime));
            if (session.isJson()) {
                sessions.events(id, wanted, event -> session.output().line(event.json()));
                return;
            }
            EventPage page = format == Format.JSON
                    ? new EventPage.Array(session.output())
                    : new EventTimeline(session.output(), id, name);
            sessions.events(id, wanted, page::add);
            page.end();
        }

        /** Returns the value of a time option in UTC, or null if it was not given. */
        static @Nullable String time(String option, String text) {
            if (text.isEmpty()) {
                return null;
            }
            Optional<Instant> epoch = TypedTime.epoch(text);
            if (epoch.isPresent()) {
                return epoch.get().toString();
            }
            if (Moment.parse(text) instanceof Moment.Time moment) {
                return moment.time().toString();
            }
            throw new UsageError(option + " is '" + text + "'; use a time such as 2026-11-21T10:15:30Z");
        }
    }

    @Command(
            name = "stats",
            description = "Shows what a session used: events by type, tool calls, tokens and cost.",
            footer = {"", "Example:", "  statehousectl session stats research-7"})
    static final class Stats extends CliCommand {
        @Parameters(index = "0", paramLabel = "SESSION", description = "The session.")
        String id = "";

        @Override
        public void run() {
            SessionInfo info = new EventSessions(session).get(id).value();
            String totals = AgentCalls.of(session)
                    .read(EventContract.TOTALS, new GetTotals(id, null, null))
                    .json();
            var stats = new SessionStats(info, AgentJson.parse(EventTotals.class, totals));
            if (session.isJson()) {
                session.output().line(stats.json());
            } else {
                session.output().lines(stats.lines());
            }
        }
    }

    @Command(
            name = "replay",
            description = "Shows a user session: each goal with its executions.",
            footer = {"", "Example:", "  statehousectl session replay 4b6cfa6e-58c9-4f0e-9a57-1d2f0c9a7f11"})
    static final class Replay extends CliCommand {
        @Parameters(index = "0", paramLabel = "SESSION", description = "The session's id, a UUID.")
        String id = "";

        @Override
        public void run() {
            String audit = session.query("session.audit", Map.of("id", id));
            if (session.isJson()) {
                session.output().line(JsonText.compact(audit));
            } else {
                session.output().lines(SessionReplay.of(audit));
            }
        }
    }

    @Command(
            name = "export",
            description =
                    "Exports sessions to files: sessions/ID.json, events/ID.jsonl and snapshots/ID.json. Events appended"
                            + " meanwhile are left out.",
            footer = {
                "",
                "Examples:",
                "  statehousectl session export saved research-7",
                "  statehousectl session export saved --all"
            })
    static final class Export extends CliCommand {
        @Parameters(index = "0", paramLabel = "DIR", description = "The directory; created if missing.")
        String directory = "";

        @Parameters(index = "1", arity = "0..*", paramLabel = "SESSION", description = "The sessions.")
        List<String> ids = new ArrayList<>();

        @Option(names = "--all", description = "All event sessions of the namespace.")
        boolean isAll;

        @Override
        public void run() throws IOException {
            if (isAll != ids.isEmpty()) {
                throw new UsageError(isAll ? "specify sessions or --all, not both" : "specify a session or --all");
            }
            var sessions = new EventSessions(session);
            SessionFiles files = SessionFiles.make(InputText.path(directory));
            if (isAll) {
                sessions.ids(id -> writeIfThere(sessions, files, id));
            }
            for (String id : ids) {
                write(sessions, files, id);
            }
        }

        /** Each file appears atomically. The session file comes last, which marks the export as complete. */
        private void write(EventSessions sessions, SessionFiles files, String id) throws IOException {
            // The state is read first, so that the snapshot is never newer than the exported events.
            Response<StateInfo> state = AgentCalls.of(session).read(EventContract.STATE, new GetState(id));
            Response<SessionInfo> found = sessions.get(id);
            long purged = EventSessions.purgedEvents(found.value());
            long events = found.value().eventCount() - purged;
            var exported = new EventSessions.Selection(purged + 1, found.value().eventCount(), null, null, null);
            CompleteFile.write(
                    files.events(id).toString(),
                    out -> sessions.events(id, exported, event -> out.add(renumbered(event.json(), purged))));
            CompleteFile.write(files.snapshot(id).toString(), out -> out.add(snapshot(id, state, purged)));
            CompleteFile.write(files.session(id).toString(), out -> out.add(renumbered(found.json(), purged)));
            printResult(
                    new JsonLine().text("id", id).number("events", events),
                    "Exported session " + id + " to " + directory + ": " + events + " events");
        }

        /** Returns an event, a session or a state with its numbers counted from 1, as an import requires. */
        private static String renumbered(String json, long purged) {
            if (purged == 0) {
                return json;
            }
            JsonLine line = new JsonLine();
            AgentJson.members(json).forEach((name, value) -> {
                if (Set.of("sequence_number", "event_count", "version").contains(name)) {
                    line.number(name, Long.parseLong(value.text()) - purged);
                } else if (!name.equals("first_sequence")) {
                    line.json(name, value.text());
                }
            });
            return line.toString();
        }

        private static String snapshot(String id, Response<StateInfo> state, long purged) {
            return new JsonLine()
                    .text("session_id", id)
                    .number("version", state.value().version() - purged)
                    .json("state", renumbered(state.json(), purged))
                    .text("created_at", Instant.now().toString())
                    .number("event_count", state.value().eventCount() - purged)
                    .toString();
        }

        /** Skips a session that was deleted after it was listed. */
        private void writeIfThere(EventSessions sessions, SessionFiles files, String id) throws IOException {
            try {
                write(sessions, files, id);
            } catch (Refused e) {
                if (e.code() != RefusalCode.KEY_NOT_FOUND) {
                    throw e;
                }
                session.output().remark("Session " + id + " was deleted during the export");
            }
        }
    }

    @Command(
            name = "import",
            description = "Imports sessions from exported files. Events keep their numbers and times; snapshots are"
                    + " recomputed. Run it again to continue an import that was interrupted. A session that"
                    + " exists and differs is refused.",
            footer = {"", "Example:", "  statehousectl session import saved --address elsewhere:50051"})
    static final class Import extends CliCommand {
        @Parameters(index = "0", paramLabel = "DIR", description = "The directory.")
        String directory = "";

        @Override
        public void run() throws IOException {
            var files = SessionFiles.of(InputText.path(directory));
            var taking = new SessionImport(new EventSessions(session), files);
            for (Path file : files.sessions()) {
                var taken = taking.take(file);
                String found = taken.found() == 0 ? "" : " (already present: " + taken.found() + ")";
                printResult(
                        new JsonLine()
                                .text("id", taken.id())
                                .number("events", taken.events())
                                .number("already_there", taken.found()),
                        "Imported session " + taken.id() + ": " + taken.events() + " events" + found);
            }
        }
    }
}
