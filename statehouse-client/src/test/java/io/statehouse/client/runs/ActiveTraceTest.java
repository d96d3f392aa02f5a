package io.statehouse.client.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import io.statehouse.client.Json;
import io.statehouse.client.Score;
import io.statehouse.node.EmbeddedStatehouse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Run events carry the active OpenTelemetry trace, which has no effect on resuming or rerunning. */
class ActiveTraceTest {
    private static final String FIRST = "0a".repeat(16);
    private static final String SECOND = "0b".repeat(16);
    private static final Json HELLO =
            Json.parse("{\"role\":\"user\",\"parts\":[{\"type\":\"text\",\"content\":\"hello\"}]}");
    private static final Json ANSWER = Json.parse("{\"role\":\"assistant\",\"parts\":[]}");
    private static final ModelRequest REQUEST =
            new ModelRequest("m", null, List.of(HELLO), List.of(), Json.EMPTY_OBJECT);

    @Test
    void eachAttemptRecordsTheTraceInWhichItBegan() throws Exception {
        try (var node = EmbeddedStatehouse.inMemory();
                var workers = new Workers(node, options -> options)) {
            ModelCall call = inTrace(FIRST, () -> workers.get("a").open("s", RunOptions.DEFAULT))
                    .modelCall(REQUEST);
            assertThat(call.begin()).isNull();
            assertThat(call.finish(new ModelReply(ANSWER, ANSWER, "m", new Usage(1, 1, 0, 0))))
                    .isNull();
            workers.kill("a");
            workers.db.agentLayer().runs().score("s", Score.of("thumbs", 1));
            Recording.fetch(workers.db, "s").rerun().run(script -> {
                Run again = inTrace(SECOND, () -> workers.get("b").open("s", RunOptions.DEFAULT));
                assertThat(again.modelCall(REQUEST).begin()).isNotNull();
            });

            Run resumed = inTrace(SECOND, () -> workers.get("b").open("s", RunOptions.DEFAULT.resuming()));
            assertThat(resumed.modelCall(REQUEST).begin()).isNotNull();
            resumed.callTool("c", "lookup", Json.EMPTY_OBJECT, any -> {}, () -> Json.of(1));
            resumed.complete();

            List<String> traces = new ArrayList<>();
            workers.db
                    .agentLayer()
                    .runs()
                    .export(null)
                    .flatMap(page -> page.calls().stream())
                    .forEach(row -> traces.add(String.valueOf(row.toMap().get("trace_id"))));
            assertThat(traces).containsExactly(FIRST, SECOND);
        }
    }

    @Test
    void thereIsNoTraceWithoutASpanOrWithoutTheApi() {
        assertThat(ActiveTrace.id()).isNull();
        assertThat(ActiveTrace.load(ClassLoader.getPlatformClassLoader())).isNull();
    }

    private static Run inTrace(String id, Supplier<Run> open) {
        Span span = Span.wrap(SpanContext.create(id, "1".repeat(16), TraceFlags.getSampled(), TraceState.getDefault()));
        return Context.current().with(span).wrapSupplier(open).get();
    }
}
