package io.statehouse.cli.output;

import io.statehouse.proto.text.Printable;
import java.io.PrintStream;

/**
 * Writes data to stdout and diagnostics to stderr, escaping control characters so that stored text cannot manipulate
 * the terminal.
 */
public final class Output {
    private static final String GREEN = "\u001b[32m";
    private static final String RED = "\u001b[31m";
    private static final String PLAIN = "\u001b[0m";

    private final DataStream out;
    private final PrintStream err;
    private final boolean isQuiet;
    private final boolean isColored;

    public Output(DataStream out, PrintStream err, boolean isQuiet, boolean isColored) {
        this.out = out;
        this.err = err;
        this.isQuiet = isQuiet;
        this.isColored = isColored;
    }

    /**
     * Prints one line of text or JSON, escaping any line breaks in it.
     *
     * @throws UnwrittenException if earlier lines could not be written
     */
    public void line(Object text) {
        rawLine(Printable.of(text.toString()));
    }

    /** Prints one line of trusted text without escaping it. */
    public void rawLine(String text) {
        if (out.failure() != null) {
            throw new UnwrittenException();
        }
        out.print(text);
        out.print('\n');
    }

    /** Writes raw bytes. */
    public void bytes(byte[] data) {
        out.write(data, 0, data.length);
    }

    public void lines(Iterable<String> texts) {
        texts.forEach(this::line);
    }

    /** Prints multi-line text that this program has formatted, keeping its line breaks. */
    public void block(String laidOut) {
        lines(laidOut.lines().toList());
    }

    /** Prints a confirmation to stdout, unless in quiet mode. */
    public void success(String text) {
        if (!isQuiet) {
            out.print(mark("✓", GREEN) + " " + Printable.of(text) + "\n");
        }
    }

    /** Prints a one-line error to stderr. */
    public void failure(String text) {
        out.flush();
        err.print(mark("✗", RED) + " " + Printable.of(text) + "\n");
        err.flush();
    }

    /** Prints an informational message to stderr, unless in quiet mode. */
    public void remark(String text) {
        if (!isQuiet) {
            prompt(text);
        }
    }

    /** Prints an instruction to stderr, even in quiet mode. */
    public void prompt(String text) {
        out.flush();
        err.print(Printable.of(text) + "\n");
        err.flush();
    }

    public void flush() {
        out.flush();
        err.flush();
    }

    /** Flushes stdout and returns whether writing has failed, as after {@code | head}. */
    public boolean isAbandoned() {
        return out.checkError();
    }

    private String mark(String mark, String color) {
        return isColored ? color + mark + PLAIN : mark;
    }
}
