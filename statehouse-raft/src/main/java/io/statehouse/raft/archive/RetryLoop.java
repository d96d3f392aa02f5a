package io.statehouse.raft.archive;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.raft.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a step at intervals on its own thread, and backs off while it fails. An interrupt cancels only the current run. */
final class RetryLoop {
    private static final Logger LOG = LoggerFactory.getLogger(RetryLoop.class);

    /** While a failure lasts, it is logged at this interval. */
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    private final Duration interval;
    private final Duration backoffMax;
    private final Schedule.Step step;
    private final Thread thread;
    private final Semaphore wakeUps = new Semaphore(0);
    private final AtomicLong failures = new AtomicLong();
    private volatile @Nullable String failure;
    private volatile boolean isStopped;
    private long warnedNanos;

    RetryLoop(String name, Duration interval, Duration backoffMax, Schedule.Step step) {
        this.interval = interval;
        this.backoffMax = backoffMax.compareTo(interval) < 0 ? interval : backoffMax;
        this.step = step;
        this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /** Ends the current or next pause early. */
    void wake() {
        wakeUps.release();
    }

    /** Returns why the last run failed, or null. */
    @Nullable
    String failure() {
        return failure;
    }

    long failures() {
        return failures.get();
    }

    private void run() {
        long backoffNanos = interval.toNanos();
        while (!isStopped) {
            long began = System.nanoTime();
            if (attempt()) {
                backoffNanos = interval.toNanos();
                pause(backoffNanos - (System.nanoTime() - began));
            } else {
                pause(backoffNanos);
                backoffNanos = Math.min(2 * backoffNanos, backoffMax.toNanos());
            }
        }
    }

    private boolean attempt() {
        try {
            step.run();
            if (failure != null) {
                LOG.info("the archive works again task={}", thread.getName());
            }
            failure = null;
            return true;
        } catch (IOException | RuntimeException e) {
            if (Thread.interrupted() || isStopped) {
                return true;
            }
            record(e);
            return false;
        }
    }

    private void record(Exception e) {
        String reason = FileProblem.of(e);
        if (failure == null || System.nanoTime() - warnedNanos > WARNING_INTERVAL.toNanos()) {
            warnedNanos = System.nanoTime();
            LOG.warn(
                    "the archive is failing, retrying task={} reason={}",
                    thread.getName(),
                    reason,
                    e instanceof IOException ? null : e);
        }
        failure = reason;
        failures.incrementAndGet();
    }

    private void pause(long nanos) {
        try {
            if (!isStopped && wakeUps.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
                wakeUps.drainPermits();
            }
        } catch (InterruptedException e) {
            LOG.debug("pause interrupted task={}", thread.getName());
        }
    }

    void stop() {
        isStopped = true;
        thread.interrupt();
        if (thread.isAlive()) {
            Threads.join(thread);
        }
    }
}
