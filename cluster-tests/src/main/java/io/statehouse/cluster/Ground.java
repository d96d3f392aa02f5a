package io.statehouse.cluster;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The environment of a cluster. For each node, numbered from 1, it provides a host with free ports, a way to run a
 * process there, a data directory and an advertised address. These stay constant for the life of the cluster.
 */
public interface Ground {
    /** This machine, without isolation. */
    Ground PLAIN = new Ground() {};

    /** The number of nodes. */
    default int size() {
        return ProcessCluster.SIZE;
    }

    /** Whether the nodes run with {@code members.file}, and so admit themselves. */
    default boolean hasMembersFile() {
        return false;
    }

    /** The address its processes listen on. */
    default String host(int node) {
        return "127.0.0.1";
    }

    /** The host name that other members use for the node. */
    default String raftHost(int node) {
        return host(node);
    }

    /** The prefix that runs a command on the node's host. */
    default List<String> commandPrefix(int node) {
        return List.of();
    }

    /** Environment variables for this node, in addition to the common settings. */
    default Map<String, String> environment(int node) {
        return Map.of();
    }

    /**
     * The node's data directory.
     *
     * @param usual the default location
     */
    default Path dataDirectory(int node, Path usual) {
        return usual;
    }

    /**
     * The API address advertised to clients and members.
     *
     * @param api the listen address, {@code host:port}
     */
    default String reachedAt(int node, String api) {
        return api;
    }

    /** Receives the Raft addresses before any node starts. Node i+1 listens on the address at index i. */
    default void raftAddresses(List<String> addresses) {}
}
