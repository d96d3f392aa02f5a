package io.statehouse.cli.cluster;

import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.Plural;
import io.statehouse.client.ArchiveStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Formats the status of the archive. */
public final class ArchiveText {
    private static final double MIB = 1 << 20;
    private static final double GIB = 1 << 30;

    private ArchiveText() {}

    static List<String> lines(ArchiveStatus status) {
        if (!status.enabled()) {
            return List.of("Archive: off; archive.url is not set on the leader " + status.nodeId());
        }
        List<String> lines = new ArrayList<>();
        lines.add("Archive: " + status.location() + (status.encrypted() ? ", encrypted" : ""));
        if (!status.failure().isEmpty()) {
            lines.add("Failing: " + status.failure());
        }
        lines.add("Archived: " + (status.windows().isEmpty() ? "unknown" : "commit_ts " + status.archivedCommitTs())
                + ", " + elapsed(status.lag()) + " behind, "
                + (status.gaps() == 0 ? "no gaps" : Plural.of(status.gaps(), "gap")));
        for (ArchiveStatus.Window window : status.windows()) {
            lines.add("Restorable: " + window.from() + " to " + window.to() + ", commit_ts " + window.firstCommitTs()
                    + " to " + window.lastCommitTs());
        }
        ArchiveStatus.BaseSummary base = status.lastBase();
        lines.add("Last base: " + (base == null ? "none" : ago(status, base.takenAt()) + ", " + sent(base)));
        lines.add("Last drill: " + lastDrill(status));
        if (status.versioned()) {
            lines.add("Versioned bucket: deleted data remains until a lifecycle rule removes noncurrent versions");
        }
        return Collections.unmodifiableList(lines);
    }

    static String uploadedBase(ArchiveStatus status) {
        ArchiveStatus.BaseSummary base = status.lastBase();
        return "Uploaded a base" + (base == null ? "" : " at commit_ts " + base.commitTs() + ", " + sent(base));
    }

    private static String sent(ArchiveStatus.BaseSummary base) {
        return "sent " + size(base.sentBytes()) + " of " + size(base.bytes());
    }

    private static String lastDrill(ArchiveStatus status) {
        Instant failed = status.failedDrill();
        if (failed != null) {
            return "failed " + ago(status, failed);
        }
        Instant passed = status.lastDrill();
        return passed == null ? "none" : "passed " + ago(status, passed);
    }

    /** Formats a duration for people, in one unit: {@code 1.2 s}, {@code 14 min}, {@code 9 h}, {@code 8 days}. */
    public static String elapsed(Duration time) {
        if (time.toMinutes() < 2) {
            return String.format(Locale.ROOT, "%.1f s", Math.max(0, time.toMillis()) / 1000.0);
        }
        if (time.toHours() < 2) {
            return time.toMinutes() + " min";
        }
        return time.toDays() < 2 ? time.toHours() + " h" : time.toDays() + " days";
    }

    private static String ago(ArchiveStatus status, Instant then) {
        return elapsed(Duration.between(then, status.reportedAt())) + " ago";
    }

    private static String size(long bytes) {
        return bytes < GIB
                ? String.format(Locale.ROOT, "%.1f MiB", bytes / MIB)
                : String.format(Locale.ROOT, "%.1f GiB", bytes / GIB);
    }

    static JsonLine json(ArchiveStatus status) {
        List<JsonLine> windows = status.windows().stream()
                .map(window -> new JsonLine()
                        .number("first_commit_ts", window.firstCommitTs())
                        .text("from", window.from().toString())
                        .number("last_commit_ts", window.lastCommitTs())
                        .text("to", window.to().toString()))
                .toList();
        ArchiveStatus.BaseSummary base = status.lastBase();
        return new JsonLine()
                .truth("enabled", status.enabled())
                .text("node_id", status.nodeId())
                .text("location", status.location())
                .truth("encrypted", status.encrypted())
                .number("archived_commit_ts", status.archivedCommitTs())
                .number("lag_ms", status.lag().toMillis())
                .array("windows", windows)
                .number("gaps", status.gaps())
                .json("last_base", base == null ? "null" : json(base))
                .text("last_drill_at", Objects.toString(status.lastDrill(), ""))
                .text("failure", status.failure())
                .text("failed_drill_at", Objects.toString(status.failedDrill(), ""))
                .truth("versioned", status.versioned());
    }

    private static JsonLine json(ArchiveStatus.BaseSummary base) {
        return new JsonLine()
                .number("commit_ts", base.commitTs())
                .text("taken_at", base.takenAt().toString())
                .number("bytes", base.bytes())
                .number("sent_bytes", base.sentBytes());
    }
}
