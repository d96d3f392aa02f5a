package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonText;
import io.statehouse.proto.agent.SessionContract;
import io.statehouse.proto.agent.SessionContract.ListSessions;
import io.statehouse.proto.agent.SessionContract.SessionInfo;
import io.statehouse.proto.agent.SessionContract.SessionStatus;
import io.statehouse.proto.agent.Word;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "sessions",
        description = {
            "Lists the event sessions of the namespace, newest first.",
            "With --status it also lists user sessions (those with goals)."
        },
        footer = {
            "",
            "Examples:",
            "  statehousectl sessions --status paused",
            "  statehousectl sessions --label team=research",
            "  statehousectl sessions --limit 20 --offset 20 --json"
        })
public final class SessionsCommand extends CliCommand {
    /** The server's limit for one listing. */
    private static final long LIMIT_MAX = 1_000;

    /** Applies to user sessions only. */
    private static final long OFFSET_MAX = 10_000;

    @Option(names = "--limit", paramLabel = "N", description = "At most N sessions, up to 1000. Default: 100.")
    long limit = 100;

    @Option(names = "--offset", paramLabel = "N", description = "Skip the N newest.")
    long offset;

    @Option(
            names = "--label",
            paramLabel = "NAME=VALUE",
            description = "Only sessions that carry this label; may be given several times. Applied before --offset"
                    + " and --limit.")
    List<String> labels = new ArrayList<>();

    @Option(names = "--from-time", paramLabel = "TIME", description = "Only sessions created at this time or later.")
    String fromTime = "";

    @Option(names = "--to-time", paramLabel = "TIME", description = "Only sessions created at this time or earlier.")
    String toTime = "";

    @Option(
            names = "--status",
            paramLabel = "STATUS",
            description = "Event sessions that are paused, failed or ok, and user sessions that are active, paused,"
                    + " completed, failed or abandoned.")
    String status = "";

    @Override
    public void run() {
        requireWithin("--limit", limit, LIMIT_MAX);
        requireWithin("--offset", offset, status.isEmpty() ? Integer.MAX_VALUE : OFFSET_MAX);
        SessionStatus ofEvents = Word.find(SessionStatus.class, status);
        boolean hasEvents = status.isEmpty() || ofEvents != null;
        boolean isFiltered = !(labels.isEmpty() && fromTime.isEmpty() && toTime.isEmpty());
        if (!hasEvents && isFiltered) {
            throw new UsageError(
                    "--label, --from-time and --to-time select event sessions, whose --status is paused, failed or ok");
        }
        List<String> users = status.isEmpty() || ofEvents == SessionStatus.OK || isFiltered
                ? List.of()
                : JsonText.elements(
                        session.query("list_sessions", Map.of("limit", limit, "offset", offset, "status", status)));
        List<Response<SessionInfo>> events = hasEvents ? eventSessions(ofEvents) : List.of();
        String ifNone = "No sessions found in namespace '" + session.namespace() + "'";
        if (!users.isEmpty()) {
            list(
                    users,
                    each -> each,
                    ifNone,
                    List.of("ID", "USER", "STATUS", "LAST ACTIVITY"),
                    SessionsCommand::rowOfUser);
        }
        if (users.isEmpty() || !events.isEmpty()) {
            list(events, Response::json, ifNone, List.of("ID", "NAME", "EVENTS", "CREATED"), each -> row(each.value()));
        }
    }

    private List<Response<SessionInfo>> eventSessions(@Nullable SessionStatus wanted) {
        var request = new ListSessions(
                limit,
                offset,
                labels.isEmpty() ? null : OptionValues.labels(labels),
                SessionCommand.Events.time("--from-time", fromTime),
                SessionCommand.Events.time("--to-time", toTime),
                null,
                wanted,
                null,
                null);
        return AgentCalls.of(session).list(SessionContract.LIST, request);
    }

    private static void requireWithin(String option, long number, long max) {
        if (number < 0 || number > max) {
            throw new UsageError(option + " is " + number + "; it must be 0 to " + max);
        }
    }

    private static List<String> row(SessionInfo info) {
        return List.of(
                info.id(),
                Objects.requireNonNullElse(info.name(), "(unnamed)"),
                Long.toString(info.eventCount() - EventSessions.purgedEvents(info)),
                info.createdAt());
    }

    private static List<String> rowOfUser(String each) {
        return Stream.of("id", "user_id", "status", "last_activity_at")
                .map(name -> JsonText.text(each, name))
                .toList();
    }
}
