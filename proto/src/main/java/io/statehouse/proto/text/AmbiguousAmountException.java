package io.statehouse.proto.text;

/** An amount has two plausible readings. The message gives the unambiguous spelling of each. */
public final class AmbiguousAmountException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    AmbiguousAmountException(String text, String first, String second) {
        super("'" + text + "' is ambiguous: write " + first + " or " + second);
    }
}
