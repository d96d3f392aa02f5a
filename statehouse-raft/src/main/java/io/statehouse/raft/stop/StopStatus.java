package io.statehouse.raft.stop;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A member's report on whether others can count on it.
 *
 * @param peerId tells a voter from a node that has its name and address but a new disk
 * @param isCaughtUp whether it is in contact with a leader, and its state is recent
 */
public record StopStatus(String peerId, Intent intent, boolean isCaughtUp, long appliedIndex) {
    /** How close a member is to stopping. The names are sent between members. */
    public enum Intent {
        RUNNING,
        /** Wants to stop, and will check again before it does. */
        WAITING,
        /** May stop without further notice. */
        STOPPING
    }

    public byte[] encode() {
        return (peerId + "\n" + intent + "\n" + isCaughtUp + "\n" + appliedIndex).getBytes(StandardCharsets.UTF_8);
    }

    /** Ignores any lines that later releases add. */
    static StopStatus decode(byte[] encoded) {
        List<String> lines = new String(encoded, StandardCharsets.UTF_8).lines().toList();
        return new StopStatus(
                lines.get(0),
                Intent.valueOf(lines.get(1)),
                Boolean.parseBoolean(lines.get(2)),
                Long.parseLong(lines.get(3)));
    }
}
