package io.statehouse.raft.disk;

import io.statehouse.statemachine.CommitTs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records that this member's disk holds no data of the erasures that finished up to a commit.
 *
 * <p>The file is inside the database's directory and not in its checkpoints, so an installed snapshot starts without one.
 *
 * @param wallMillis when the cleanup ended
 */
public record CleanMark(CommitTs through, long wallMillis) {
    public static final CleanMark NONE = new CleanMark(CommitTs.ZERO, 0);

    private static final String NAME = "CLEANED";

    /** The content is written twice, so that damage is noticed. */
    private static final Pattern CONTENT = Pattern.compile("(([0-9]{1,18}) ([0-9]{1,18})\n)\\1");

    /** Reads the mark. A damaged file counts as missing, which only causes the cleanup to be repeated. */
    static CleanMark read(Path database) throws IOException {
        try {
            Matcher text = CONTENT.matcher(Files.readString(database.resolve(NAME), StandardCharsets.ISO_8859_1));
            return text.matches()
                    ? new CleanMark(new CommitTs(Long.parseLong(text.group(2))), Long.parseLong(text.group(3)))
                    : NONE;
        } catch (NoSuchFileException e) {
            return NONE;
        }
    }

    void write(Path database) throws IOException {
        String line = through.value() + " " + wallMillis + "\n";
        DurableFile.replace(database.resolve(NAME), line.repeat(2).getBytes(StandardCharsets.ISO_8859_1));
    }
}
