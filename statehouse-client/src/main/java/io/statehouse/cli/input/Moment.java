package io.statehouse.cli.input;

import io.statehouse.client.Read;
import io.statehouse.proto.text.AmbiguousAmountException;
import io.statehouse.proto.text.AmbiguousTimeException;
import io.statehouse.proto.text.TypedTime;
import java.time.DateTimeException;
import java.time.Instant;

/** A point in history as the user specifies it: a commit_ts or a time. */
public sealed interface Moment {
    /** Right after this commit. */
    record Commit(long commitTs) implements Moment {}

    /** After the latest commit at or before this time. */
    record Time(Instant time) implements Moment {}

    /** Parses a commit_ts such as {@code 1041}, or a time as {@link TypedTime} does, relative to this machine's clock. */
    static Moment parse(String typed) {
        String text = typed.strip();
        if (!text.isEmpty() && text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            return new Commit(commitTs(text));
        }
        try {
            return new Time(TypedTime.parse(text, Instant.now()));
        } catch (AmbiguousAmountException | AmbiguousTimeException e) {
            throw new UsageError(String.valueOf(e.getMessage()), e);
        } catch (DateTimeException e) {
            throw new UsageError(
                    "'" + text
                            + "' is neither a commit_ts (1041) nor a time (2026-11-21T10:15:30Z, 2026-11-21, 1h ago)",
                    e);
        }
    }

    private static long commitTs(String digits) {
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException e) {
            throw new UsageError("'" + digits + "' is too large for a commit_ts", e);
        }
    }

    /** Returns the read options as of this moment. */
    default Read of(Read read) {
        if (this instanceof Commit commit) {
            return read.asOf(commit.commitTs());
        }
        return read.asOf(((Time) this).time());
    }
}
