package io.statehouse.cluster.chaos;

import io.statehouse.cluster.Await;
import io.statehouse.cluster.chaos.scenario.Scene;
import io.statehouse.cluster.chaos.scenario.Sentry;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Shows the progress of a run: one updating line on a terminal, or periodic lines elsewhere. */
final class Progress implements AutoCloseable {
    /** The system property by which scripts/chaos indicates a terminal. */
    private static final String TERMINAL = "statehouse.chaos.terminal";

    private static final Duration TICK = Duration.ofMillis(250);
    private static final int TICKS_BETWEEN_LINES = 40;
    private static final int BAR_CELLS = 24;
    private static final String CLEAR = "\r\u001b[K";

    private final PrintStream out;
    private final String subject;
    private final boolean isTerminal;
    private final Thread thread;
    private volatile boolean isStopping;
    private volatile State state = new State("", null, Duration.ZERO, 0);
    private volatile @Nullable Sentry sentry;

    private record State(String phase, Scene.@Nullable Stage stage, Duration time, long beganNanos) {}

    Progress(PrintStream out, String subject) {
        this.out = out;
        this.subject = subject;
        this.isTerminal = Boolean.getBoolean(TERMINAL);
        this.thread = Thread.ofPlatform().name("progress").daemon().start(this::show);
    }

    /** Starts a phase without a progress bar. */
    void phase(String name) {
        state = new State(name, null, Duration.ZERO, System.nanoTime());
    }

    /** Starts a phase with an expected duration. */
    void phase(String name, Scene.Stage stage, Duration time) {
        state = new State(name, stage, time, System.nanoTime());
    }

    /** Sets the source of the current leader. */
    void watch(Sentry watching) {
        sentry = watching;
    }

    /** Reports that the run was aborted. */
    void failed(Throwable failure) {
        out.println((isTerminal ? CLEAR : "") + subject + " broken off: " + failure);
    }

    private void show() {
        String before = "";
        for (int tick = 0; !isStopping; tick++) {
            State now = state;
            boolean isNews = !now.phase().equals(before) || tick % TICKS_BETWEEN_LINES == 0;
            if (isTerminal) {
                out.print(CLEAR + line(now));
                out.flush();
            } else if (isNews && !now.phase().isEmpty()) {
                out.println(line(now));
            }
            before = now.phase();
            Await.pause(TICK);
        }
        if (isTerminal) {
            out.print(CLEAR);
        }
    }

    private String line(State now) {
        var stage = now.stage();
        if (stage == null) {
            return subject + "  " + now.phase() + " …";
        }
        double seconds = (System.nanoTime() - now.beganNanos()) / 1e9;
        double share = Math.min(1, seconds / now.time().toSeconds());
        int full = (int) (share * BAR_CELLS);
        var watching = sentry;
        String leader = watching == null || watching.leader().isEmpty()
                ? ""
                : "  leader " + watching.leader() + " term " + watching.term();
        return String.format(
                Locale.ROOT,
                "%s  %-15s [%s%s] %3.0f/%d s  %d commits  %d unknown  %d faults%s",
                subject,
                now.phase(),
                "█".repeat(full),
                "·".repeat(BAR_CELLS - full),
                seconds,
                now.time().toSeconds(),
                stage.tally().commits(),
                stage.tally().unknown(),
                stage.marks().faults(),
                leader);
    }

    @Override
    public void close() {
        isStopping = true;
        Await.end(thread);
    }
}
