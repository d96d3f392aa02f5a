package io.statehouse.raft;

import org.jspecify.annotations.Nullable;

/**
 * One member's view of the leadership at a point in time.
 *
 * @param role this member's role
 * @param leader null if no leader is known
 */
public record Leadership(
        Member self, ClusterView.Role role, @Nullable Member leader) {}
