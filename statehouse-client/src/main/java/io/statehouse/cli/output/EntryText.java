package io.statehouse.cli.output;

import io.statehouse.client.Entry;
import io.statehouse.proto.text.Printable;

/** Formats entries as JSON or text. */
public final class EntryText {
    private EntryText() {}

    /** Returns the fields of an entry that a dump contains. */
    public static JsonLine dumpFields(Entry entry) {
        return new JsonLine()
                .json("value", JsonText.of(entry.value()))
                .number("version", entry.version())
                .number("commit_ts", entry.commitTs());
    }

    /** Formats an entry as a JSON line of a listing. */
    public static String line(Entry entry) {
        return new JsonLine()
                .text("key", entry.key())
                .json("value", JsonText.of(entry.value()))
                .number("version", entry.version())
                .number("commit_ts", entry.commitTs())
                .text("committed_at", entry.committedAt().toString())
                .toString();
    }

    /** Formats an entry on one line, with a summary of its value. */
    public static String brief(Entry entry) {
        return head(entry) + ValueSummary.of(JsonText.of(entry.value()));
    }

    /** Formats an entry on one line, with its full value. */
    public static String full(Entry entry) {
        return head(entry) + JsonText.of(entry.value());
    }

    private static String head(Entry entry) {
        return Printable.name(entry.key()) + "  v=" + entry.version() + "  commit_ts=" + entry.commitTs() + "  ";
    }
}
