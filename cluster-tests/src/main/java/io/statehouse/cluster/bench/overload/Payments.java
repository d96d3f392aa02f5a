package io.statehouse.cluster.bench.overload;

import io.statehouse.client.CallObserver;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.ModelCall;
import io.statehouse.client.runs.ModelReply;
import io.statehouse.client.runs.ModelRequest;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.Run;
import io.statehouse.client.runs.RunOptions;
import io.statehouse.client.runs.Usage;
import io.statehouse.cluster.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** A worker with default settings. Each of its runs has a model call, a guarded payment and a second model call. */
final class Payments implements AutoCloseable {
    static final String TOOL = "pay";

    private static final Duration MODEL_TIME = Duration.ofMillis(100);
    private static final Json QUESTION = message("user", "Pay the invoice.");
    private static final Json ANSWER = message("assistant", "Done.");

    final LongAdder calls = new LongAdder();
    final LongAdder attempts = new LongAdder();

    private final StatehouseClient client;
    private final Recorder recorder;

    enum Ending {
        COMPLETED,
        /** It never reached its model. */
        REFUSED,
        /** It failed after it had started. */
        BROKEN
    }

    Payments(ClientOptions options) {
        client = StatehouseClient.connect(options.observer(new CallObserver() {
            @Override
            public void callEnded(String call, int tries, Duration duration, Outcome outcome) {
                calls.increment();
                attempts.add(tries);
            }
        }));
        recorder = Recorder.builder(client, "payables")
                .guard(TOOL, Guard.perKey(arguments -> arguments.text("invoice")))
                .build();
    }

    private static Json message(String role, String text) {
        return Json.of(Map.of("role", role, "parts", List.of(Map.of("type", "text", "content", text))));
    }

    Ending run(String invoice, Runnable payment) {
        Run run = recorder.open(invoice, RunOptions.DEFAULT);
        Ending ending = Ending.REFUSED;
        try {
            ModelCall first = begin(run, List.of(QUESTION));
            ending = Ending.BROKEN;
            finish(first);
            var _ = run.callTool("c1", TOOL, Json.of(Map.of("invoice", invoice)), any -> {}, () -> {
                payment.run();
                return Json.of("paid");
            });
            finish(begin(run, List.of(QUESTION, ANSWER)));
            run.complete();
            return Ending.COMPLETED;
        } catch (Exception failure) {
            try {
                run.fail(failure);
            } catch (StatehouseException ignored) {
                // The release is buffered.
            }
            return ending;
        }
    }

    private static ModelCall begin(Run run, List<Json> messages) {
        ModelCall call = run.modelCall(new ModelRequest("m", null, messages, List.of(), Json.EMPTY_OBJECT));
        var _ = call.begin();
        return call;
    }

    private static void finish(ModelCall call) {
        Await.pause(MODEL_TIME);
        var _ = call.finish(new ModelReply(ANSWER, ANSWER, "m", new Usage(1, 1, 0, 0)));
    }

    @Override
    public void close() {
        try (client) {
            recorder.close();
        }
    }
}
