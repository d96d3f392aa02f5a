package io.statehouse.cluster.chaos.cases;

import io.statehouse.client.ClusterStatus;
import io.statehouse.client.MemberRole;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.chaos.scenario.Scene;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects external evidence that a fault took effect. */
final class Evidence {
    private static final long LAG_COMMITS_MIN = 20;

    private Evidence() {}

    /** Reports a different leader in a higher term, or null if there is none yet. */
    static @Nullable String newLeader(Scene scene, NodeProcess before, long term) {
        var leader = scene.cluster().leader();
        if (leader == null || leader == before) {
            return null;
        }
        long now = scene.termOf(leader);
        return now > term ? leader.id() + " leads in term " + now + " after term " + term : null;
    }

    /** Reports that a former leader stepped down, or null if it still leads or does not respond. */
    static @Nullable String steppedDown(Scene scene, NodeProcess leader) {
        ClusterStatus status = scene.status(leader);
        return status == null || status.role() == MemberRole.LEADER
                ? null
                : leader.id() + " is " + status.role() + " in term " + status.term();
    }

    /** Reports that the kernel shows the process as stopped, or null. */
    static @Nullable String stopped(NodeProcess node) {
        try {
            return Files.readString(Path.of("/proc/" + node.pid() + "/status"))
                    .lines()
                    .filter(line -> line.startsWith("State:\tT"))
                    .findFirst()
                    .map(line -> "the kernel says " + line.replace('\t', ' '))
                    .orElse(null);
        } catch (IOException e) {
            // The process exited between two checks, so it is not stopped.
            return null;
        }
    }

    /** Reports how a node's process exited, or null while it runs. */
    static @Nullable String exit(NodeProcess node) {
        var status = node.exitStatus();
        return status == null ? null : node.id() + " ended with status " + status;
    }

    /** Counts the snapshot installations that a node has reported. */
    static long installs(NodeProcess node) {
        return node.logged("snapshot installed");
    }

    /** Joins the nodes' ids, in order. */
    static String ids(List<NodeProcess> nodes, String between) {
        return nodes.stream().map(NodeProcess::id).sorted().collect(Collectors.joining(between));
    }

    /** Reports that one node is falling further behind another, or null while it keeps up. */
    static @Nullable String lagging(Scene scene, NodeProcess node, NodeProcess behind) {
        ClusterStatus here = scene.status(node);
        ClusterStatus there = scene.status(behind);
        long lag = here == null || there == null ? 0 : there.appliedCommitTs() - here.appliedCommitTs();
        return lag >= LAG_COMMITS_MIN ? node.id() + " is " + lag + " commits behind " + behind.id() : null;
    }
}
