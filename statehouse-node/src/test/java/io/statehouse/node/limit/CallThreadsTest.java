package io.statehouse.node.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class CallThreadsTest {
    private static final int CALLER_MAX = 4;

    /** What one thread of the pool would do, one after the other. */
    private final Queue<Runnable> pool = new ArrayDeque<>();

    private final FairExecutor threads = new FairExecutor(pool::add, CALLER_MAX);
    private final List<String> done = new ArrayList<>();

    private void give(Executor executor, String... names) {
        for (String name : names) {
            executor.execute(() -> done.add(name));
        }
    }

    private void run() {
        while (!pool.isEmpty()) {
            pool.remove().run();
        }
    }

    @Test
    void callersTakeTurnsHoweverManyTasksOneBrings() {
        give(threads.of("greedy"), "a1", "a2", "a3", "a4");
        give(threads.of("modest"), "b1", "b2");
        give(threads.of("late"), "c1");

        run();

        assertThat(done).containsExactly("a1", "b1", "c1", "a2", "b2", "a3", "a4");
    }

    @Test
    void whatIsUrgentComesFirst() {
        give(threads.of("greedy"), "a1", "a2");
        give(threads.urgent("admin"), "b1");

        run();

        assertThat(done).containsExactly("b1", "a1", "a2");
    }

    /** Whose tasks do not end keeps a thread from nobody else, and as many as there are from what is urgent. */
    @Test
    void callersThatNeverEndLeaveThreadsToOthers() throws InterruptedException {
        CountDownLatch end = new CountDownLatch(1);
        try (var real = Executors.newFixedThreadPool(FairExecutor.count(CALLER_MAX))) {
            FairExecutor busy = new FairExecutor(real, CALLER_MAX);
            occupy(busy, "greedy", end);
            runOne(busy.of("modest"));

            occupy(busy, "as greedy", end);
            runOne(busy.urgent("admin"));
            runOne(busy.arrivals());

            end.countDown();
            runOne(busy.of("modest"));
        }
    }

    private static void occupy(FairExecutor threads, String caller, CountDownLatch end) {
        for (int i = 0; i < 2 * FairExecutor.count(CALLER_MAX); i++) {
            threads.of(caller).execute(() -> await(end));
        }
    }

    private static void runOne(Executor executor) throws InterruptedException {
        CountDownLatch ran = new CountDownLatch(1);
        executor.execute(ran::countDown);
        ran.await();
    }

    @Test
    void theThreadThatFindsOutWhoseACallIsGoesOnWithIt() {
        threads.arrivals().execute(() -> give(threads.of("caller"), "a1"));

        pool.remove().run();

        assertThat(done).containsExactly("a1");
        assertThat(pool).as("threads that are woken for it").isEmpty();
    }

    /** The thread of an arrival may take another one, which had to wait, and not what the first gave. */
    @Test
    @Timeout(60)
    void noneWaitsThatArrivesWithOthersWhileThereAreThreads() {
        int calls = 3;
        var given = new CountDownLatch(1);
        var atWork = new CountDownLatch(calls);
        try (var pool = (ThreadPoolExecutor) Executors.newFixedThreadPool(FairExecutor.count(CALLER_MAX))) {
            FairExecutor all = new FairExecutor(pool, CALLER_MAX);
            for (int i = 0; i < calls; i++) {
                all.arrivals().execute(() -> {
                    await(given);
                    all.of("caller").execute(() -> {
                        atWork.countDown();
                        await(atWork);
                    });
                });
            }
            Awaitility.await("the thread for the last one found that it has to wait")
                    .until(() -> pool.getCompletedTaskCount() == 1);
            given.countDown();
            await(atWork);
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void aTaskThatFailsLeavesTheOthersTheirTurns() {
        threads.of("caller").execute(() -> {
            throw new IllegalStateException("on purpose");
        });
        give(threads.of("caller"), "a1");
        Thread current = Thread.currentThread();
        List<Throwable> failures = new ArrayList<>();
        current.setUncaughtExceptionHandler((thread, failure) -> failures.add(failure));
        try {
            run();
        } finally {
            current.setUncaughtExceptionHandler(null);
        }

        assertThat(failures).hasSize(1);
        assertThat(done).containsExactly("a1");
    }

    @Test
    void aPoolThatHasEndedTakesNothing() {
        FairExecutor ended = new FairExecutor(
                task -> {
                    throw new RejectedExecutionException();
                },
                CALLER_MAX);

        assertThatExceptionOfType(RejectedExecutionException.class).isThrownBy(() -> give(ended.of("caller"), "a1"));
        assertThat(done).isEmpty();
    }
}
