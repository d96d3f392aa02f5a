package io.statehouse.raft.cleanup;

import io.statehouse.raft.disk.CleanMark;
import io.statehouse.statemachine.CommitTs;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A member's report to the leader: how far its disk is clean, and what its running cleanup is doing. */
record CleanupStatus(CleanMark mark, Phase phase) {
    private static final int BYTES = 2 * Long.BYTES + 1;

    /** The step of a cleanup. Members exchange the codes. */
    enum Phase {
        IDLE(0, "its turn"),
        COMPACTION(1, "compaction"),
        READERS(2, "a verification or a long read to end"),
        DISK_SPACE(3, "free disk space"),
        COPIES(4, "a backup or snapshot transfer to end"),
        NEXT_ENTRY(5, "the next log entry"),
        FOLLOWERS(6, "followers to catch up"),
        ARCHIVE(7, "the archive to catch up"),
        REMOVED_DATA(8, "the deletion of its data from before a removal");

        private final byte code;
        private final String waitingFor;

        Phase(int code, String waitingFor) {
            this.code = (byte) code;
            this.waitingFor = waitingFor;
        }

        /** Completes the sentence "the member is waiting for ...". */
        String waitingFor() {
            return waitingFor;
        }
    }

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putLong(mark.through().value())
                .putLong(mark.wallMillis())
                .put(phase.code)
                .array();
    }

    /** Decodes a status. An unknown phase from a later release counts as busy. */
    static CleanupStatus decode(byte[] bytes) {
        ByteBuffer fields = ByteBuffer.wrap(bytes);
        var mark = new CleanMark(new CommitTs(fields.getLong()), fields.getLong());
        byte code = fields.get();
        return new CleanupStatus(
                mark,
                Arrays.stream(Phase.values())
                        .filter(phase -> phase.code == code)
                        .findFirst()
                        .orElse(Phase.COMPACTION));
    }
}
