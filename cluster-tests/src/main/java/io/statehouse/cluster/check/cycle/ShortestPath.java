package io.statehouse.cluster.check.cycle;

import io.statehouse.cluster.check.cycle.Graph.Edge;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the path with the fewest transactions; barriers do not count.
 *
 * @param within the nodes that a path may visit
 */
record ShortestPath(Graph graph, Set<EdgeKind> kinds, BitSet within) {
    /** One step along an edge. */
    record Hop(int from, Edge edge) {}

    /** Returns the hops from one node to another or back to itself, or an empty list if there is no path. */
    List<Hop> find(int from, int to) {
        Map<Integer, Integer> distances = new HashMap<>(Map.of(from, 0));
        Map<Integer, Hop> hopsInto = new HashMap<>();
        Deque<Integer> frontier = new ArrayDeque<>(List.of(from));
        Hop last = null;
        int least = Integer.MAX_VALUE;
        while (!frontier.isEmpty()) {
            int node = frontier.remove();
            int cost = graph.isTransaction(node) ? 1 : 0;
            int reached = distances.getOrDefault(node, 0) + cost;
            if (reached >= least) {
                // No path through this node can be shorter than the best one so far.
                continue;
            }
            for (Edge edge : graph.edges(node, kinds)) {
                int target = edge.target();
                if (target == to && reached < least) {
                    last = new Hop(node, edge);
                    least = reached;
                } else if (target != to
                        && within.get(target)
                        && reached < distances.getOrDefault(target, Integer.MAX_VALUE)) {
                    distances.put(target, reached);
                    hopsInto.put(target, new Hop(node, edge));
                    if (cost == 0) {
                        frontier.addFirst(target);
                    } else {
                        frontier.addLast(target);
                    }
                }
            }
        }
        List<Hop> hops = new ArrayList<>();
        for (Hop hop = last; hop != null; hop = hopsInto.get(hop.from())) {
            hops.addFirst(hop);
        }
        return hops;
    }
}
