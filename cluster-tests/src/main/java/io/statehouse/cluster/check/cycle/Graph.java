package io.statehouse.cluster.check.cycle;

import io.statehouse.statemachine.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A dependency graph of transactions and real-time barriers.
 *
 * <p>Transaction nodes come first, then barriers. A barrier represents the time at which a transaction returned, and
 * has edges to the next barrier and to transactions that began later. Real-time order therefore needs a linear number
 * of edges instead of a quadratic one.
 */
final class Graph {
    private final int transactions;
    private final List<List<Edge>> edges;

    /**
     * A dependency of one node on another.
     *
     * @param list the list that causes it, or null for real time
     * @param position the length of the list's prefix before it
     */
    record Edge(int target, EdgeKind kind, @Nullable Key list, int position) {
        static Edge ofTime(int target) {
            return new Edge(target, EdgeKind.REAL_TIME, null, 0);
        }
    }

    Graph(int transactions, int barriers) {
        this.transactions = transactions;
        this.edges = Stream.<List<Edge>>generate(ArrayList::new)
                .limit(transactions + barriers)
                .toList();
    }

    int nodes() {
        return edges.size();
    }

    boolean isTransaction(int node) {
        return node < transactions;
    }

    void add(int from, Edge edge) {
        if (from != edge.target()) {
            edges.get(from).add(edge);
        }
    }

    /** Returns a node's outgoing edges of the given kinds, newest first. */
    List<Edge> edges(int node, Set<EdgeKind> kinds) {
        return edges.get(node).reversed().stream()
                .filter(edge -> kinds.contains(edge.kind()))
                .toList();
    }
}
