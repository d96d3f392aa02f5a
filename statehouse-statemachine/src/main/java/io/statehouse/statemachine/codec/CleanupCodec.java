package io.statehouse.statemachine.codec;

import io.statehouse.proto.storage.v1.LoggedCleanup;
import io.statehouse.proto.storage.v1.LoggedMemberCleanup;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.command.CleanupProgress;
import io.statehouse.statemachine.command.MemberCleanup;
import io.statehouse.statemachine.storage.KeyRange;
import java.nio.charset.StandardCharsets;

/**
 * The meta rows of the disk cleanup after erasures. They lie within {@link ErasureCodec#all}, so a rebuild keeps them.
 *
 * <pre>
 * "erasure-cleanup"                     → LoggedCleanup: the latest progress
 * "erasure-cleanup " · closed commit_ts → LoggedCleanup: the progress that closed the receipts up to that commit
 * </pre>
 */
public final class CleanupCodec {
    private static final byte[] CLOSED = "erasure-cleanup ".getBytes(StandardCharsets.UTF_8);

    private CleanupCodec() {}

    public static KeyRange all() {
        return KeyRange.ofPrefix(latestKey());
    }

    public static byte[] latestKey() {
        return "erasure-cleanup".getBytes(StandardCharsets.UTF_8);
    }

    public static byte[] closedKey(CommitTs through) {
        return KeyCodec.ofListed(CLOSED, through);
    }

    public static KeyRange closedFrom(CommitTs at) {
        return KeyRange.ofPrefix(CLOSED).startingAt(closedKey(at));
    }

    public static byte[] encode(CleanupProgress progress) {
        return toStored(progress).toByteArray();
    }

    public static CleanupProgress decode(byte[] row) {
        return toProgress(Stored.parse(LoggedCleanup.parser(), row, "the progress of a disk cleanup"));
    }

    static LoggedCleanup toStored(CleanupProgress progress) {
        LoggedCleanup.Builder stored =
                LoggedCleanup.newBuilder().setClosedTs(progress.closedThrough().value());
        for (MemberCleanup member : progress.members()) {
            stored.addMembers(LoggedMemberCleanup.newBuilder()
                    .setPeerId(member.peerId())
                    .setCleanTs(member.cleanThrough().value())
                    .setCleanMs(member.cleanMillis())
                    .setRemoved(member.isRemoved())
                    .setWaitingFor(member.waitingFor()));
        }
        return stored.build();
    }

    static CleanupProgress toProgress(LoggedCleanup stored) {
        return new CleanupProgress(
                new CommitTs(stored.getClosedTs()),
                stored.getMembersList().stream()
                        .map(member -> new MemberCleanup(
                                member.getPeerId(),
                                new CommitTs(member.getCleanTs()),
                                member.getCleanMs(),
                                member.getRemoved(),
                                member.getWaitingFor()))
                        .toList());
    }
}
