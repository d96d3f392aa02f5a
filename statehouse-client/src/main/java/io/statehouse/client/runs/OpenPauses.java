package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The pauses that an attempt has thrown and not moved past, even if the application has caught them. Thread-safe. */
final class OpenPauses {
    private record Pause(Run run, String step, RunPausedException exception) {
        /** Returns whether the call is {@code step} of {@code lane} or inside it; for a null step, any call of the lane. */
        boolean isUnder(Run lane, @Nullable String step) {
            if (run.isSameLane(lane) && (step == null || step.equals(this.step))) {
                return true;
            }
            RunningTool caller = run.enclosing;
            return caller != null && new Pause(caller.run(), caller.key(), exception).isUnder(lane, step);
        }
    }

    /** The server's limit on the calls in other sessions that a run waits for. */
    private static final int AWAITED_MAX = 16;

    private final List<Pause> open = new ArrayList<>();

    /** Notes a pause in its run and in all runs that enclose it. */
    static RunPausedException note(Run run, String step, RunPausedException exception) {
        var pause = new Pause(run, step, exception);
        for (Run at = run; at != null; at = at.enclosing == null ? null : at.enclosing.run()) {
            at.ownership().pauses.add(pause);
        }
        return exception;
    }

    private synchronized void add(Pause pause) {
        open.add(pause);
    }

    synchronized boolean isEmpty() {
        return open.isEmpty();
    }

    /** Returns the member {@code awaits} of {@code runs.release}: the pauses of calls that were runs of their own. */
    synchronized List<JsonObject> awaited(String sessionId) {
        return open.stream()
                .map(Pause::exception)
                .filter(pause -> pause.sessionId().startsWith(FunctionCall.SESSION_PREFIX)
                        && !pause.sessionId().equals(sessionId))
                .map(pause -> Trees.object("kind", pause.kind().name().toLowerCase(Locale.ROOT), "id", pause.id()))
                .distinct()
                .limit(AWAITED_MAX)
                .toList();
    }

    /**
     * Closes the pauses of a call that is entered again or, for a null step, of a lane that makes a model request. That
     * request gets the pause of a guarded function instead.
     */
    synchronized void close(Run lane, @Nullable String step) {
        for (Pause pause : open) {
            if (step == null && pause.exception().stopsAgent && pause.isUnder(lane, null)) {
                throw pause.exception();
            }
        }
        open.removeIf(pause -> pause.isUnder(lane, step));
    }

    /** Throws the first pause that is open inside a tool call. */
    synchronized void requireNoneInside(Run lane, String step) {
        for (Pause pause : open) {
            if (pause.isUnder(lane, step)) {
                throw pause.exception();
            }
        }
    }
}
