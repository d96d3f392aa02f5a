package io.statehouse.raft.archive;

import io.statehouse.statemachine.CommitTs;
import java.io.IOException;
import java.util.HexFormat;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Checks that an archive holds a prefix of this member's history. A data directory that was rolled back or cloned keeps its cluster
 * id, and would otherwise append another history to the same archive.
 */
record HistoryCheck(ArchivedMember member, ClusterArchive archive, Catalog catalog) {
    /** Compares the newest base and the last log object. One that cannot be read proves nothing. */
    boolean isDiverged() throws IOException {
        if (catalog.lastIndex() > member.applied().position().index()) {
            return true;
        }
        BaseName base = catalog.newestBase();
        LogName last = catalog.lastObject();
        return (base != null && differs(base)) || (last != null && differs(last));
    }

    /** Returns whether a log object belongs to another history. */
    boolean isForeign(LogName name) throws IOException {
        return name.last() > member.applied().position().index() || differs(name);
    }

    private boolean differs(BaseName base) throws IOException {
        try {
            return differs(base.mark(), archive.manifest(base).hashes());
        } catch (BadObjectException e) {
            return false;
        }
    }

    private boolean differs(LogName name) throws IOException {
        LogObject object;
        try {
            object = archive.decode(name, archive.download(name));
        } catch (BadObjectException e) {
            return false;
        }
        return differs(object.entries().getLast())
                || (name.end() != null && object.hashes() != null && differs(name.end(), object.hashes()));
    }

    /** Terms repeat after a rollback, so the bytes are compared too. They include a random salt. */
    private boolean differs(LogObject.Entry archived) throws IOException {
        LogEntryProto own =
                member.division().getRaftLog().get(archived.position().index());
        return own != null
                && (own.getTerm() != archived.position().term()
                        || !own.getStateMachineLogEntry()
                                .getLogData()
                                .asReadOnlyByteBuffer()
                                .equals(archived.batch()));
    }

    /** The journal keeps the chain hash of every commit, also after its log entry is purged. */
    private boolean differs(Mark mark, StateHashes hashes) {
        return mark.commit().isAfter(CommitTs.ZERO)
                && member.replica()
                        .query(state -> mark.commit().isAfter(state.progress().commitTs())
                                || !HexFormat.of()
                                        .formatHex(state.journal().chainHash(mark.commit()))
                                        .equals(hashes.chain()));
    }
}
