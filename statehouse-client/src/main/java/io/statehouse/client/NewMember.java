package io.statehouse.client;

/**
 * A node that was started with an empty data directory and {@code --join}, and is waiting to be added to the cluster.
 *
 * @param nodeId the node's ID
 * @param raftAddress the {@code host:port} that other members connect to
 * @param apiAddress the {@code host:port} of its API, which is advertised to clients
 */
public record NewMember(String nodeId, String raftAddress, String apiAddress) {}
