package io.statehouse.statemachine.codec;

import io.statehouse.proto.storage.v1.RetentionMark;
import io.statehouse.proto.storage.v1.RetentionRow;
import io.statehouse.proto.storage.v1.RetentionRules;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.state.Retained;

/** Encodes and decodes rows of the retention table, and the policy as the log carries it. */
public final class RetentionCodec {
    private RetentionCodec() {}

    public static byte[] encode(Retained retained) {
        return RetentionRow.newBuilder()
                .setRules(toStored(retained.policy()))
                .setFloor(retained.floor().value())
                .setCut(toStored(retained.cut()))
                .setSeen(toStored(retained.seen()))
                .setAwaitsTick(retained.awaitsTick())
                .build()
                .toByteArray();
    }

    public static Retained decode(byte[] bytes) {
        RetentionRow row = Stored.parse(RetentionRow.parser(), bytes, "the retention state of a namespace");
        return new Retained(
                toPolicy(row.getRules()),
                new CommitTs(row.getFloor()),
                toMark(row.getCut()),
                toMark(row.getSeen()),
                row.getAwaitsTick());
    }

    private static RetentionMark toStored(Retained.Mark mark) {
        return RetentionMark.newBuilder()
                .setCommitTs(mark.at().value())
                .setCommits(mark.commits())
                .setNextWallMs(mark.nextWallMillis())
                .setNextOperations(mark.nextOperations())
                .build();
    }

    private static Retained.Mark toMark(RetentionMark mark) {
        return new Retained.Mark(
                new CommitTs(mark.getCommitTs()), mark.getCommits(), mark.getNextWallMs(), mark.getNextOperations());
    }

    static RetentionRules toStored(RetentionLimits policy) {
        return RetentionRules.newBuilder()
                .setMaxAgeMs(policy.maxAgeMillis())
                .setMaxCommits(policy.maxCommits())
                .setKeepVersions(policy.keepVersions())
                .setIdleMs(policy.idleMillis())
                .build();
    }

    static RetentionLimits toPolicy(RetentionRules rules) {
        return new RetentionLimits(
                rules.getMaxAgeMs(), rules.getMaxCommits(), rules.getKeepVersions(), rules.getIdleMs());
    }
}
