package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.StatehouseException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Acquires an agent's ready and abandoned runs and continues them, until it is closed. It keeps the JVM alive. */
public final class RunServer implements AutoCloseable {
    /** The cluster's limit on the runs that a poll returns, and on those that it excludes. */
    static final int POLL_RUNS_MAX = 1_000;

    private static final long BACKOFF_MILLIS = 1_000;

    /** A poll that excludes runs is short, because they may become ready while it waits. */
    private static final long BUSY_WAIT_MILLIS = 250;

    private final Settings settings;
    private final Journals journals;
    private final ServeOptions options;
    private final Consumer<Run> handler;
    private final Set<JsonObject> dispatched = ConcurrentHashMap.newKeySet();
    private final Semaphore slots;
    private final CountDownLatch closing = new CountDownLatch(1);

    private RunServer(Settings settings, Journals journals, ServeOptions options, Consumer<Run> handler) {
        this.settings = settings;
        this.journals = journals;
        this.options = options;
        this.handler = handler;
        this.slots = new Semaphore(options.concurrency);
    }

    static RunServer start(Settings settings, Journals journals, ServeOptions options, Consumer<Run> handler) {
        if (options.isSameVersion && settings.version() == null) {
            throw new IllegalArgumentException("sameVersion needs a version; set one with Recorder.Builder.version");
        }
        if (journals.isClosed()) {
            throw new IllegalStateException("the recorder is closed");
        }
        try {
            settings.calls().query("runs.poll", Trees.object("agent", settings.agent(), "limit", 1));
        } catch (StatehouseException.Unavailable outage) {
            Journals.LOG.log(Level.DEBUG, "serving starts during an outage", outage);
        }
        var server = new RunServer(settings, journals, options, handler);
        journals.runs.servers.add(server);
        var thread = new Thread(server::poll, "statehouse-runs-poll");
        // A program that only guards functions exits when its own work is done.
        thread.setDaemon(options.entries.stream().allMatch(entry -> entry.startsWith(DeclaredCall.SERVED_PREFIX)));
        thread.start();
        return server;
    }

    /**
     * Stops acquiring runs, and hands all the recorder's runs back at their next step. Those that the application called
     * directly throw {@link RunHandedBackException}. A run whose step outlasts the grace period is handed back during it.
     * Call this before closing the client, and not from a callback.
     */
    @Override
    public synchronized void close() {
        if (isClosing()) {
            return;
        }
        closing.countDown();
        long deadline = System.nanoTime() + options.gracePeriod.toNanos();
        try {
            if (slots.tryAcquire(options.concurrency, options.gracePeriod.toNanos(), TimeUnit.NANOSECONDS)) {
                journals.runs.awaitNone(deadline);
            }
        } catch (InterruptedException impatient) {
            Thread.currentThread().interrupt();
        } finally {
            journals.runs.list().forEach(ownership -> ownership.releaseQuietly(ownership.handBack()));
            journals.runs.servers.remove(this);
        }
    }

    boolean isClosing() {
        return closing.getCount() == 0;
    }

    private void poll() {
        boolean isFailing = false;
        while (!isClosing()) {
            try {
                if (slots.tryAcquire(BUSY_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
                    slots.release();
                    offers().forEach(this::dispatch);
                    isFailing = false;
                }
            } catch (InterruptedException | IllegalStateException clientClosed) {
                journals.runs.servers.remove(this);
                return;
            } catch (RuntimeException failure) {
                Journals.LOG.log(
                        isFailing || isClosing() ? Level.DEBUG : Level.WARNING,
                        "polling for runs of " + settings.agent() + " failed; retrying: " + failure.getMessage());
                isFailing = true;
                backOff();
            }
        }
    }

    private List<JsonObject> offers() {
        // A run that this process still executes is offered if its lease has lapsed.
        List<JsonObject> busy = Stream.concat(
                        dispatched.stream(),
                        journals.runs.list().stream().map(ownership -> reference(ownership.info())))
                .distinct()
                .limit(POLL_RUNS_MAX)
                .toList();
        JsonObject request = Trees.object("agent", settings.agent(), "exclude", busy, "limit", options.concurrency);
        List<JsonObject> entries = options.entries.stream()
                .map(name -> name.equals(ServeOptions.UNNAMED)
                        ? Trees.object("agent", settings.agent())
                        : Trees.object("agent", settings.agent(), "entry", name))
                .toList();
        request.add("entries", Trees.of(entries));
        request.addProperty("version", options.isSameVersion ? settings.version() : null);
        request.addProperty("wait_ms", busy.isEmpty() ? Ownership.WAIT_MILLIS : BUSY_WAIT_MILLIS);
        return Trees.objects(settings.calls().query("runs.poll", request), "runs");
    }

    private void dispatch(JsonObject offer) {
        RunInfo offered = RunInfo.of(offer);
        if (isClosing() || !slots.tryAcquire()) {
            return;
        }
        dispatched.add(reference(offered));
        var thread = new Thread(
                () -> {
                    try {
                        serve(offered, Trees.textOrNull(offer, "entry"));
                    } finally {
                        dispatched.remove(reference(offered));
                        slots.release();
                    }
                },
                "statehouse-run-" + offered.id());
        thread.setDaemon(true);
        thread.start();
    }

    private void serve(RunInfo offered, @Nullable String entry) {
        RunOptions named =
                RunOptions.DEFAULT.runId(offered.id()).labels(offered.labels()).resuming();
        var run = new Run(settings, journals, offered.sessionId(), entry == null ? named : named.entry(entry), null);
        Ownership ownership = run.ownership();
        try {
            if (ownership.acquireIfReady()) {
                if (isClosing()) {
                    throw ownership.handBack();
                }
                handler.accept(run);
                ownership.complete();
            }
        } catch (Throwable failure) {
            end(ownership, failure);
        }
    }

    private void end(Ownership ownership, Throwable failure) {
        boolean isExpected = Failures.causes(failure).stream()
                .anyMatch(cause -> cause instanceof RunPausedException || cause instanceof RunLostException);
        boolean isOfferedAgain = !ownership.isStarted() || Failures.isOutage(failure);
        try {
            if (!isExpected) {
                Journals.LOG.log(
                        Level.WARNING,
                        "serving run " + ownership.info().id() + " failed: "
                                + settings.maskedText(RunEvent.errorText(failure)));
                if (!isOfferedAgain) {
                    options.onError.accept(ownership.info(), failure);
                }
            }
        } catch (RuntimeException callbackFailure) {
            Journals.LOG.log(Level.ERROR, "the error callback failed", callbackFailure);
        } finally {
            ownership.releaseQuietly(failure);
        }
        if (isOfferedAgain) {
            backOff();
        }
    }

    private void backOff() {
        try {
            var _ = closing.await(BACKOFF_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private static JsonObject reference(RunInfo run) {
        return Trees.object("session_id", run.sessionId(), "id", run.id());
    }
}
