package io.statehouse.cli.command;

import java.util.Arrays;

/** The exit codes of statehousectl. */
public enum CommandExit {
    /** The command succeeded. */
    OK(0),
    /** A refusal, an unreachable cluster, missing data or a usage error; stderr has the details. */
    ERROR(1),
    /** {@code doctor} found a warning, or {@code cluster may-stop} no majority that waiting could keep. */
    WARNING(2),
    /** {@code doctor} found a critical problem, or {@code cluster may-stop} that the stop would cost the majority. */
    CRITICAL(3),
    /** Stopped by Ctrl-C: 128 + SIGINT, the code that the JVM itself exits with. */
    INTERRUPTED(130);

    private final int number;

    CommandExit(int number) {
        this.number = number;
    }

    /** Returns the constant for an exit code, or {@code ERROR} if the code is unknown. */
    public static CommandExit of(int number) {
        return Arrays.stream(values())
                .filter(code -> code.number == number)
                .findFirst()
                .orElse(ERROR);
    }

    public int number() {
        return number;
    }
}
