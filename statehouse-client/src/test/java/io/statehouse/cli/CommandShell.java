package io.statehouse.cli;

import io.statehouse.cli.command.CommandEnvironment;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.output.DataStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Runs statehousectl in this JVM as a shell would: variables in, text and exit code out. */
public final class CommandShell {
    private final Map<String, String> environment;

    public CommandShell(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Patient: a node may be slow to answer on a busy machine. */
    public static CommandShell on(String address) {
        return new CommandShell(Map.of("STATEHOUSE_ADDRESS", address, "STATEHOUSE_TIMEOUT", "60", "NO_COLOR", "1"));
    }

    /** What a run left: stdout, stderr, both as a terminal shows them, and the exit code. */
    public record Run(String out, String err, String screen, CommandExit code) {}

    public Run run(String... args) {
        return runWith("", args);
    }

    public Run runWith(String stdin, String... args) {
        return runWith(stdin.getBytes(StandardCharsets.UTF_8), args);
    }

    /** Runs a command in a terminal, where a person types the answer. */
    public Run runAnswering(String answer, String... args) {
        return run((answer + "\n").getBytes(StandardCharsets.UTF_8), true, args);
    }

    public Run runWith(byte[] stdin, String... args) {
        return run(stdin, false, args);
    }

    private Run run(byte[] stdin, boolean isTerminal, String... args) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var screen = new ByteArrayOutputStream();
        var surroundings = new CommandEnvironment(
                environment,
                new ByteArrayInputStream(stdin),
                new DataStream(new Both(out, screen)),
                new PrintStream(new Both(err, screen), true, StandardCharsets.UTF_8),
                () -> isTerminal);
        CommandExit code = Statehousectl.run(surroundings, args);
        return new Run(text(out), text(err), text(screen), code);
    }

    private static String text(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /** Writes to two streams. */
    private static final class Both extends OutputStream {
        private final OutputStream first;
        private final OutputStream second;

        Both(OutputStream first, OutputStream second) {
            this.first = first;
            this.second = second;
        }

        @Override
        public void write(int octet) throws java.io.IOException {
            first.write(octet);
            second.write(octet);
        }

        @Override
        public void write(byte[] octets, int from, int length) throws java.io.IOException {
            first.write(octets, from, length);
            second.write(octets, from, length);
        }
    }
}
