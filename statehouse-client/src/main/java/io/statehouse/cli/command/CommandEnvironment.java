package io.statehouse.cli.command;

import io.statehouse.cli.output.DataStream;
import io.statehouse.proto.text.TypedText;
import io.statehouse.proto.text.YesOrNo;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The environment variables and streams of a command: those of the process, or those of a test.
 *
 * @param isTerminal returns whether a person can answer a question on {@code in}
 */
public record CommandEnvironment(
        Map<String, String> environment, InputStream in, DataStream out, PrintStream err, BooleanSupplier isTerminal) {
    /** Creates an environment without a terminal. */
    public CommandEnvironment(Map<String, String> environment, InputStream in, DataStream out, PrintStream err) {
        this(environment, in, out, err, () -> false);
    }

    /** Returns the environment of this process. Output is UTF-8 regardless of the locale, because stored data is. */
    public static CommandEnvironment ofProcess() {
        return new CommandEnvironment(
                TypedText.environment(System.getenv()),
                System.in,
                DataStream.ofStdout(),
                new PrintStream(new FileOutputStream(FileDescriptor.err), false, StandardCharsets.UTF_8),
                CommandEnvironment::hasTerminal);
    }

    @SuppressWarnings("SystemConsoleNull") // Java 25 returns null without a terminal.
    private static boolean hasTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    /**
     * Returns whether {@code STATEHOUSE_DEBUG} is set to anything but a false value, enabling stack traces and logs.
     */
    public boolean isDebugging() {
        String text = environment.getOrDefault("STATEHOUSE_DEBUG", "");
        return !text.isBlank() && YesOrNo.of(text).orElse(true);
    }
}
