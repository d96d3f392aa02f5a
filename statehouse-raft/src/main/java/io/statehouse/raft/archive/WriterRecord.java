package io.statehouse.raft.archive;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the sequence {@code writers/NUMBER}, whose last entry determines who may write to an archive. Records are not encrypted,
 * so writers with different keys exclude each other too.
 *
 * @param writer the id of the owner, also in a request
 */
record WriterRecord(long number, State state, String writer) {
    static final String PREFIX = "writers/";

    enum State {
        HELD,
        /** Another writer takes over unless the owner renews its claim in time. */
        REQUESTED,
        RELEASED
    }

    /** Returns the last record, or null if there is none. */
    static @Nullable WriterRecord last(ClusterArchive archive) throws IOException {
        long number = archive.lastMarker(PREFIX);
        if (number == 0) {
            return null;
        }
        WriterRecord record = read(archive, number);
        if (record == null) {
            throw new IOException(archive.fullName(nameOf(number)) + " was listed, but does not exist");
        }
        return record;
    }

    /** Returns null if the record does not exist. A damaged one counts as the claim of an unknown writer. */
    static @Nullable WriterRecord read(ClusterArchive archive, long number) throws IOException {
        try {
            byte[] contents = archive.find(nameOf(number));
            if (contents == null) {
                return null;
            }
            String[] words = new String(contents, StandardCharsets.UTF_8).split(" ", -1);
            return new WriterRecord(number, State.valueOf(words[0]), words[words.length - 1]);
        } catch (BadObjectException | IllegalArgumentException e) {
            return new WriterRecord(number, State.HELD, "unknown");
        }
    }

    /** Writes this record unless its number is taken, and returns whether it is now the last one. */
    boolean append(ClusterArchive archive) throws IOException {
        archive.create(nameOf(number), (state + " " + writer).getBytes(StandardCharsets.UTF_8));
        return equals(last(archive));
    }

    WriterRecord next(State nextState) {
        return new WriterRecord(number + 1, nextState, writer);
    }

    private static String nameOf(long number) {
        return PREFIX + Mark.sortable(number);
    }
}
