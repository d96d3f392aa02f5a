package io.statehouse.cluster.chaos.workload;

import io.statehouse.cluster.check.history.JsonMembers;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Response;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * W14: callers race to claim tool calls, then finish or abandon them, while others claim the same ones concurrently and
 * much later. The status of every tool call is read at the end of the run.
 */
public final class ToolLoad extends Workload {
    private static final int RECENT = 3;
    private static final int NEW_PERCENT = 25;
    private static final int LONG_AGO_PERCENT = 20;
    private static final int SILENT_PERCENT = 15;
    private static final int TRIES_MAX = 20;
    private static final long TTL_MILLIS = 1_500;

    private final AtomicLong effects = new AtomicLong();
    private final AtomicLong outputs = new AtomicLong();

    public ToolLoad() {
        super(Load.TOOLS, "tools", 2);
    }

    private static String key(long effect) {
        return "effect-" + effect;
    }

    @Override
    Actor hire(Desk desk) {
        return () -> {
            long effect = effect(desk);
            Response response = desk.execute(
                    "tools.claim",
                    Map.of(
                            "key",
                            key(effect),
                            "tool",
                            "send",
                            "input",
                            Map.of("number", effect),
                            "holder",
                            "process-" + desk.process(),
                            "ttl_ms",
                            TTL_MILLIS,
                            "is_repeatable",
                            effect % 2 == 0));
            long token = response instanceof Response.Answered answered
                    ? JsonMembers.parse(answered.json()).numberOr("token", 0)
                    : 0;
            if (token > 0 && !desk.chance(SILENT_PERCENT)) {
                var output = Map.of("n", outputs.incrementAndGet());
                var _ = desk.execute(
                        "tools.finish",
                        Map.of("key", key(effect), "token", token, "outcome", "succeeded", "output", output));
            }
        };
    }

    private long effect(Desk desk) {
        long newest = effects.get();
        if (newest == 0 || desk.chance(NEW_PERCENT)) {
            return effects.incrementAndGet();
        }
        long oldest = desk.chance(LONG_AGO_PERCENT) ? 1 : Math.max(1, newest - RECENT);
        return desk.random().nextLong(oldest, newest + 1);
    }

    @Override
    void conclude(Desk desk) {
        for (long effect = 1; effect <= effects.get(); effect++) {
            ask(effect, desk);
        }
    }

    /** A tool call that was never claimed is refused as not found, which is a valid response. */
    private static void ask(long effect, Desk desk) {
        for (int attempt = 0; attempt < TRIES_MAX; attempt++) {
            Response response = desk.client().query("tools.get", Map.of("key", key(effect)));
            boolean isMissing = response instanceof Response.Refused refused
                    && refused.code().equals(Response.Refused.KEY_NOT_FOUND);
            if (response instanceof Response.Answered || isMissing) {
                return;
            }
        }
        throw new IllegalStateException("nobody says what became of " + key(effect));
    }
}
