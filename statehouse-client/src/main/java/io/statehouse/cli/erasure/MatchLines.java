package io.statehouse.cli.erasure;

import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.ShellWord;
import io.statehouse.client.Json;
import io.statehouse.client.TextMatch;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The lines that {@code find --json} writes and {@code erase --from} reads. */
final class MatchLines {
    private MatchLines() {}

    static JsonLine json(TextMatch match, String namespace) {
        return new JsonLine()
                .text("namespace", namespace)
                .number("timeline_id", match.timelineId())
                .text("agent_id", match.agentId())
                .text("key", match.key())
                .number("version", match.version())
                .number("commit_ts", match.commitTs())
                .text("place", match.place());
    }

    static TextMatch parse(String line, String namespace) {
        if (!(object(line) instanceof Map<?, ?> fields
                && fields.get("namespace") instanceof String found
                && fields.get("timeline_id") instanceof Number timeline
                && fields.get("agent_id") instanceof String agent
                && fields.get("key") instanceof String key
                && fields.get("version") instanceof Number version
                && fields.get("commit_ts") instanceof Number commit
                && fields.get("place") instanceof String place)) {
            throw new UsageError("--from has a line that is not output of find --json");
        }
        if (!found.equals(namespace)) {
            throw new UsageError(
                    "--from lists versions of namespace " + found + "; add --namespace " + ShellWord.of(found));
        }
        return new TextMatch(timeline.intValue(), agent, key, version.longValue(), commit.longValue(), place);
    }

    /** Returns null for invalid JSON. The parser's message could quote the line, and with it a secret. */
    private static @Nullable Object object(String line) {
        try {
            return Json.parse(line).toJava();
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
