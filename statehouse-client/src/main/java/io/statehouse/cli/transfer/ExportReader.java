package io.statehouse.cli.transfer;

import io.statehouse.cli.input.InputText;
import io.statehouse.cli.input.UsageError;
import io.statehouse.proto.text.TextInput;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Reads an export and validates its structure: a header, commits in order, and a matching end marker. */
final class ExportReader {
    private final TextInput lines;
    private final int lineBytesMax;
    private final ExportLines count = new ExportLines();
    private final ExportedLine.Header header;
    private long commits;
    private long lastCommitTs;

    private ExportReader(TextInput lines, int lineBytesMax, ExportedLine.Header header, String line) {
        this.lines = lines;
        this.lineBytesMax = lineBytesMax;
        this.header = header;
        count.counted(line);
    }

    static ExportReader open(InputStream in, String name) throws IOException {
        return open(in, name, InputText.LINE_BYTES_MAX);
    }

    static ExportReader open(InputStream in, String name, int lineBytesMax) throws IOException {
        var lines = TextInput.of(in, name);
        String first = lines.nextLine(lineBytesMax);
        if (first == null) {
            throw new UsageError("there is nothing to import");
        }
        if (parse(lines, first) instanceof ExportedLine.Header header) {
            return new ExportReader(lines, lineBytesMax, header, first);
        }
        throw errorAt(lines, "is not an export header; to import a dump, specify the agent first");
    }

    ExportedLine.Header header() {
        return header;
    }

    /** Returns the number of the last line read. */
    long line() {
        return lines.lineNumber();
    }

    /** Returns the next commit, or null after a valid end marker. */
    ExportedLine.@Nullable Committed next() throws IOException {
        String line = lines.nextLine(lineBytesMax);
        if (line == null) {
            throw new UsageError(
                    "the export is truncated: it ends at line " + lines.lineNumber() + " without an end marker");
        }
        ExportedLine parsed = parse(lines, line);
        if (parsed instanceof ExportedLine.Header) {
            throw errorAt(lines, "is a second header");
        }
        if (parsed instanceof ExportedLine.End end) {
            requireWhole(end);
            return null;
        }
        return commit((ExportedLine.Committed) parsed, line);
    }

    private ExportedLine.Committed commit(ExportedLine.Committed committed, String line) {
        if (committed.commitTs() <= lastCommitTs) {
            throw errorAt(lines, "has commit_ts " + committed.commitTs() + " after " + lastCommitTs);
        }
        lastCommitTs = committed.commitTs();
        commits++;
        count.counted(line);
        return committed;
    }

    private void requireWhole(ExportedLine.End end) throws IOException {
        if (end.commits() != commits) {
            throw errorAt(lines, "declares " + end.commits() + " commits, but there are " + commits);
        }
        if (!end.sha256().equals(count.sum())) {
            throw errorAt(lines, "has a SHA-256 that does not match the preceding lines: one of them was changed");
        }
        if (lines.nextLine(lineBytesMax) != null) {
            throw errorAt(lines, "comes after the end of the export");
        }
    }

    private static ExportedLine parse(TextInput lines, String line) {
        try {
            return ExportedLine.parse(line);
        } catch (UsageError e) {
            throw errorAt(lines, String.valueOf(e.getMessage()));
        }
    }

    private static UsageError errorAt(TextInput lines, String what) {
        return new UsageError("line " + lines.lineNumber() + " " + what);
    }
}
