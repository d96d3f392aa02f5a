package io.statehouse.cluster.chaos.cases;

import io.statehouse.client.ErasureTarget;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.chaos.scenario.Fault;
import io.statehouse.cluster.chaos.scenario.Plan;
import io.statehouse.cluster.chaos.scenario.Scene;
import io.statehouse.cluster.chaos.verdict.Acceptance;
import io.statehouse.cluster.chaos.verdict.Demands;
import io.statehouse.cluster.check.order.ErasedAgents;
import java.time.Duration;
import java.util.function.Supplier;

/** Strikes faults while the members clean their disks, which purges the Raft log to its last entries. */
final class ErasureFaults {
    private static final String OUTCOME = "an erasure";
    private static final String CLEAN = "is clean, and its neighbor is unchanged";

    /** Every erasure was completed on all disks and took nothing else with it. */
    static final Acceptance ALL_CLEAN = Demands.saw(OUTCOME, CLEAN);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** About the length of a cleanup of a small store, so that faults hit each of its steps. */
    private static final Duration DELAY_MAX = Duration.ofMillis(2_500);

    private static final Duration HOLD = Duration.ofSeconds(1);

    private ErasureFaults() {}

    /** Erases a new key before each fault, and cycles through the faults at least once. */
    static Plan during(Fault... faults) {
        return scene -> {
            try (StatehouseClient client = scene.cluster().client()) {
                for (int turn = 0; turn < faults.length || !scene.isOver(); turn++) {
                    eraseDuring(faults[turn % faults.length], ErasedAgents.PREFIX + turn, client, scene);
                }
            }
        };
    }

    private static void eraseDuring(Fault fault, String agent, StatehouseClient client, Scene scene) {
        Json neighbor = Json.of(agent);
        var _ = retried(() -> client.put(agent, "neighbor", neighbor));
        var unusedToo = retried(() -> client.put(agent, "secret", Json.of("to be erased")));
        long number = retried(() -> client.erasures().erase("chaos", ErasureTarget.key(agent, "secret")))
                .number();
        var unusedStart =
                retried(() -> client.erasures().awaitClean(number, scene.between(Duration.ofMillis(1), DELAY_MAX)));

        scene.strike(fault, HOLD);

        boolean isClean =
                retried(() -> client.erasures().awaitClean(number, TIMEOUT)).clean();
        boolean isKept =
                neighbor.equals(retried(() -> client.get(agent, "neighbor")).value());
        boolean isGone = retried(() -> client.get(agent, "secret")).value() == null;
        scene.marks()
                .seen(
                        OUTCOME,
                        isClean && isKept && isGone
                                ? CLEAN
                                : "clean: " + isClean + ", neighbor kept: " + isKept + ", secret gone: " + isGone);
    }

    private static <T> T retried(Supplier<T> call) {
        return Await.value("the cluster responds", TIMEOUT, () -> {
            try {
                return call.get();
            } catch (StatehouseException.Unavailable | StatehouseException.OutcomeUnknown e) {
                return null;
            }
        });
    }
}
