package io.statehouse.client;

/**
 * The build information of a node.
 *
 * @param version the release version
 * @param gitSha the Git commit from which it was built
 */
public record ServerVersion(String version, String gitSha) {}
