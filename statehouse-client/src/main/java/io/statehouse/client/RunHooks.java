package io.statehouse.client;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets {@code io.statehouse.client.runs} observe and redirect the calls that a thread makes through any client.
 * Applications do not need this class.
 */
public final class RunHooks {
    private static final ThreadLocal<@Nullable Scope> SCOPE = new ThreadLocal<>();
    private static final Observer UNOBSERVED = (key, entry) -> entry;

    /**
     * A key version that was read.
     *
     * @param key the key, with its namespace
     * @param version the version; 0 if the key was never written
     * @param readTs the snapshot of the read
     * @param timeline the number of the timeline; 0 for main
     * @param timelineName looks up the name of the timeline, which may block
     */
    public record ObservedRead(StateKey key, long version, long readTs, int timeline, Supplier<String> timelineName) {}

    /** Receives the calls of one step. */
    public interface Scope {
        /**
         * Reports a completed read, possibly on another thread.
         *
         * @param read the key version
         */
        default void observe(ObservedRead read) {}

        /**
         * {@return a view of {@code origin} on the timeline that must serve its next call}
         *
         * @param origin the client that is being called
         */
        default StatehouseClient redirect(StatehouseClient origin) {
            return origin;
        }
    }

    /** Reports the entries of one read to the scope in which it started. */
    interface Observer {
        /** Returns {@code entry}. */
        Entry saw(StateKey key, Entry entry);
    }

    private RunHooks() {}

    /**
     * Runs {@code body} with a scope on the calling thread.
     *
     * @param <T> the type of the result
     * @param scope the scope, or null for none
     * @param body the code to run
     * @return the result of {@code body}
     * @throws Exception if {@code body} throws
     */
    public static <T> T within(@Nullable Scope scope, Callable<T> body) throws Exception {
        Scope outer = SCOPE.get();
        SCOPE.set(scope);
        try {
            return body.call();
        } finally {
            SCOPE.set(outer);
        }
    }

    /** {@return the calling thread's scope, or null} */
    public static @Nullable Scope current() {
        return SCOPE.get();
    }

    /**
     * {@return the form in which the tool ledger holds a result} A large result is stored separately first.
     *
     * @param client the client of the ledger
     * @param result the tool's result
     */
    public static Json ledgerForm(StatehouseClient client, Json result) {
        var stored = new ToolResults(client.timelines().caller(), Ids.SHARED).recorded(result, "");
        return stored == null ? Json.NULL : Json.ofTrusted(stored.text());
    }

    /**
     * {@return the form in which the tool ledger holds a result} A large result is stored separately first.
     *
     * @param client the client of the ledger
     * @param result the tool's result
     * @param keep how long the ledger keeps the call
     */
    public static Json ledgerForm(StatehouseClient client, Json result, Duration keep) {
        var stored = new ToolResults(client.timelines().caller(), Ids.SHARED).recorded(result, "", keep);
        return stored == null ? Json.NULL : Json.ofTrusted(stored.text());
    }

    /**
     * {@return the result that an output in the tool ledger stands for} A large result is fetched.
     *
     * @param client the client of the ledger
     * @param output the output, as {@link #ledgerForm} returned it
     */
    public static Json wholeResult(StatehouseClient client, Json output) {
        return new ToolResults(client.timelines().caller(), Ids.SHARED).whole(output.raw());
    }

    /** Returns the timeline for the next call of a sender on this thread. */
    static int timeline(CallSender caller) {
        Scope scope = SCOPE.get();
        if (scope == null) {
            return caller.timeline();
        }
        // The scope may make calls of its own, such as creating the timeline.
        SCOPE.remove();
        try {
            return scope.redirect(view(caller)).timelines().caller().timeline();
        } finally {
            SCOPE.set(scope);
        }
    }

    /** Returns the receiver of a read that this thread is about to start. */
    static Observer observer(CallSender caller) {
        Scope scope = SCOPE.get();
        if (scope == null) {
            return UNOBSERVED;
        }
        return (key, entry) -> {
            scope.observe(new ObservedRead(
                    key, entry.version(), entry.readTs(), caller.timeline(), () -> timelineName(caller)));
            return entry;
        };
    }

    private static String timelineName(CallSender caller) {
        if (caller.timeline() == 0) {
            return Timeline.MAIN;
        }
        TimelineClient timelines = view(caller.onTimeline(0)).timelines();
        return timelines.list().stream()
                .map(Timeline::name)
                .filter(name ->
                        !name.equals(Timeline.MAIN) && timelines.find(name).getNumber() == caller.timeline())
                .findFirst()
                .orElse("");
    }

    private static StatehouseClient view(CallSender caller) {
        return new StatehouseClient(caller, Ids.SHARED, true);
    }

    /** Initialized on first use, because every call loads the outer class. */
    private static final class Ids {
        static final UuidV7 SHARED = new UuidV7(InstantSource.system(), new SecureRandom());
    }
}
