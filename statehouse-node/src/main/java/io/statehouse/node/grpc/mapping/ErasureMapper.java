package io.statehouse.node.grpc.mapping;

import com.google.protobuf.ByteString;
import io.statehouse.node.erasure.LabelSearch;
import io.statehouse.node.erasure.Receipts;
import io.statehouse.node.erasure.RequestedTarget;
import io.statehouse.node.erasure.TextSearch;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.proto.v1.ErasureReceipt;
import io.statehouse.proto.v1.ExportedErasure;
import io.statehouse.proto.v1.FindLabelResponse;
import io.statehouse.proto.v1.FindTextRequest;
import io.statehouse.proto.v1.FindTextResponse;
import io.statehouse.proto.v1.LabeledSession;
import io.statehouse.proto.v1.MemberCleanup;
import io.statehouse.proto.v1.PreviewErasureResponse;
import io.statehouse.proto.v1.TextMatch;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.ErasureCodec;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.erasure.ErasurePreview;
import io.statehouse.statemachine.state.ErasureReceipt.Request;
import io.statehouse.statemachine.state.ErasureReceipt.Tally;
import java.util.List;

/** Converts between the wire messages of erasure and the node's types. */
public final class ErasureMapper {
    private ErasureMapper() {}

    public static List<RequestedTarget> targets(List<io.statehouse.proto.v1.ErasureTarget> wire) {
        LimitGuard.atMost("erasureTargetsMax", Limits.ERASURE_TARGETS_MAX, wire.size());
        return wire.stream().map(ErasureMapper::target).toList();
    }

    /** A field that the kind does not use is refused: ignoring it would erase more than the caller meant. */
    private static RequestedTarget target(io.statehouse.proto.v1.ErasureTarget wire) {
        String agent = wire.getAgentId();
        String name = wire.getName();
        boolean isVersion = wire.getKind() == io.statehouse.proto.v1.ErasureTarget.Kind.VERSION;
        if (isVersion
                ? wire.getVersion() <= 0 || wire.getCommitTs() <= 0
                : wire.getVersion() != 0 || wire.getCommitTs() != 0 || wire.getTimelineId() != 0) {
            throw Refusals.invalid(
                    "targets", "version and commit_ts are required for kind VERSION, and allowed for no other");
        }
        return switch (wire.getKind()) {
            case NAMESPACE -> only(wire, false, false, new RequestedTarget.Keys(ErasureTarget.namespace()));
            case AGENT -> only(wire, true, false, new RequestedTarget.Keys(ErasureTarget.agent(agent)));
            case PREFIX -> only(wire, true, true, new RequestedTarget.Keys(ErasureTarget.prefix(agent, name)));
            case KEY -> only(wire, true, true, new RequestedTarget.Keys(ErasureTarget.key(agent, name)));
            case PAST -> only(wire, true, true, new RequestedTarget.Keys(ErasureTarget.past(agent, name)));
            case VERSION -> {
                Key key = new Agent(timeline(wire.getTimelineId()), "", agent).key(name);
                yield only(
                        wire,
                        true,
                        true,
                        new RequestedTarget.Keys(
                                ErasureTarget.version(key, wire.getVersion(), new CommitTs(wire.getCommitTs()))));
            }
            case SESSION -> only(wire, false, true, new RequestedTarget.Session(name));
            case LABEL -> only(wire, false, true, RequestedTarget.Label.parse(name));
            case INDEX -> only(wire, true, false, new RequestedTarget.Index(agent));
            case TOOL_CALL -> only(wire, false, true, new RequestedTarget.ToolCall(name));
            case APPROVAL -> only(wire, false, true, new RequestedTarget.Approval(name));
            case KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw Refusals.invalid("targets", "has a target without a known kind");
        };
    }

    private static RequestedTarget only(
            io.statehouse.proto.v1.ErasureTarget wire, boolean hasAgent, boolean hasName, RequestedTarget target) {
        if (wire.getAgentId().isEmpty() == hasAgent || wire.getName().isEmpty() == hasName) {
            throw Refusals.invalid(
                    "targets",
                    "kind " + wire.getKind() + " takes " + (hasAgent ? "an" : "no") + " agent_id and "
                            + (hasName ? "a" : "no") + " name");
        }
        return target;
    }

    private static TimelineId timeline(int number) {
        if (number < 0) {
            throw Refusals.invalid("timeline_id", "is out of range");
        }
        return new TimelineId(number);
    }

    public static TextSearch.Position position(FindTextRequest request) {
        return new TextSearch.Position(
                timeline(request.getTimelineId()).id(), new CommitTs(number(request.getAfterTs())));
    }

