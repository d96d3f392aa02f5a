package io.statehouse.cluster.bench.trace;

import io.statehouse.cluster.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The CPU time and context switches of a process's threads so far, as Linux reports them. */
public record ThreadTimes(long pid, Map<Long, Used> threads) {
    /** Matches a thread's name and native id in the output of {@code jcmd PID Thread.print}. */
    private static final Pattern NAMED = Pattern.compile("(?m)^\"(.*)\".* nid=(\\w+)");

    private static final Pattern SWITCHES = Pattern.compile("(?m)^(?:non)?voluntary_ctxt_switches:\\s+(\\d+)$");

    /** The usage of one thread, or of several with the same name. */
    public record Used(long nanos, long switches) {
        public static final Used NONE = new Used(0, 0);

        public Used plus(Used other) {
            return new Used(nanos + other.nanos, switches + other.switches);
        }

        Used minus(Used other) {
            return new Used(nanos - other.nanos, switches - other.switches);
        }
    }

    /** Reads the current values. */
    public static ThreadTimes of(long pid) {
        Map<Long, Used> threads = new HashMap<>();
        try (Stream<Path> tasks = Files.list(Path.of("/proc/" + pid + "/task"))) {
            for (Path task : tasks.toList()) {
                Used used = used(task);
                if (used != null) {
                    threads.put(Long.valueOf(task.getFileName().toString()), used);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new ThreadTimes(pid, threads);
    }

    private static @Nullable Used used(Path task) {
        try {
            String nanos = Files.readString(task.resolve("schedstat")).split(" ", 2)[0];
            long switches = SWITCHES.matcher(Files.readString(task.resolve("status")))
                    .results()
                    .mapToLong(found -> Long.parseLong(found.group(1)))
                    .sum();
            return new Used(Long.parseLong(nanos), switches);
        } catch (IOException e) {
            // The thread has exited.
            return null;
        }
    }

    /** Returns the usage since this reading, by thread name without its number. */
    public Map<String, Used> untilNow() {
        Map<Long, Used> after = of(pid).threads;
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Map<Long, String> names = names(Shell.run(jcmd, Long.toString(pid), "Thread.print"));
        Map<String, Used> byName = new HashMap<>();
        after.forEach((id, now) -> byName.merge(
                names.getOrDefault(id, "no thread of Java's"),
                now.minus(threads.getOrDefault(id, Used.NONE)),
                Used::plus));
        return byName;
    }

    static Map<Long, String> names(String printed) {
        Map<Long, String> names = new HashMap<>();
        for (Matcher line = NAMED.matcher(printed); line.find(); ) {
            names.put(Long.decode(line.group(2)), plain(line.group(1)));
        }
        return names;
    }

    /** Removes thread numbers and the Ratis group from a thread name. */
    static String plain(String thread) {
        return thread.replaceAll("@group-\\w+", "").replaceAll("(?<=[-#])\\d+", "*");
    }
}
