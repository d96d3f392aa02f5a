package io.statehouse.raft.disk;

import io.statehouse.raft.Member;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Asks another member for its identity. */
@FunctionalInterface
interface IdentityProbe {
    /** Returns the response, or null on timeout: the peer may be down, starting, or handing its port to Ratis. */
    IdentityText.@Nullable Response query(Member peer);

    /** Returns the responses by member id, without the members that did not respond. */
    default Map<String, IdentityText.Response> queryOthers(String selfId, List<Member> members) {
        Map<String, IdentityText.Response> responses = new HashMap<>();
        for (Member member : members) {
            if (!member.id().equals(selfId)) {
                IdentityText.Response response = query(member);
                if (response != null) {
                    responses.put(member.id(), response);
                }
            }
        }
        return responses;
    }
}
