package io.statehouse.cli.output;

import io.statehouse.proto.text.Printable;
import java.io.PrintStream;

/** What a command says: stdout is data, stderr is talk, and no stored text steers the terminal it is shown on. */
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
     * One line of data: a text, or JSON. A line break within it is shown as an escape: what was one line stays one.
     *
     * @throws UnwrittenException if earlier lines could not be written
     */
    public void line(Object text) {
        rawLine(Printable.of(text.toString()));
    }

    /** One line that this program wrote itself, tabs and all. */
    public void rawLine(String text) {
        if (out.failure() != null) {
            throw new UnwrittenException();
        }
        out.print(text);
        out.print('\n');
    }

    /** Data that need not be text, as it is. */
    public void bytes(byte[] data) {
        out.write(data, 0, data.length);
    }

    /** Lines of data. */
    public void lines(Iterable<String> texts) {
        texts.forEach(this::line);
    }

    /** Text that this program has laid out in lines. */
    public void block(String laidOut) {
        lines(laidOut.lines().toList());
    }

    /** The answer "done". */
    public void success(String text) {
        if (!isQuiet) {
            out.print(mark("✓", GREEN) + " " + Printable.of(text) + "\n");
        }
    }

    /** Why there is no answer: one line. */
    public void failure(String text) {
        out.flush();
        err.print(mark("✗", RED) + " " + Printable.of(text) + "\n");
        err.flush();
    }

    /** Something a person may want to know, and a program never needs. */
    public void remark(String text) {
        if (!isQuiet) {
            out.flush();
            err.print(Printable.of(text) + "\n");
            err.flush();
        }
    }

    /** Sends what was said so far. */
    public void flush() {
        out.flush();
        err.flush();
    }

    /** Whether stdout was closed, as after {@code | head}; sends what was said so far to find out. */
    public boolean isAbandoned() {
        return out.checkError();
    }

    private String mark(String mark, String color) {
        return isColored ? color + mark + PLAIN : mark;
    }
}
