package io.statehouse.node.decision;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WaiterThreadsTest {
    private static final int PROCESSORS = 4;

    /** What a caller gets of them. */
    private static final int SHARE = 3;

    @SuppressWarnings("try") // only its end matters
    @Test
    void whoWorksLeavesAProcessorToOthersAndWhoWaitsLeavesItsOwn() throws InterruptedException {
        CountDownLatch end = new CountDownLatch(1);
        AtomicInteger atWork = new AtomicInteger();
        CountDownLatch full = new CountDownLatch(SHARE);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            WaiterThreads waiters = new WaiterThreads(threads, PROCESSORS);
            for (int i = 0; i < 10; i++) {
                waiters.of("greedy").execute(() -> {
                    atWork.incrementAndGet();
                    full.countDown();
                    await(end);
                });
            }
            full.await();
            CountDownLatch other = new CountDownLatch(1);
            waiters.of("modest").execute(other::countDown);
            other.await();
            assertThat(atWork).hasValue(SHARE);

            CountDownLatch all = new CountDownLatch(10);
            for (int i = 0; i < 10; i++) {
                waiters.of("patient").execute(() -> {
                    try (var idle = WaiterThreads.idle()) {
                        all.countDown();
                        await(all);
                    }
                });
            }
            all.await();
            end.countDown();
        }
        assertThat(atWork).hasValue(10);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
