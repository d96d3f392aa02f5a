package io.statehouse.cluster.chaos.scenario;

import io.statehouse.client.ClusterStatus;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.NodeProcess;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** Monitors the nodes during a run for leader changes and unexpected process exits. */
public final class Sentry implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(200);

    private final Scene scene;
    private final Set<NodeProcess> dead = new HashSet<>();
    private final Thread thread;
    private volatile boolean isStopping;
    private volatile String leader = "";
    private volatile long term;

    public Sentry(Scene scene) {
        this.scene = scene;
        this.thread = Thread.ofPlatform().name("sentry").daemon().start(() -> {
            while (!isStopping) {
                lookForDeaths();
                lookForLeader();
                Await.pause(INTERVAL);
            }
        });
    }

    /** Returns the leader of the highest term observed, or an empty string if there was none yet. */
    public String leader() {
        return leader;
    }

    /** Returns the highest term in which a leader was observed. */
    public long term() {
        return term;
    }

    private void lookForDeaths() {
        for (NodeProcess node : scene.cluster().nodes()) {
            Integer status = node.exitStatus();
            if (status == null) {
                dead.remove(node);
            } else if (dead.add(node) && !scene.isExcused(node)) {
                scene.marks().died(node.id(), status);
            }
        }
    }

    private void lookForLeader() {
        ClusterStatus leads = scene.cluster().leaderStatus();
        if (leads != null && leads.term() > term) {
            term = leads.term();
            leader = leads.nodeId();
            scene.marks().leads(leader, term);
        }
    }

    @Override
    public void close() {
        isStopping = true;
        Await.end(thread);
    }
}
