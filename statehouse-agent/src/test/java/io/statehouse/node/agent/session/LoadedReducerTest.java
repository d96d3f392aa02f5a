package io.statehouse.node.agent.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.reducer.SessionReducer;
import io.statehouse.statemachine.json.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class LoadedReducerTest {
    private final LoadedReducer reducer = new LoadedReducer("sum", "1", new Sum(), Sum.class.getClassLoader());

    private static final class Sum implements SessionReducer {
        @Override
        public String name() {
            return "sum";
        }

        @Override
        public String version() {
            return "1";
        }

        @Override
        public JsonNode initial() {
            return new JsonNode.JsonNull();
        }

        @Override
        public JsonNode apply(JsonNode state, JsonNode event) {
            return state;
        }
    }

    private <T> Future<T> begin(ExecutorService threads, String caller, Callable<T> work) {
        long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        return threads.submit(() -> reducer.call(caller, work, end));
    }

    /** Whoever runs it in a loop keeps nobody else from it. */
    @Test
    void oneCallerNeverHasAllRuns() throws Exception {
        CountDownLatch isIn = new CountDownLatch(1);
        CountDownLatch end = new CountDownLatch(1);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Integer>> greedy = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                greedy.add(begin(threads, "greedy", () -> {
                    isIn.countDown();
                    end.await();
                    return 1;
                }));
            }
            isIn.await();

            assertThat(begin(threads, "modest", () -> 2).get()).isEqualTo(2);
            assertThat(greedy).noneMatch(Future::isDone);

            end.countDown();
            for (Future<Integer> run : greedy) {
                assertThat(run.get()).isEqualTo(1);
            }
        }
    }
}
