package io.statehouse.statemachine.codec;

import com.google.protobuf.ByteString;
import io.statehouse.proto.storage.v1.ErasureAnchor;
import io.statehouse.proto.storage.v1.ErasureRow;
import io.statehouse.proto.storage.v1.ErasureWalkRow;
import io.statehouse.proto.storage.v1.LoggedErase;
import io.statehouse.proto.storage.v1.LoggedErasureScope;
import io.statehouse.proto.storage.v1.LoggedErasureTarget;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Erase;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.CommitRanges;
import io.statehouse.statemachine.state.ErasureReceipt;
import io.statehouse.statemachine.state.ErasureWalk;
import io.statehouse.statemachine.storage.KeyRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The meta rows of erasures.
 *
 * <pre>
 * "erasure " · number                    → ErasureRow
 * "erasure-count"                        → the last number
 * "erasure-running " · number            → ErasureWalkRow
 * "erasure-finished " · commit_ts · number → number
 * "erasure-last"                         → commit_ts at which the last erasure finished
 * </pre>
 */
public final class ErasureCodec {
    private static final byte[] RECEIPT = bytes("erasure ");
    private static final byte[] RUNNING = bytes("erasure-running ");
    private static final byte[] FINISHED = bytes("erasure-finished ");

    private ErasureCodec() {}

    public static KeyRange all() {
        return KeyRange.ofPrefix(bytes("erasure"));
    }

    public static byte[] countKey() {
        return bytes("erasure-count");
    }

    public static byte[] lastFinishedKey() {
        return bytes("erasure-last");
    }

    public static byte[] receiptKey(long number) {
        return KeyCodec.concat(RECEIPT, KeyCodec.ofNumber(number));
    }

    public static KeyRange receiptsAfter(long number) {
        return KeyRange.ofPrefix(RECEIPT).startingAfter(receiptKey(number));
    }

    public static byte[] runningKey(long number) {
        return KeyCodec.concat(RUNNING, KeyCodec.ofNumber(number));
    }

    public static KeyRange running() {
        return KeyRange.ofPrefix(RUNNING);
    }

    public static long numberOfRunning(byte[] key) {
        return ByteBuffer.wrap(key).getLong(RUNNING.length);
    }

    public static byte[] finishedKey(CommitTs at, long number) {
        return KeyCodec.concat(KeyCodec.ofListed(FINISHED, at), KeyCodec.ofNumber(number));
    }

    public static KeyRange finishedAfter(CommitTs at) {
        return KeyRange.ofPrefix(FINISHED).startingAt(KeyCodec.ofListed(FINISHED, at.next()));
    }

    public static byte[] encode(ErasureReceipt receipt) {
        ErasureReceipt.Request request = receipt.request();
        ErasureReceipt.Tally tally = receipt.tally();
        ErasureRow.Builder row = ErasureRow.newBuilder()
                .setNumber(receipt.number())
                .setId(request.id())
                .setNamespace(request.namespace())
                .setWithNames(request.withNames())
                .setReason(request.reason())
                .setActor(request.actor())
                .setRequestedMs(request.wallMillis())
                .setVersions(tally.versions())
                .setCommits(tally.commits())
                .setLegacyCommits(tally.legacyCommits())
                .setSharedParts(tally.sharedParts())
                .setFirstTs(tally.firstCommit().value())
                .setLastTs(tally.lastCommit().value())
                .setFinishedTs(receipt.finished().commitTs().value())
                .setFinishedMs(receipt.finished().wallMillis())
                .setFeatureLevel(request.isExact() ? request.featureLevel() : 0)
                .setHorizonRemovals(request.horizonRemovals());
        tally.rewritten()
                .ranges()
                .forEach(range -> row.addRewrittenTs(range.first()).addRewrittenTs(range.last()));
        for (ErasureReceipt.Anchor anchor : receipt.anchors()) {
            ErasureAnchor.Builder stored = anchor.isRead() ? row.addReadAnchorsBuilder() : row.addAnchorsBuilder();
            stored.setTarget(anchor.target())
                    .setKind(numberOf(anchor.kind()))
                    .setCommitTs(anchor.commitTs().value())
                    .setChainHash(ByteString.fromHex(anchor.chainHash()))
                    .setOperation(anchor.position())
                    .setPrefixLength(anchor.prefixLength())
                    .setSparedVersion(anchor.sparedVersion())
                    .setReads(anchor.reads());
        }
        return row.build().toByteArray();
    }

