package io.statehouse.node.grpc.mapping;

import io.statehouse.node.error.Refusals;
import io.statehouse.statemachine.CommitTs;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** The position of a listing: the last name, and the commit at which all its pages are read. Opaque to clients. */
record PageToken(CommitTs at, String after, long left) {
    private static final String SEPARATOR = ":";

    /** Prefix of a token that carries the remaining item limit. It cannot be confused with a commit number. */
    private static final String LEFT = "left ";

    /** Creates a token for a listing without a limit. */
    PageToken(CommitTs at, String after) {
        this(at, after, Selection.NO_LIMIT);
    }

    String encode() {
        String text = at + SEPARATOR + after;
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString((left == Selection.NO_LIMIT ? text : LEFT + left + SEPARATOR + text)
                        .getBytes(StandardCharsets.UTF_8));
    }

    static PageToken decode(String token) {
        try {
            String text = new String(Base64.getUrlDecoder().decode(token), StandardCharsets.UTF_8);
            long left = Selection.NO_LIMIT;
            if (text.startsWith(LEFT)) {
                int end = text.indexOf(SEPARATOR);
                left = Long.parseLong(text.substring(LEFT.length(), end));
                text = text.substring(end + 1);
                if (left <= 0) {
                    throw new IllegalArgumentException("nothing is left");
                }
            }
            int separator = text.indexOf(SEPARATOR);
            return new PageToken(
                    new CommitTs(Long.parseLong(text.substring(0, separator))), text.substring(separator + 1), left);
        } catch (IllegalArgumentException | StringIndexOutOfBoundsException e) {
            throw Refusals.invalid("page_token", "invalid page token");
        }
    }
}
