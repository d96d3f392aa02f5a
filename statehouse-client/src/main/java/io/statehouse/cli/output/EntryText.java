package io.statehouse.cli.output;

import io.statehouse.client.Entry;
import io.statehouse.proto.text.Printable;

/** An entry as JSON. */
public final class EntryText {
    private EntryText() {}

    /** What a dump keeps of an entry. */
    public static JsonLine essence(Entry entry) {
        return new JsonLine()
                .json("value", JsonText.of(entry.value()))
                .number("version", entry.version())
                .number("commit_ts", entry.commitTs());
    }

    /** An entry of a listing. */
    public static String line(Entry entry) {
        return new JsonLine()
                .text("key", entry.key())
                .json("value", JsonText.of(entry.value()))
                .number("version", entry.version())
                .number("commit_ts", entry.commitTs())
                .text("committed_at", entry.committedAt().toString())
                .toString();
    }

    /** An entry in one short line. */
    public static String brief(Entry entry) {
        return head(entry) + ValueSummary.of(JsonText.of(entry.value()));
    }

    /** An entry in one line, however long. */
    public static String full(Entry entry) {
        return head(entry) + JsonText.of(entry.value());
    }

    private static String head(Entry entry) {
        return Printable.name(entry.key()) + "  v=" + entry.version() + "  commit_ts=" + entry.commitTs() + "  ";
    }
}
