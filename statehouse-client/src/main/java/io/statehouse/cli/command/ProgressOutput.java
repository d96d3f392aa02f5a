package io.statehouse.cli.command;

import java.util.function.Supplier;

/** Prints rate-limited progress messages, only in interactive use. */
public final class ProgressOutput {
    private static final long NANOS_BETWEEN = 2_000_000_000L;

    private final CommandContext session;
    private long printedNanos = System.nanoTime();

    public ProgressOutput(CommandContext session) {
        this.session = session;
    }

    public void print(Supplier<String> text) {
        if (session.isWatched() && System.nanoTime() - printedNanos >= NANOS_BETWEEN) {
            printedNanos = System.nanoTime();
            session.output().remark(text.get());
        }
    }
}
