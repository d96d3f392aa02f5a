package io.statehouse.cluster;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Kills this JVM's child processes when it exits, for whatever reason. A shell reads process ids from a pipe and, when
 * the pipe closes, kills those whose command line still matches the registered one.
 */
public final class Reaper {
    private static final String SCRIPT = """
            while read -r pid words; do
              list="$list
            $pid $words"
            done
            printf '%s\\n' "$list" | while read -r pid words; do
              [ -n "$pid" ] || continue
              case "$(ps -ww -o args= -p "$pid" 2>/dev/null)" in
                *"$words"*) kill -CONT "$pid"; kill -KILL "$pid" ;;
              esac
            done
            """;

    private static final Reaper INSTANCE = new Reaper();

    private final OutputStream pipe;

    private Reaper() {
        var shell = new ProcessBuilder("bash", "-c", SCRIPT)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        this.pipe = Io.read(() -> shell.start()).getOutputStream();
    }

    /**
     * Starts a process that writes to a log and is killed when this JVM exits.
     *
     * @param words text that identifies its command line
     */
    public static Process start(ProcessBuilder builder, Path log, String words) {
        builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        return Io.read(() -> {
            var process = builder.start();
            process.getOutputStream().close();
            register(process.pid(), words);
            return process;
        });
    }

    /**
     * Registers a process to be killed when this JVM exits.
     *
     * @param words text that identifies its command line, because the process id may have been reused by then
     */
    static void register(long pid, String words) {
        synchronized (INSTANCE) {
            try {
                INSTANCE.pipe.write((pid + " " + words + "\n").getBytes(StandardCharsets.UTF_8));
                INSTANCE.pipe.flush();
            } catch (IOException e) {
                throw new UncheckedIOException("the reaper is gone", e);
            }
        }
    }
}
