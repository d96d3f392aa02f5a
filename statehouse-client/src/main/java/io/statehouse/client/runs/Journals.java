package io.statehouse.client.runs;

import io.statehouse.client.StatehouseException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The recently used sessions of one agent, and the background thread that retries their buffered writes. */
final class Journals {
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    static final System.Logger LOG = System.getLogger("io.statehouse.client.runs");

    private static final int CACHED_SESSIONS_MAX = 256;
    private static final long CACHED_BYTES_MAX = 128 << 20;
    private static final long BUFFER_BYTES_MAX = 32 << 20;
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    final OwnedRuns runs = new OwnedRuns();
    final Setups setups = new Setups();

    private final Settings settings;
    private final Map<String, Journal> cached = new LinkedHashMap<>();

    /** The journals with buffered writes, in order. A session can have two, because a run keeps an evicted one. */
    private final Set<Journal> behind = new LinkedHashSet<>();

    private final long cachedBytesMax;
    private final CountDownLatch closed = new CountDownLatch(1);
    private long bufferedBytes;
    private @Nullable Thread retrying;
    private volatile boolean isDown;

    Journals(Settings settings) {
        this(settings, CACHED_BYTES_MAX);
    }

    Journals(Settings settings, long cachedBytesMax) {
        this.settings = settings;
        this.cachedBytesMax = cachedBytesMax;
    }

    synchronized Journal get(String sessionId) {
        Journal journal = cached.remove(sessionId);
        if (journal == null) {
            journal = behind.stream()
                    .filter(one -> one.sessionId.equals(sessionId))
                    .reduce((earlier, later) -> later)
                    .orElseGet(() -> new Journal(this, settings, sessionId, new StepReads()));
        }
        evictLogs(cachedBytesMax - journal.size());
        cached.put(sessionId, journal);
        if (cached.size() > CACHED_SESSIONS_MAX) {
            cached.remove(cached.keySet().iterator().next());
        }
        return journal;
    }

    /** Drops the least recently used logs, which can be read again. The reads for the next request cannot, so they stay. */
    private void evictLogs(long bytesMax) {
        long excess = cached.values().stream().mapToLong(Journal::size).sum() - bytesMax;
        for (Map.Entry<String, Journal> entry : cached.entrySet()) {
            Journal journal = entry.getValue();
            if (excess > 0 && journal.size() > 0 && !behind.contains(journal)) {
                excess -= journal.size();
                entry.setValue(new Journal(this, settings, journal.sessionId, journal.waitingReads));
            }
        }
    }

    /** Returns whether the last attempt failed. Runs then wait for the cluster only if a guard or a budget needs it. */
    boolean isDown() {
        return isDown;
    }

    void markUp() {
        isDown = false;
    }

    /** Schedules a retry for a journal whose buffer grew by {@code bytes}. Returns false if the buffers are full. */
    synchronized boolean defer(Journal journal, long bytes) {
        behind.add(journal);
        bufferedBytes += bytes;
        isDown = true;
        if (retrying == null || !retrying.isAlive()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Statehouse is unreachable; buffering the events of " + settings.agent());
            retrying = new Thread(this::retry, "statehouse-runs-retry");
            retrying.setDaemon(true);
            retrying.start();
        }
        return bufferedBytes <= BUFFER_BYTES_MAX;
    }

    synchronized void release(long bytes) {
        bufferedBytes -= bytes;
    }

    /** Writes all buffered events, or throws the exception that prevents it. */
    void flush() {
        for (Journal journal = nextBehind(); journal != null; journal = nextBehind()) {
            // A run must not wait for the journal's lock while a call times out.
            settings.calls().client().health();
            synchronized (journal) {
                journal.flush();
                caughtUp(journal);
            }
        }
    }

    /** Ends the retry thread and the calls that wait for another worker. */
    void close() {
        closed.countDown();
    }

    boolean isClosed() {
        return closed.getCount() == 0;
    }

    private synchronized @Nullable Journal nextBehind() {
        if (behind.isEmpty()) {
            retrying = null;
            isDown = false;
            return null;
        }
        return behind.iterator().next();
    }

    private synchronized void caughtUp(Journal journal) {
        behind.remove(journal);
    }

    private synchronized boolean isRetryThread() {
        return Thread.currentThread().equals(retrying);
    }

    private void retry() {
        while (isRetryThread()) {
            try {
                if (closed.await(RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                    return;
                }
                flush();
            } catch (StatehouseException failure) {
                LOG.log(System.Logger.Level.DEBUG, "retrying the buffered events failed", failure);
            } catch (InterruptedException stopped) {
                return;
            }
        }
    }

    static void warnOnce(String subject, String text) {
        if (WARNED.add(subject)) {
            LOG.log(System.Logger.Level.WARNING, text);
        }
    }
}
