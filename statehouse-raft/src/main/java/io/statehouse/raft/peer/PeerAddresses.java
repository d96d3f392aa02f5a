package io.statehouse.raft.peer;

import io.statehouse.raft.Member;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The other members' addresses: the configured ones, unless a member has announced newer ones. */
public final class PeerAddresses {
    /** Maps a configured member to the same member with its announced addresses. */
    private final Map<Member, Member> moved = new ConcurrentHashMap<>();

    /** Returns the member with its current addresses. */
    public Member current(Member configured) {
        return moved.getOrDefault(configured, configured);
    }

    /** Drops the announcements of members that were removed or whose configured addresses have changed. */
    public void retain(Collection<Member> configured) {
        moved.keySet().retainAll(configured);
    }

    /** Records a member's addresses. The caller has verified that it responds there. */
    public void learn(Member configured, Member now) {
        if (configured.equals(now)) {
            moved.remove(configured);
        } else {
            moved.put(configured, now);
        }
    }
}
