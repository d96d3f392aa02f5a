package io.statehouse.node.audit;

import io.statehouse.statemachine.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The hash chain of the audit log: each line ends with the SHA-256 of the previous hash and its own content.
 *
 * <p>Each file starts with a header line, chained like the others, that records the preceding line number and hash. A
 * file can therefore be verified alone or as part of a sequence.
 */
final class AuditChain {
    /** The hash that precedes the very first line. */
    static final String START = "0".repeat(2 * Sha256.BYTES);

    private static final String MARK = " chain=";
    private static final String HEX = "[0-9a-f]{" + 2 * Sha256.BYTES + "}";
    private static final Pattern LINE =
            Pattern.compile("(?<text>(?<number>[1-9][0-9]{0,17}) .*)" + MARK + "(?<chain>" + HEX + ")");
    private static final Pattern HEAD =
            Pattern.compile("(?<text>statehouse-audit 1 node=\\S+ stream=[a-z]+ after=(?<number>0|[1-9][0-9]{0,17})"
                    + " before=(?<before>" + HEX + "))" + MARK + "(?<chain>" + HEX + ")");

    private AuditChain() {}

    /**
     * A parsed line.
     *
     * @param number the line's number; for a header, the number of the preceding line
     * @param before the preceding hash that a header records; null if this is not a header
     * @param chain the hash that the line ends with
     */
    record Line(String text, long number, @Nullable String before, String chain) {
        /** Returns whether this line's hash is correct, given the hash of the previous line. */
        boolean isBoundTo(String chainBefore) {
            return chain.equals(link(chainBefore, text));
        }
    }

    static String head(String node, AuditStream stream, long after, String before) {
        return bound(
                before,
                "statehouse-audit 1 node=" + node + " stream=" + stream.diskName() + " after=" + after + " before="
                        + before);
    }

    /** Returns the text with its chain hash appended. */
    static String bound(String chainBefore, String text) {
        return text + MARK + link(chainBefore, text);
    }

    /** Parses a line, or returns null if it is not an audit line. */
    static @Nullable Line parse(String line) {
        Matcher head = HEAD.matcher(line);
        if (head.matches()) {
            return new Line(
                    head.group("text"),
                    Long.parseLong(head.group("number")),
                    head.group("before"),
                    head.group("chain"));
        }
        Matcher other = LINE.matcher(line);
        return other.matches()
                ? new Line(other.group("text"), Long.parseLong(other.group("number")), null, other.group("chain"))
                : null;
    }

    private static String link(String chainBefore, String text) {
        return HexFormat.of()
                .formatHex(Sha256.of(
                        chainBefore.getBytes(StandardCharsets.ISO_8859_1), text.getBytes(StandardCharsets.ISO_8859_1)));
    }
}
