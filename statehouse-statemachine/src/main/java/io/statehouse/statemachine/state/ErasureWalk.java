package io.statehouse.statemachine.state;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.command.ErasureScope;
import java.util.Arrays;
import java.util.List;

/**
 * The scope and the position of a running erasure.
 *
 * @param timelines the namespace's timelines when the erasure began, ascending
 * @param lastTimeline the last timeline number assigned by then
 */
public record ErasureWalk(
        ErasureScope scope, List<Integer> timelines, int lastTimeline, Round round, Position position) {
    public ErasureWalk {
        timelines = List.copyOf(timelines);
    }

    public ErasureWalk at(Round next, Position place) {
        return new ErasureWalk(scope, timelines, lastTimeline, next, place);
    }

    /**
     * One pass over the commits after {@code from} through {@code to}.
     *
     * @param hasChanged whether the pass has found something to erase
     */
    public record Round(CommitTs from, CommitTs to, boolean hasChanged) {
        public boolean isFirst() {
            return from.equals(CommitTs.ZERO);
        }
    }

    /** The kind of rows that the walk is reading. Stored by ordinal. */
    public enum Stage {
        COMMITS,
        READERS,
        RELEASED_PARTS,
        HOLDS,
        REFUSALS,
        DEADLINES,
        FINISHED
    }

    /**
     * The next row to read.
     *
     * @param agent the position among the scope's agents
     * @param cursor the key of the last row that the stage has processed; empty = none
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared; the key is never modified
    public record Position(Stage stage, int timeline, int agent, byte[] cursor) {
        public static Position startOf(Stage stage, int timeline, int agent) {
            return new Position(stage, timeline, agent, new byte[0]);
        }

        public Position after(byte[] row) {
            return new Position(stage, timeline, agent, row);
        }

        /** Returns the smallest key that the stage has not processed. */
        public byte[] resumeKey() {
            return cursor.length == 0 ? cursor : Arrays.copyOf(cursor, cursor.length + 1);
        }
    }
}
