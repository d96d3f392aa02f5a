package io.statehouse.cli.command;

import io.statehouse.cli.output.DataStream;
import io.statehouse.proto.text.TypedText;
import io.statehouse.proto.text.YesOrNo;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** The environment variables and streams of a command: those of the process, or those of a test. */
public record CommandEnvironment(Map<String, String> environment, InputStream in, DataStream out, PrintStream err) {
    /** Returns the environment of this process. Output is UTF-8 regardless of the locale, because stored data is. */
    public static CommandEnvironment ofProcess() {
        return new CommandEnvironment(
                TypedText.environment(System.getenv()),
                System.in,
                DataStream.ofStdout(),
                new PrintStream(new FileOutputStream(FileDescriptor.err), false, StandardCharsets.UTF_8));
    }

    /**
     * Returns whether {@code STATEHOUSE_DEBUG} is set to anything but a false value, enabling stack traces and logs.
     */
    public boolean isDebugging() {
        String text = environment.getOrDefault("STATEHOUSE_DEBUG", "");
        return !text.isBlank() && YesOrNo.of(text).orElse(true);
    }
}