    public static ErasureReceipt decodeReceipt(byte[] bytes) {
        ErasureRow row = Stored.parse(ErasureRow.parser(), bytes, "an erasure receipt");
        return new ErasureReceipt(
                row.getNumber(),
                new ErasureReceipt.Request(
                        row.getId(),
                        row.getNamespace(),
                        row.getWithNames(),
                        row.getReason(),
                        row.getActor(),
                        row.getRequestedMs(),
                        Math.max(FeatureLevel.ERASURE, row.getFeatureLevel()),
                        row.getHorizonRemovals()),
                new ErasureReceipt.Tally(
                        row.getVersions(),
                        row.getCommits(),
                        row.getLegacyCommits(),
                        row.getSharedParts(),
                        new CommitTs(row.getFirstTs()),
                        new CommitTs(row.getLastTs()),
                        toRanges(row.getRewrittenTsList())),
                Stream.concat(row.getAnchorsList().stream(), row.getReadAnchorsList().stream())
                        .map(ErasureCodec::toAnchor)
                        .toList(),
                new CommitPoint(new CommitTs(row.getFinishedTs()), row.getFinishedMs()));
    }

    private static ErasureReceipt.Anchor toAnchor(ErasureAnchor stored) {
        return new ErasureReceipt.Anchor(
                stored.getTarget(),
                constant(ErasureTarget.Kind.values(), stored.getKind()),
                new CommitTs(stored.getCommitTs()),
                HexFormat.of().formatHex(stored.getChainHash().toByteArray()),
                stored.getOperation(),
                stored.getPrefixLength(),
                stored.getSparedVersion(),
                stored.getReads());
    }

    private static CommitRanges toRanges(List<Long> ends) {
        return new CommitRanges(IntStream.range(0, ends.size() / 2)
                .mapToObj(index -> new CommitRanges.Range(ends.get(2 * index), ends.get(2 * index + 1)))
                .toList());
    }

    public static byte[] encode(ErasureWalk walk) {
        return ErasureWalkRow.newBuilder()
                .setScope(toStored(walk.scope()))
                .addAllTimelines(walk.timelines())
                .setLastTimeline(walk.lastTimeline())
                .setRoundFromTs(walk.round().from().value())
                .setRoundToTs(walk.round().to().value())
                .setRoundChanged(walk.round().hasChanged())
                .setStage(numberOf(walk.position().stage()))
                .setTimeline(walk.position().timeline())
                .setAgent(walk.position().agent())
                .setCursor(ByteString.copyFrom(walk.position().cursor()))
                .build()
                .toByteArray();
    }

    public static ErasureWalk decodeWalk(byte[] bytes) {
        ErasureWalkRow row = Stored.parse(ErasureWalkRow.parser(), bytes, "a running erasure");
        return new ErasureWalk(
                toScope(row.getScope()),
                row.getTimelinesList(),
                row.getLastTimeline(),
                new ErasureWalk.Round(
                        new CommitTs(row.getRoundFromTs()), new CommitTs(row.getRoundToTs()), row.getRoundChanged()),
                new ErasureWalk.Position(
                        constant(ErasureWalk.Stage.values(), row.getStage()),
                        row.getTimeline(),
                        row.getAgent(),
                        row.getCursor().toByteArray()));
    }

    static LoggedErase toStored(Erase erase) {
        return LoggedErase.newBuilder()
                .setScope(toStored(erase.scope()))
                .setReason(erase.reason())
                .setActor(erase.actor())
                .build();
    }

    static Erase toCommand(TxnId id, LoggedErase stored) {
        return new Erase(id, toScope(stored.getScope()), stored.getReason(), stored.getActor());
    }

    private static LoggedErasureScope toStored(ErasureScope scope) {
        LoggedErasureScope.Builder stored =
                LoggedErasureScope.newBuilder().setNamespace(scope.namespace()).setWithNames(scope.withNames());
        for (ErasureTarget target : scope.targets()) {
            stored.addTargets(LoggedErasureTarget.newBuilder()
                    .setKind(numberOf(target.kind()))
                    .setAgent(target.agent())
                    .setName(target.name())
                    .setVersion(target.version())
                    .setTimeline(target.timeline().id())
                    .setCommitTs(target.commitTs().value()));
        }
        return stored.build();
    }

    private static ErasureScope toScope(LoggedErasureScope stored) {
        List<ErasureTarget> targets = stored.getTargetsList().stream()
                .map(target -> new ErasureTarget(
                        constant(ErasureTarget.Kind.values(), target.getKind()),
                        target.getAgent(),
                        target.getName(),
                        target.getVersion(),
                        new TimelineId(target.getTimeline()),
                        new CommitTs(target.getCommitTs())))
                .toList();
        return new ErasureScope(stored.getNamespace(), targets, stored.getWithNames());
    }

    @SuppressWarnings("EnumOrdinal") // both enums document that their order is stored, and the golden log checks it
    private static int numberOf(Enum<?> constant) {
        return constant.ordinal();
    }

    private static <E> E constant(E[] constants, int number) {
        if (number < 0 || number >= constants.length) {
            throw LogCodec.unknown("an erasure of kind or stage " + number);
        }
        return constants[number];
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
