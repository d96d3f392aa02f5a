package io.statehouse.junit;

import io.statehouse.node.EmbeddedCluster;
import io.statehouse.node.EmbeddedStatehouse;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that run for tests: one in-memory node or a three-node cluster.
 *
 * @param three the cluster; null for a single node
 */
record Nodes(String addresses, Runnable stop, @Nullable EmbeddedCluster three) {
    static Nodes start(int count) {
        if (requireCount(count) == 1) {
            EmbeddedStatehouse node = EmbeddedStatehouse.inMemory();
            return new Nodes(node.address(), node::close, null);
        }
        EmbeddedCluster cluster = EmbeddedCluster.start();
        return new Nodes(cluster.addresses(), cluster::close, cluster);
    }

    static int requireCount(int count) {
        if (count != 1 && count != EmbeddedCluster.SIZE) {
            throw new IllegalArgumentException("nodes is " + count + "; it must be 1 or " + EmbeddedCluster.SIZE);
        }
        return count;
    }

    EmbeddedCluster cluster() {
        if (three == null) {
            throw new IllegalStateException("only one node is running; set nodes = 3");
        }
        return three;
    }
}
