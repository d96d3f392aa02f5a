package io.statehouse.cluster.chaos.cases;

import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.chaos.scenario.Scene;
import java.util.List;

/** Selects the target of a fault. */
enum Victim {
    LEADER("leader"),
    FOLLOWER("follower"),
    ANY("node"),
    ALL("all nodes");

    private final String word;

    Victim(String word) {
        this.word = word;
    }

    /** Returns the selected nodes: one, or all of them. */
    List<NodeProcess> nodes(Scene scene) {
        return this == ALL ? scene.cluster().nodes() : List.of(pick(scene));
    }

    /** Returns the currently selected node, after waiting for a leader. */
    NodeProcess pick(Scene scene) {
        var leader = scene.cluster().awaitLeader();
        if (this == LEADER) {
            return leader;
        }
        var others = scene.cluster().nodes().stream()
                .filter(NodeProcess::isAlive)
                .filter(node -> this != FOLLOWER || node != leader)
                .toList();
        return others.get(scene.random().nextInt(others.size()));
    }

    @Override
    public String toString() {
        return word;
    }
}
