package io.statehouse.cli.erasure;

import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.Plural;
import io.statehouse.client.Erasure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;

/** Formats the receipt of an erasure. */
final class ReceiptText {
    private ReceiptText() {}

    static List<String> lines(Erasure erasure) {
        List<String> lines = new ArrayList<>();
        lines.add("Erasure: " + erasure.number() + " in namespace " + erasure.namespace());
        lines.add("Requested: " + erasure.requested() + (erasure.actor().isEmpty() ? "" : " by " + erasure.actor()));
        lines.add("Reason: " + erasure.reason());
        lines.add("Erased: " + Plural.of(erasure.versions(), "version") + (erasure.names() ? " and their names" : "")
                + " in " + Plural.of(erasure.commits(), "commit")
                + (erasure.finished() ? ", unreadable since commit " + erasure.finishedTs() : " so far"));
        if (isEmpty(erasure)) {
            lines.add("Nothing matched, or an earlier erasure had left nothing to erase.");
            return lines;
        }
        lines.add(disks(erasure));
        lines.addAll(caveats(erasure));
        return lines;
    }

    /** Returns whether an erasure has finished without erasing anything, so that it has no bytes on a disk or in the archive. */
    static boolean isEmpty(Erasure erasure) {
        return erasure.finished() && erasure.commits() == 0;
    }

    static String disks(Erasure erasure) {
        return "Disks: "
                + (erasure.members().isEmpty()
                        ? "not cleaned yet"
                        : erasure.members().stream().map(ReceiptText::disk).collect(Collectors.joining(", ")));
    }

    private static String disk(Erasure.Disk disk) {
        if (disk.cleanAt() != null) {
            return disk.nodeId() + " clean at " + disk.cleanAt();
        }
        if (disk.removed()) {
            return disk.nodeId() + " removed and not cleaned";
        }
        return disk.nodeId() + " not clean"
                + (disk.waitingFor().isEmpty() ? "" : " (waiting for " + disk.waitingFor() + ")");
    }

    static List<String> caveats(Erasure erasure) {
        if (isEmpty(erasure)) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        switch (erasure.archive()) {
            case NONE -> {}
            case PENDING -> lines.add("Archive: not recorded yet, so a restore would bring the data back");
            case RECORDED -> lines.add("Archive: every restore erases the data; its bytes remain until they expire");
            case EXPIRED -> lines.add("Archive: the data has expired");
        }
        if (erasure.legacyCommits() > 0) {
            lines.add(legacy(erasure.legacyCommits()));
        }
        if (erasure.sharedParts() > 0) {
            lines.add(
                    "Kept " + Plural.of(erasure.sharedParts(), "part") + " of large values that other keys also hold.");
        }
        return Collections.unmodifiableList(lines);
    }

    static String legacy(long commits) {
        return "The hashes of " + Plural.of(commits, "commit")
                + " from before feature level 11 still let someone with the disk confirm a guessed value.";
    }

    static String state(Erasure erasure) {
        if (isEmpty(erasure)) {
            return "nothing erased";
        }
        if (erasure.clean()) {
            return "clean";
        }
        return erasure.finished() ? "unreadable" : "running";
    }

    static JsonLine json(Erasure erasure) {
        List<JsonLine> members = erasure.members().stream()
                .map(disk -> new JsonLine()
                        .text("node_id", disk.nodeId())
                        .text("clean_at", Objects.toString(disk.cleanAt(), ""))
                        .truth("removed", disk.removed())
                        .text("waiting_for", disk.waitingFor()))
                .toList();
        return new JsonLine()
                .number("number", erasure.number())
                .text("namespace", erasure.namespace())
                .text("reason", erasure.reason())
                .text("actor", erasure.actor())
                .truth("names", erasure.names())
                .text("requested_at", erasure.requested().toString())
                .number("finished_ts", erasure.finishedTs())
                .number("versions", erasure.versions())
                .number("commits", erasure.commits())
                .number("legacy_commits", erasure.legacyCommits())
                .number("shared_parts", erasure.sharedParts())
                .array("members", members)
                .truth("clean", erasure.clean())
                .text("archive", erasure.archive().name().toLowerCase(Locale.ROOT));
    }
}