    /** Returns an unsigned number, capped so that it can be incremented. */
    public static long number(long wire) {
        return Math.min(ApiMapper.unsigned(wire), Long.MAX_VALUE - 1);
    }

    public static ErasureReceipt receipt(Receipts.Receipt receipt) {
        Request request = receipt.erasure().request();
        Tally tally = receipt.erasure().tally();
        ErasureReceipt.Builder wire = ErasureReceipt.newBuilder()
                .setNumber(receipt.erasure().number())
                .setNamespace(request.namespace())
                .setReason(request.reason())
                .setActor(request.actor())
                .setNames(request.withNames())
                .setRequestedMs(request.wallMillis())
                .setFinishedTs(receipt.erasure().finished().commitTs().value())
                .setFinishedMs(receipt.erasure().finished().wallMillis())
                .setVersions(tally.versions())
                .setCommits(tally.commits())
                .setLegacyCommits(tally.legacyCommits())
                .setSharedParts(tally.sharedParts())
                .setClean(receipt.isClean())
                .setArchive(
                        switch (receipt.archive()) {
                            case NONE -> ErasureReceipt.Archive.ARCHIVE_UNSPECIFIED;
                            case PENDING -> ErasureReceipt.Archive.ARCHIVE_PENDING;
                            case RECORDED -> ErasureReceipt.Archive.ARCHIVE_RECORDED;
                            case EXPIRED -> ErasureReceipt.Archive.ARCHIVE_EXPIRED;
                        });
        for (Receipts.Member member : receipt.members()) {
            wire.addMembers(MemberCleanup.newBuilder()
                    .setNodeId(member.nodeId())
                    .setCleanMs(member.cleanMillis())
                    .setRemoved(member.isRemoved())
                    .setWaitingFor(member.waitingFor()));
        }
        return wire.build();
    }

    public static ExportedErasure exported(io.statehouse.statemachine.state.ErasureReceipt erasure) {
        return ExportedErasure.newBuilder()
                .setNumber(erasure.number())
                .setFinished(erasure.isFinished())
                .setRecord(ByteString.copyFrom(ErasureCodec.encode(erasure)))
                .build();
    }

    public static PreviewErasureResponse preview(ErasurePreview preview) {
        return PreviewErasureResponse.newBuilder()
                .setVersions(preview.versions())
                .setCommits(preview.commits())
                .setLegacyCommits(preview.legacyCommits())
                .setTimelines(preview.timelines())
                .addAllReaderTs(preview.readers().stream().map(CommitTs::value).toList())
                .setComplete(preview.isComplete())
                .build();
    }

    public static FindTextResponse found(TextSearch.Page page) {
        FindTextResponse.Builder wire =
                FindTextResponse.newBuilder().setLastTs(page.last().value());
        for (TextSearch.Match match : page.matches()) {
            Agent agent = match.key().agent();
            wire.addMatches(TextMatch.newBuilder()
                    .setTimelineId(agent.timeline().id())
                    .setAgentId(agent.id())
                    .setKey(match.key().name())
                    .setVersion(match.version())
                    .setCommitTs(match.commitTs().value())
                    .setPlace(match.place()));
        }
        TextSearch.Position next = page.next();
        return (next == null
                        ? wire.setDone(true)
                        : wire.setTimelineId(next.timeline())
                                .setAfterTs(next.after().value()))
                .build();
    }

    public static LabelSearch.SharedSessions shared(String wire) {
        return switch (wire) {
            case "" -> LabelSearch.SharedSessions.PREVIEW;
            case "refuse" -> LabelSearch.SharedSessions.REFUSE;
            case "keep" -> LabelSearch.SharedSessions.KEEP;
            case "erase" -> LabelSearch.SharedSessions.ERASE;
            default -> throw Refusals.invalid("shared", "not refuse, keep or erase");
        };
    }

    public static FindLabelResponse sessions(LabelSearch.Page page) {
        FindLabelResponse.Builder wire =
                FindLabelResponse.newBuilder().setCursor(page.cursor()).setHeld(page.isHeld());
        for (LabelSearch.Session session : page.sessions()) {
            wire.addSessions(LabeledSession.newBuilder()
                    .setId(session.id())
                    .setRuns(session.runs())
                    .setShared(session.isShared())
                    .setRunning(session.isRunning())
                    .setKept(session.isKept())
                    .setOwnerUnknown(session.isOwnerUnknown()));
        }
        return wire.build();
    }
}
