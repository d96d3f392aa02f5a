package io.statehouse.cluster.chaos.scenario;

import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.fault.FakeClock;
import io.statehouse.cluster.fault.LoopDisk;
import io.statehouse.cluster.fault.NetworkLab;
import io.statehouse.cluster.fault.SyscallInjector;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The infrastructure that a case needs for its nodes. Start from {@link #PLAIN} and add to it.
 *
 * @param tools the fault injection mechanisms
 * @param diskMegabytes the size of each node's dedicated disk, if it has one
 * @param settings the settings of every node, by environment variable
 * @param size the number of nodes
 */
public record Shape(
        Set<Tool> tools, int diskMegabytes, Map<String, String> settings, int size, boolean hasMembersFile) {
    /** Processes on loopback, directories on the machine's disk. */
    public static final Shape PLAIN = new Shape(Set.of(), 0, Map.of(), ProcessCluster.SIZE, false);

    /** Fault injection mechanisms that not every machine supports. */
    public enum Tool {
        /** Each node is a separate host, and links can be cut in each direction. */
        CABLES,
        /** Packets can be dropped at random. */
        FILTERS,
        /** Each node has a dedicated disk. */
        DISKS,
        /** Traffic between members passes through a proxy in each direction. */
        PEER_PROXIES,
        /** Client requests, including forwarded ones, pass through a proxy. */
        CLIENT_PROXIES,
        /** System calls can be made to fail, stall or kill the process. */
        CALLS,
        /** Each node has its own wall clock. */
        CLOCKS,
        /** Members address each other by host names, which each node resolves separately. */
        NAMES
    }

    /** Puts the hosts in network namespaces; see {@link Scene#network}. */
    public Shape withNetwork() {
        return with(Tool.CABLES);
    }

    public Shape withPacketFilters() {
        return with(Tool.CABLES, Tool.FILTERS);
    }

    /** Adds a proxy between each pair of members; see {@link Site#peerProxies}. */
    public Shape withPeerProxies() {
        return with(Tool.CABLES, Tool.FILTERS, Tool.PEER_PROXIES);
    }

    /** Adds a proxy in front of each node's API; see {@link Site#clientProxy}. */
    public Shape withClientProxies() {
        return with(Tool.CLIENT_PROXIES);
    }

    /** Gives each node a dedicated ext4 disk; see {@link Site#disk}. */
    public Shape withDisks(int megabytes) {
        return new Shape(with(Tool.DISKS).tools, megabytes, settings, size, hasMembersFile);
    }

    /** Runs this many nodes with {@code members.file}, so that they admit themselves. */
    public Shape withMembersFile(int nodes) {
        return new Shape(tools, diskMegabytes, settings, nodes, true);
    }

    /** Adds a setting of {@code statehoused}, such as {@code STATEHOUSE_SNAPSHOT_INTERVAL}. */
    public Shape with(String variable, String value) {
        var more = new TreeMap<>(settings);
        more.put(variable, value);
        return new Shape(tools, diskMegabytes, more, size, hasMembersFile);
    }

    public Shape with(Tool... others) {
        var more = new TreeSet<>(tools);
        more.addAll(List.of(others));
        return new Shape(more, diskMegabytes, settings, size, hasMembersFile);
    }

    public boolean has(Tool tool) {
        return tools.contains(tool);
    }

    /** Returns the reason that this machine cannot provide it, or an empty string. */
    public String obstacle() {
        return tools.stream()
                .sorted()
                .map(Shape::obstacle)
                .filter(obstacle -> !obstacle.isEmpty())
                .findFirst()
                .orElse("");
    }

    private static String obstacle(Tool tool) {
        return switch (tool) {
            case CABLES -> NetworkLab.obstacle();
            case FILTERS -> NetworkLab.filterObstacle();
            case DISKS -> LoopDisk.obstacle();
            case CALLS -> SyscallInjector.obstacle();
            case CLOCKS -> FakeClock.obstacle();
            case PEER_PROXIES, CLIENT_PROXIES, NAMES -> "";
        };
    }
}
