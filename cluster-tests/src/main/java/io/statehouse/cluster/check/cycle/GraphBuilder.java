package io.statehouse.cluster.check.cycle;

import io.statehouse.cluster.check.cycle.Graph.Edge;
import io.statehouse.cluster.check.cycle.ListTransaction.ListRead;
import io.statehouse.cluster.check.history.Call;
import io.statehouse.statemachine.Key;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the edges between transactions from their reads and their timing. */
final class GraphBuilder {
    private final List<ListTransaction> transactions;
    private final ListOrders orders;
    private final List<Key> lists;
    private final List<Integer> returned;
    private final Graph graph;

    /** For each list, the transactions whose committed appends no read returned. They follow all observed appends. */
    private final Map<Key, List<Integer>> unseen = new HashMap<>();

    GraphBuilder(List<ListTransaction> transactions, ListOrders orders) {
        this.transactions = transactions;
        this.orders = orders;
        this.lists = transactions.stream()
                .flatMap(one -> Stream.concat(
                        one.appends().keySet().stream(), one.reads().stream().map(ListRead::list)))
                .distinct()
                .toList();
        this.returned = IntStream.range(0, transactions.size())
                .filter(index -> transactions.get(index).isCommitted())
                .filter(index -> transactions.get(index).call().returnNanos() != Call.NEVER)
                .boxed()
                .sorted(Comparator.comparingLong(
                        index -> transactions.get(index).call().returnNanos()))
                .toList();
        this.graph = new Graph(transactions.size(), returned.size());
    }

    Graph build() {
        findUnseen();
        lists.forEach(this::addWrites);
        for (int reader = 0; reader < transactions.size(); reader++) {
            for (ListRead read : transactions.get(reader).reads()) {
                addRead(reader, read);
            }
        }
        addRealTime();
        return graph;
    }

    private void findUnseen() {
        Map<Key, Set<Long>> seen = new HashMap<>();
        for (Key list : orders.lists()) {
            seen.put(list, new HashSet<>(orders.order(list)));
        }
        for (int writer = 0; writer < transactions.size(); writer++) {
            Map<Key, List<Long>> appends = transactions.get(writer).appends();
            if (transactions.get(writer).isCommitted() || isAnySeen(appends, seen)) {
                for (Map.Entry<Key, List<Long>> append : appends.entrySet()) {
                    if (!seen.getOrDefault(append.getKey(), Set.of()).containsAll(append.getValue())) {
                        unseen.computeIfAbsent(append.getKey(), list -> new ArrayList<>())
                                .add(writer);
                    }
                }
            }
        }
    }

    /** If any append of a transaction with an unknown outcome was read, the whole transaction committed. */
    private static boolean isAnySeen(Map<Key, List<Long>> appends, Map<Key, Set<Long>> seen) {
        return appends.entrySet().stream()
                .anyMatch(append ->
                        append.getValue().stream().anyMatch(seen.getOrDefault(append.getKey(), Set.of())::contains));
    }

    private void addWrites(Key list) {
        List<Long> order = orders.order(list);
        for (int position = 1; position < order.size(); position++) {
            add(writer(list, order, position - 1), writer(list, order, position), EdgeKind.WRITE_WRITE, list, position);
        }
        for (int later : unseen.getOrDefault(list, List.of())) {
            add(writer(list, order, order.size() - 1), later, EdgeKind.WRITE_WRITE, list, order.size());
        }
    }

    private void addRead(int reader, ListRead read) {
        List<Long> order = orders.order(read.list());
        int length = read.elements().size();
        add(writer(read.list(), order, length - 1), reader, EdgeKind.WRITE_READ, read.list(), length);
        if (length < order.size()) {
            add(reader, writer(read.list(), order, length), EdgeKind.READ_WRITE, read.list(), length);
        } else {
            for (int later : unseen.getOrDefault(read.list(), List.of())) {
                add(reader, later, EdgeKind.READ_WRITE, read.list(), length);
            }
        }
    }

    private @Nullable Integer writer(Key list, List<Long> order, int position) {
        return position < 0 ? null : orders.writer(list, order.get(position));
    }

    private void add(@Nullable Integer from, @Nullable Integer to, EdgeKind kind, Key list, int position) {
        if (from != null && to != null) {
            graph.add(from, new Edge(to, kind, list, position));
        }
    }

    private void addRealTime() {
        int barrier = transactions.size();
        NavigableMap<Long, Integer> barriers = new TreeMap<>();
        for (int before : returned) {
            graph.add(before, Edge.ofTime(barrier));
            if (!barriers.isEmpty()) {
                graph.add(barrier - 1, Edge.ofTime(barrier));
            }
            barriers.put(transactions.get(before).call().returnNanos(), barrier++);
        }
        for (int later = 0; later < transactions.size(); later++) {
            var last = barriers.lowerEntry(transactions.get(later).call().callNanos());
            if (last != null) {
                graph.add(last.getValue(), Edge.ofTime(later));
            }
        }
    }
}
