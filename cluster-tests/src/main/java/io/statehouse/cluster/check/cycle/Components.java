package io.statehouse.cluster.check.cycle;

import io.statehouse.cluster.check.cycle.Graph.Edge;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * Finds strongly connected components with Tarjan's algorithm. It is iterative because a history can overflow the
 * stack.
 */
final class Components {
    private static final int UNVISITED = -1;

    private final Graph graph;
    private final Set<EdgeKind> kinds;
    private final int[] number;
    private final int[] lowest;
    private final boolean[] isOpen;
    private final Deque<Integer> open = new ArrayDeque<>();
    private final Deque<Visit> path = new ArrayDeque<>();
    private final List<List<Integer>> found = new ArrayList<>();
    private int visited;

    /**
     * @param edges the edges not yet followed
     */
    private record Visit(int node, Iterator<Edge> edges) {}

    private Components(Graph graph, Set<EdgeKind> kinds) {
        this.graph = graph;
        this.kinds = kinds;
        this.number = new int[graph.nodes()];
        this.lowest = new int[graph.nodes()];
        this.isOpen = new boolean[graph.nodes()];
        Arrays.fill(number, UNVISITED);
    }

    /** Returns the components with more than one node. */
    static List<List<Integer>> of(Graph graph, Set<EdgeKind> kinds) {
        Components components = new Components(graph, kinds);
        for (int node = 0; node < graph.nodes(); node++) {
            if (components.number[node] == UNVISITED) {
                components.visitFrom(node);
            }
        }
        return components.found;
    }

    private void visitFrom(int root) {
        enter(root);
        while (!path.isEmpty()) {
            Visit visit = path.element();
            int node = visit.node();
            if (!visit.edges().hasNext()) {
                path.remove();
                leave(node);
                continue;
            }
            int target = visit.edges().next().target();
            if (number[target] == UNVISITED) {
                enter(target);
            } else if (isOpen[target]) {
                lowest[node] = Math.min(lowest[node], number[target]);
            }
        }
    }

    private void enter(int node) {
        number[node] = visited;
        lowest[node] = visited++;
        open.push(node);
        isOpen[node] = true;
        path.push(new Visit(node, graph.edges(node, kinds).iterator()));
    }

    private void leave(int node) {
        Visit parent = path.peek();
        if (parent != null) {
            lowest[parent.node()] = Math.min(lowest[parent.node()], lowest[node]);
        }
        if (lowest[node] != number[node]) {
            return;
        }
        List<Integer> component = new ArrayList<>();
        int last;
        do {
            last = open.pop();
            isOpen[last] = false;
            component.add(last);
        } while (last != node);
        if (component.size() > 1) {
            found.add(component);
        }
    }
}
