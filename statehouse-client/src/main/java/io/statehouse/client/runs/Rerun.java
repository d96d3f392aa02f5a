package io.statehouse.client.runs;

import com.google.gson.JsonElement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the agent's current code against a recording. It calls no model, requests no approval and charges no budget. A
 * rerun that reads no state needs no server.
 */
public final class Rerun {
    private static final Map<String, ActiveRerun> BY_SESSION = new ConcurrentHashMap<>();

    /** Catches a body that uses another session ID, which would otherwise run with real side effects. */
    private static final ThreadLocal<@Nullable ActiveRerun> ON_THREAD = new ThreadLocal<>();

    private static final ThreadLocal<@Nullable Boolean> IS_REAL = new ThreadLocal<>();

    private final Recording recording;
    private final Set<String> liveTools;
    private final boolean usesCurrentState;

    /**
     * The conversation to repeat.
     *
     * @param sessionId a new ID to use as the conversation ID; it identifies the rerun on any thread
     * @param inputs the text of each user message to the outermost agent
     */
    public record Script(String sessionId, List<String> inputs) {}

    Rerun(Recording recording, Set<String> liveTools, boolean usesCurrentState) {
        this.recording = recording;
        this.liveTools = liveTools;
        this.usesCurrentState = usesCurrentState;
    }

    /**
     * {@return a rerun in which some tools really run, and their results are compared} Guarded tools never run. The
     * reads and writes that a live tool makes on its own thread go to a temporary timeline.
     *
     * @param tools the names of the tools
     */
    public Rerun live(String... tools) {
        return new Rerun(recording, Set.copyOf(List.of(tools)), usesCurrentState);
    }

    /** {@return a rerun whose temporary timelines start from the current state instead of the recorded state} */
    public Rerun withCurrentState() {
        return new Rerun(recording, liveTools, true);
    }

    /**
     * Runs the agent.
     *
     * @param body sends the script's inputs to the agent
     * @throws DivergedError at the first difference, or if the agent stops early
     * @throws IllegalArgumentException if the recording has no model call or has lost events
     */
    public void run(Consumer<Script> body) {
        var rerun = new ActiveRerun(recording, liveTools, usesCurrentState);
        String sessionId = "rerun-" + UUID.randomUUID();
        ActiveRerun outer = ON_THREAD.get();
        BY_SESSION.put(sessionId, rerun);
        ON_THREAD.set(rerun);
        try {
            body.accept(new Script(sessionId, rerun.inputs()));
        } catch (RuntimeException failure) {
            // A framework may have wrapped the difference.
            rerun.requireNoDifference();
            throw failure;
        } finally {
            ON_THREAD.set(outer);
            BY_SESSION.remove(sessionId);
            rerun.deleteForks();
        }
        rerun.requireComplete();
    }

    /**
     * Declares that the guarded calls on this thread, and in the runs that it starts, are real. Otherwise
     * they can be refused while the process is running a rerun, since they may come from one of its threads.
     *
     * @param <T> the type of the result
     * @param body the real work
     * @return the result of {@code body}
     */
    public static <T> T outside(Supplier<T> body) {
        Boolean outer = IS_REAL.get();
        IS_REAL.set(true);
        try {
            return body.get();
        } finally {
            IS_REAL.set(outer);
        }
    }

    static @Nullable ActiveRerun onThread() {
        return ON_THREAD.get();
    }

    /** Returns the sessions of the reruns that may have started the calling thread. */
    static Set<String> suspects() {
        return IS_REAL.get() != null ? Set.of() : Set.copyOf(BY_SESSION.keySet());
    }

    /** Refuses the call of a guarded function that is in no rerun, but may have been started by one. */
    static void requireReal(String function, @Nullable RunningTool tool) {
        if (tool == null
                ? onThread() != null
                : tool.run().rerun != null || tool.ownership().isServed()) {
            return;
        }
        for (String session : tool == null ? suspects() : tool.ownership().reruns) {
            ActiveRerun rerun = BY_SESSION.get(session);
            if (rerun != null) {
                rerun.noteStray(function);
                throw new GuardException(function + " is guarded, and may have been called by a thread of a rerun;"
                        + " pass it to such threads with inCurrentRun, or put real work inside Rerun.outside");
            }
        }
    }

    /**
     * Refuses the call of a tool that is guarded by name and is in no rerun, but may have been started by one. Released programs run
     * such tools beside a rerun, so it is refused only if a live tool may have started its run, or the recording has the same call.
     */
    static void requireRealTool(String tool, JsonElement maskedArguments, Ownership attempt) {
        if (attempt.isServed()) {
            return;
        }
        for (String session : attempt.reruns) {
            ActiveRerun rerun = BY_SESSION.get(session);
            if (rerun != null
                    && (rerun.isLiveSince(attempt.createdNanos) || rerun.hasRecorded(tool, maskedArguments))) {
                rerun.noteStray(tool);
                throw new GuardException(tool + " is guarded, and may have been called by a thread of a rerun;"
                        + " use the script's session ID on such threads, or put real work inside Rerun.outside");
            }
        }
    }

    /** Returns the rerun that a call in a session belongs to, if any. */
    static @Nullable ActiveRerun active(String sessionId) {
        ActiveRerun named = BY_SESSION.get(sessionId);
        return named == null ? ON_THREAD.get() : named;
    }
}
