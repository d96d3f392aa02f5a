package io.statehouse.cluster.chaos.cases;

import io.statehouse.cluster.Await;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.chaos.scenario.Scene;
import io.statehouse.raft.ExitCode;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The result of starting a node on a damaged disk.
 *
 * @param isReady whether it is serving
 * @param status its exit status, or 0 if it is running
 */
record StartOutcome(boolean isReady, int status) {
    private static final Duration END_MAX = Duration.ofSeconds(60);
    private static final Set<Integer> CODES =
            Arrays.stream(ExitCode.values()).map(ExitCode::number).collect(Collectors.toUnmodifiableSet());

    /** Waits until the node is ready or has exited, and kills it if neither happens. */
    static StartOutcome of(Scene scene, NodeProcess node) {
        try {
            return Await.value(node + " is ready or has ended", END_MAX, () -> {
                Integer status = node.exitStatus();
                if (status != null) {
                    return new StartOutcome(false, status);
                }
                return node.isReady() ? new StartOutcome(true, 0) : null;
            });
        } catch (AssertionError e) {
            scene.kill(node);
            return new StartOutcome(false, 0);
        }
    }

    /** Waits for a node to exit after a fatal error. */
    static StartOutcome ofEnding(NodeProcess node, Duration atMost) {
        try {
            return new StartOutcome(false, node.awaitExit(atMost));
        } catch (AssertionError e) {
            return new StartOutcome(true, 0);
        }
    }

    /** Returns whether the node exited with one of its dedicated exit codes. */
    boolean isRefusal() {
        return !isReady && status != ExitCode.OK.number() && CODES.contains(status);
    }

    String text() {
        return isReady ? "serves" : status == 0 ? "neither serves nor ends" : "status " + status;
    }
}
