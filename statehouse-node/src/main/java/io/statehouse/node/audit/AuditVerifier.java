package io.statehouse.node.audit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that the lines of an audit log are unchanged and that none is missing between the first and the last.
 *
 * <p>The chain alone cannot reveal that the newest lines were truncated, or that an intruder with write access rewrote
 * all lines. Detecting that requires a hash stored elsewhere, such as in collected process logs.
 */
public final class AuditVerifier {
    private final @Nullable String wanted;
    private boolean isWantedSeen;

    private AuditVerifier(@Nullable String wanted) {
        this.wanted = wanted;
    }

    /**
     * The verification result for one stream.
     *
     * @param first number of the oldest line; greater than {@code last} if there are no lines
     * @param last number of the newest line
     * @param chain hash of the newest line
     */
    public record Stream(String name, int files, long first, long last, String chain) {}

    /** Signals that an audit log failed verification. */
    public static final class BrokenException extends Exception {
        private static final long serialVersionUID = 1;

        private BrokenException(String message) {
            super(message);
        }
    }

    /**
     * Verifies a file, or all audit files in a directory.
     *
     * @param wanted a hash that must appear in the log; null if there is none
     * @throws BrokenException if verification fails, naming the file and the line
     */
    public static List<Stream> run(Path path, @Nullable String wanted) throws BrokenException, IOException {
        var verifier = new AuditVerifier(wanted);
        List<Stream> found = new ArrayList<>();
        if (Files.isDirectory(path)) {
            for (AuditStream stream : AuditStream.values()) {
                List<Path> files = AuditFiles.of(path, stream);
                if (!files.isEmpty()) {
                    found.add(verifier.stream(stream.diskName(), files));
                }
            }
        } else {
            found.add(verifier.stream(String.valueOf(path.getFileName()), List.of(path)));
        }
        if (found.isEmpty()) {
            throw new BrokenException(path + " contains no audit log");
        }
        if (wanted != null && !verifier.isWantedSeen) {
            throw new BrokenException("no line in " + path + " has the chain hash " + wanted
                    + ": lines were truncated, rotated out or rewritten");
        }
        return found;
    }

    private Stream stream(String name, List<Path> files) throws BrokenException, IOException {
        AuditChain.@Nullable Line last = null;
        long first = 0;
        for (Path file : files) {
            try (var reader = new AuditFiles.Reader(file)) {
                AuditChain.Line head = head(file, reader.next(), last);
                first = last == null ? head.number() + 1 : first;
                last = rest(file, reader, head);
            }
        }
        return last == null
                ? new Stream(name, 0, 1, 0, AuditChain.START)
                : new Stream(name, files.size(), first, last.number(), last.chain());
    }

    private AuditChain.Line head(Path file, @Nullable String line, AuditChain.@Nullable Line before)
            throws BrokenException {
        AuditChain.Line head = line == null ? null : AuditChain.parse(line);
        String stated = head == null ? null : head.before();
        if (head == null || stated == null) {
            throw broken(file, 1, "is not an audit file header");
        }
        if (!head.isBoundTo(stated) || (head.number() == 0 && !stated.equals(AuditChain.START))) {
            throw broken(file, 1, "was changed");
        }
        isWantedSeen |= head.chain().equals(wanted);
        if (before != null && (head.number() != before.number() || !stated.equals(before.chain()))) {
            throw broken(
                    file,
                    1,
                    "continues after line number " + head.number() + ", but the previous file ends with number "
                            + before.number()
                            + " or a different chain hash: lines between them are missing or were changed");
        }
        return head;
    }

    private AuditChain.Line rest(Path file, AuditFiles.Reader reader, AuditChain.Line head)
            throws BrokenException, IOException {
        AuditChain.Line last = head;
        long place = 1;
        for (String text = reader.next(); text != null; text = reader.next()) {
            place++;
            AuditChain.Line line = AuditChain.parse(text);
            if (line == null || line.before() != null) {
                throw broken(file, place, "is not an audit line: it was changed");
            }
            if (line.number() != last.number() + 1) {
                throw broken(
                        file,
                        place,
                        "has the number " + line.number() + " where " + (last.number() + 1)
                                + " was expected: lines are missing, or it was changed");
            }
            if (!line.isBoundTo(last.chain())) {
                throw broken(file, place, "does not chain to the previous line: one of the two was changed");
            }
            isWantedSeen |= line.chain().equals(wanted);
            last = line;
        }
        if (reader.isCut()) {
            throw broken(
                    file,
                    place + 1,
                    "is incomplete: it is still being written, was truncated by a crash (the next start"
                            + " repairs this), or was changed");
        }
        return last;
    }

    private static BrokenException broken(Path file, long line, String what) {
        return new BrokenException(file + " line " + line + " " + what);
    }
}
