package io.statehouse.cluster.fault;

import io.statehouse.cluster.Io;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The nodes' host names, which each node resolves through its own hosts file. Nodes are numbered from 1. */
public final class MemberNames {
    private static final int MOVES_MAX = 200;

    private final Path directory;

    /** The number of each node's loopback address. */
    private final List<Integer> addresses = new ArrayList<>();

    private MemberNames(Path directory) {
        this.directory = directory;
    }

    /** Creates the hosts files in a directory, with all names resolvable. */
    public static MemberNames in(Path directory, int nodes) {
        var names = new MemberNames(directory);
        for (int node = 1; node <= nodes; node++) {
            names.addresses.add(node);
        }
        names.showToAll();
        return names;
    }

    public String nameOf(int node) {
        return "n" + node + ".members.test";
    }

    public Map<String, String> environment(int node) {
        return Map.of("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + fileOf(node));
    }

    /** Makes a node resolve only its own name. */
    public synchronized void hideFrom(int node) {
        write(node, List.of(node));
    }

    /** Makes every node resolve all names. */
    public synchronized void showToAll() {
        var all = IntStream.rangeClosed(1, addresses.size()).boxed().toList();
        all.forEach(node -> write(node, all));
    }

    /** Gives a stopped node a new address, and returns it. */
    public synchronized String move(int node) {
        int next = addresses.get(node - 1) + addresses.size();
        if (next > MOVES_MAX) {
            throw new IllegalStateException("node " + node + " has had all its addresses");
        }
        addresses.set(node - 1, next);
        showToAll();
        return addressOf(node);
    }

    private String addressOf(int node) {
        return "127.0.1." + addresses.get(node - 1);
    }

    private Path fileOf(int node) {
        return directory.resolve("hosts-" + node).toAbsolutePath();
    }

    private void write(int node, List<Integer> known) {
        var text = new StringBuilder("127.0.0.1 localhost\n");
        known.forEach(other ->
                text.append(addressOf(other)).append(' ').append(nameOf(other)).append('\n'));
        Io.replace(fileOf(node), text.toString());
    }
}
