package io.statehouse.cluster.chaos.cases;

import io.statehouse.cluster.Await;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.chaos.scenario.Fault;
import io.statehouse.cluster.chaos.scenario.Plan;
import io.statehouse.cluster.chaos.scenario.Scene;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/** Reusable fault plans. */
final class Plans {
    /** Applies even on a slow machine, because surviving a fault once could be luck. */
    private static final int STRIKES_MIN = 2;

    private Plans() {}

    /** Cycles through the faults, with a pause after each. */
    static Plan repeat(Duration hold, Duration rest, Fault... faults) {
        int least = Math.max(STRIKES_MIN, faults.length);
        return again(least, rest, (scene, turn) -> scene.strike(faults[turn % faults.length], hold));
    }

    /** Repeats a fault, holding it while an action runs, with a pause after each round. */
    static Plan repeatAround(Fault fault, Consumer<Scene> meanwhile, Duration rest) {
        return again(STRIKES_MIN, rest, (scene, turn) -> scene.strikeAround(fault, () -> meanwhile.accept(scene)));
    }

    private static Plan again(int least, Duration rest, ObjIntConsumer<Scene> strike) {
        return scene -> {
            for (int turn = 0; turn < least || !scene.isOver(); turn++) {
                strike.accept(scene, turn);
                scene.rest(rest);
            }
        };
    }

    /** Injects each fault once, in order, with a pause after each. */
    static Plan once(Duration hold, Duration rest, Fault... faults) {
        return scene -> {
            for (Fault fault : faults) {
                scene.strike(fault, hold);
                scene.rest(rest);
            }
        };
    }

    /** Repeats one fault inside another. The outer one takes effect before the inner one starts, and outlasts it. */
    static Plan within(Fault outer, Fault inner, Duration hold, Duration rest) {
        return repeatAround(
                outer,
                scene -> {
                    scene.strike(inner, hold);
                    scene.rest(rest);
                },
                rest);
    }

    /** Stops and restarts the nodes gracefully, one at a time, as for an upgrade. */
    static Plan rollingRestart(Duration rest) {
        return scene -> {
            do {
                for (NodeProcess node : scene.cluster().nodes()) {
                    scene.strike(ProcessFaults.restart(node), Duration.ZERO);
                    scene.rest(rest);
                }
            } while (!scene.isOver());
        };
    }

    /** Injects random faults from all groups concurrently, so that they overlap. */
    static Plan overlap(List<List<Fault>> hands, Duration least, Duration most) {
        return scene -> {
            var failures = new ConcurrentLinkedQueue<Throwable>();
            List<Thread> threads = new ArrayList<>();
            for (List<Fault> hand : hands) {
                Scene own = scene.split();
                threads.add(Thread.ofPlatform()
                        .name("nemesis-" + threads.size())
                        .daemon()
                        .uncaughtExceptionHandler((dead, failure) -> failures.add(failure))
                        .start(() -> {
                            while (!own.isOver()) {
                                own.rest(own.between(least, most));
                                own.strike(hand.get(own.random().nextInt(hand.size())), own.between(least, most));
                            }
                        }));
            }
            threads.forEach(Await::end);
            if (!failures.isEmpty()) {
                throw new IllegalStateException("a nemesis failed", failures.peek());
            }
        };
    }
}
