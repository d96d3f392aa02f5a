package io.statehouse.memory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Tracks this process's in-flight requests by conversation or graph thread. This class is thread-safe.
 *
 * <p>Frameworks do not always say which request a call belongs to. A request is identified by a unique object if it has
 * one. A {@code String} may be shared, so the calling Java thread is then assumed to work for the request that it began
 * last. If several candidates remain, the caller must reject the call.
 *
 * @param <T> the type of the state kept per request
 */
public final class Runs<T> {
    private static final int IDS_MAX = 10_000;
    private static final int RUNS_MAX = 100;

    /** The default timeout of model clients. A request that is inactive for longer is assumed to have failed. */
    private static final Duration IDLE_MAX = Duration.ofMinutes(10);

    /**
     * A request that is in flight, or that ended without notice.
     *
     * @param <T> the type of the state kept per request
     * @param number the request's sequence number
     * @param name an object unique to the request, or a {@code String} that several requests may share
     * @param thread the ID of the Java thread on which it began
     * @param heardNanos the time of its last call, from {@link System#nanoTime()}
     * @param known the request's state
     * @param isRefused whether its next call must be rejected
     */
    public record Run<T>(long number, Object name, long thread, long heardNanos, T known, boolean isRefused) {
        /**
         * {@return whether this run has the given name} Strings are compared by identity and other objects by equality.
         *
         * @param other the name to compare
         */
        // Different requests may have equal but distinct Strings.
        @SuppressWarnings("ReferenceEquality")
        public boolean isNamed(Object other) {
            return name == other || (!isShared() && name.equals(other));
        }

        /** {@return whether other requests may have the same name} */
        public boolean isShared() {
            return name instanceof String;
        }

        private Run<T> refused() {
            return new Run<>(number, name, thread, heardNanos, known, true);
        }

        private Run<T> knownAs(T other) {
            return new Run<>(number, name, thread, heardNanos, other, isRefused);
        }

        /** {@return whether this run began on the calling thread} */
        public boolean isOnThisThread() {
            return thread == Thread.currentThread().threadId();
        }
    }

    private final Map<String, List<Run<T>>> byId = new LinkedHashMap<>();
    private final Predicate<T> isIdle;
    private final LongSupplier clock;
    private long last;

    /** Creates an empty tracker. */
    public Runs() {
        this(any -> false);
    }

    /**
     * Creates an empty tracker with an eviction preference.
     *
     * @param isIdle tests whether a request has written nothing; such requests are evicted first when there are too
     *     many
     */
    public Runs(Predicate<T> isIdle) {
        this(isIdle, System::nanoTime);
    }

    Runs(Predicate<T> isIdle, LongSupplier clock) {
        this.isIdle = isIdle;
        this.clock = clock;
    }

    /**
     * Registers a run on the calling thread. The thread's earlier runs remain, because a pooled thread may have left
     * them waiting for a response.
     *
     * @param id the ID of the conversation or graph thread
     * @param name an object unique to the request, or a {@code String} that several requests may share
     * @param known the request's state
     */
    public synchronized void begin(String id, Object name, T known) {
        // Shares equal states, which may be large: a page that shows a conversation may read it every second.
        T shared = byId.getOrDefault(id, List.of()).stream()
                .map(Run::known)
                .filter(known::equals)
                .findFirst()
                .orElse(known);
        add(id, new Run<>(++last, name, Thread.currentThread().threadId(), clock.getAsLong(), shared, false));
    }

    private void add(String id, Run<T> run) {
        List<Run<T>> known = byId.remove(id);
        List<Run<T>> runs = known == null ? new ArrayList<>() : known;
        runs.add(run);
        if (runs.size() > RUNS_MAX) {
            runs.remove(leastMissed(runs));
        }
        // Reinserting keeps the least recently active ID first, for eviction.
        byId.put(id, runs);
        if (byId.size() > IDS_MAX) {
            byId.remove(byId.keySet().iterator().next());
        }
    }

    /** Chooses the run to evict: the first idle one, preferably one whose Java thread has since begun another. */
    private Run<T> leastMissed(List<Run<T>> runs) {
        Map<Long, Long> newest = new HashMap<>();
        runs.forEach(run -> newest.merge(run.thread(), run.number(), Long::max));
        return runs.stream()
                .filter(run -> isIdle.test(run.known()))
                .min(Comparator.comparing(run -> newest.containsValue(run.number())))
                .orElse(runs.get(0));
    }

    /**
     * Finds the run that is making the current call.
     *
     * @param id the ID of the conversation or graph thread
     * @param mayBe selects the candidates
     * @return the run, several runs if the caller is ambiguous, or an empty list if none matches
     */
    public synchronized List<Run<T>> find(String id, Predicate<Run<T>> mayBe) {
        List<Run<T>> possible =
                byId.getOrDefault(id, List.of()).stream().filter(mayBe).toList();
        if (possible.size() < 2) {
            return possible;
        }
        Optional<Run<T>> own = possible.stream().filter(Run::isOnThisThread).max(Comparator.comparingLong(Run::number));
        if (own.isPresent()) {
            return List.of(own.get());
        }
        long now = clock.getAsLong();
        List<Run<T>> heard = possible.stream()
                .filter(run -> now - run.heardNanos() < IDLE_MAX.toNanos())
                .toList();
        return heard.size() == 1 ? heard : possible;
    }

    /**
     * Updates a run's state and records that it is still active.
     *
     * @param id the ID of the conversation or graph thread
     * @param run the run
     * @param known the new state
     */
    public synchronized void goOn(String id, Run<T> run, T known) {
        end(id, run);
        add(id, new Run<>(run.number(), run.name(), run.thread(), clock.getAsLong(), known, false));
    }

    /**
     * Removes a run that has finished.
     *
     * @param id the ID of the conversation or graph thread
     * @param run the run
     */
    public synchronized void end(String id, Run<T> run) {
        forget(id, other -> other.number() == run.number());
    }

    /**
     * Handles a call that could belong to any of several runs. The most recently active one is ended, and the others
     * are marked for rejection at their next call. Their activity times do not change, so a run that has already failed
     * eventually times out.
     *
     * @param id the ID of the conversation or graph thread
     * @param runs the candidates
     */
    public synchronized void refuse(String id, List<Run<T>> runs) {
        List<Run<T>> left = byId.getOrDefault(id, List.of()).stream()
                .filter(run -> runs.stream().anyMatch(one -> one.number() == run.number()))
                .toList();
        if (!left.isEmpty()) {
            end(id, left.get(left.size() - 1));
            // Replaces in place, to keep the runs ordered by last activity.
            byId.getOrDefault(id, new ArrayList<>()).replaceAll(run -> left.contains(run) ? run.refused() : run);
        }
    }

    /**
     * Updates the state of the matching runs without recording activity.
     *
     * @param id the ID of the conversation or graph thread
     * @param isMeant selects the runs
     * @param known computes the new state from the old one
     */
    public synchronized void change(String id, Predicate<Run<T>> isMeant, UnaryOperator<T> known) {
        byId.getOrDefault(id, new ArrayList<>())
                .replaceAll(run -> isMeant.test(run) ? run.knownAs(known.apply(run.known())) : run);
    }

    /**
     * Removes the matching runs.
     *
     * @param id the ID of the conversation or graph thread
     * @param isOver selects the runs that have finished
     */
    public synchronized void forget(String id, Predicate<Run<T>> isOver) {
        List<Run<T>> runs = byId.get(id);
        if (runs != null && runs.removeIf(isOver) && runs.isEmpty()) {
            byId.remove(id);
        }
    }
}
