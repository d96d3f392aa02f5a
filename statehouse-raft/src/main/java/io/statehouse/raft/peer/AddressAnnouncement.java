package io.statehouse.raft.peer;

import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import java.util.List;

/**
 * The address that a starting member announces to the others.
 *
 * @param peerId its Raft peer id
 */
public record AddressAnnouncement(String peerId, Member member) {
    private static final String SEPARATOR = "\n";
    private static final int PARTS = 3;

    String toText() {
        return String.join(SEPARATOR, peerId, member.raftAddress(), member.apiAddress());
    }

    /**
     * Parses an announcement.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    static AddressAnnouncement parse(String text) {
        List<String> parts = List.of(text.split(SEPARATOR, -1));
        if (parts.size() != PARTS || parts.stream().anyMatch(String::isEmpty)) {
            throw new IllegalArgumentException("not an announcement of a member: " + text);
        }
        String name = Members.name(parts.get(0));
        return new AddressAnnouncement(parts.get(0), new Member(name, parts.get(1), parts.get(2)));
    }
}
