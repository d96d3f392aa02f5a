package io.statehouse.raft;

import java.util.List;

/** The members that the operator wants the cluster to have, which may change while the node runs. */
@FunctionalInterface
public interface DesiredMembers {
    /** Returns the current list. It is never empty, but may lack this node. */
    List<Member> read();
}
