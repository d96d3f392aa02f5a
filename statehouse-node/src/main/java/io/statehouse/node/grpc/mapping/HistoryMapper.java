package io.statehouse.node.grpc.mapping;

import com.google.protobuf.ByteString;
import io.statehouse.node.admin.NamespaceService;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.history.DiffService;
import io.statehouse.node.history.RevertService;
import io.statehouse.node.history.VersionService;
import io.statehouse.proto.v1.DiffRequest;
import io.statehouse.proto.v1.DiffResponse;
import io.statehouse.proto.v1.DiffSide;
import io.statehouse.proto.v1.GetRetentionResponse;
import io.statehouse.proto.v1.KeyDiff;
import io.statehouse.proto.v1.KeyVersion;
import io.statehouse.proto.v1.ListVersionsRequest;
import io.statehouse.proto.v1.ListVersionsResponse;
import io.statehouse.proto.v1.RetentionPolicy;
import io.statehouse.proto.v1.RevertRequest;
import io.statehouse.proto.v1.RevertResponse;
import io.statehouse.proto.v1.SetRetentionRequest;
import io.statehouse.proto.v1.VerifyRequest;
import io.statehouse.proto.v1.VerifyResponse;
import io.statehouse.proto.v1.VerifyVerdict;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.proof.Verification;
import io.statehouse.statemachine.state.StoredEntry;
import org.jspecify.annotations.Nullable;

/** Converts history requests and responses between wire messages and service types. */
public final class HistoryMapper {
    private static final int VERSIONS_PER_PAGE = 100;

    /** Bytes reserved for the fields of a response other than its items. */
    private static final int HEAD_BYTES = 16 << 10;

    private HistoryMapper() {}

    public static VersionService.Query versions(ListVersionsRequest request) {
        Key key = ApiMapper.key(
                request.getOptions().getTimeline(), request.getNamespace(), request.getAgentId(), request.getKey());
        int versionsMax = request.getPageSize() == 0 ? VERSIONS_PER_PAGE : request.getPageSize();
        if (versionsMax < 0) {
            throw Refusals.limitExceeded(
                    "page_size", VersionService.PAGE_SIZE_MAX, Integer.toUnsignedLong(versionsMax));
        }
        if (request.getPageToken().isEmpty()) {
            return new VersionService.Query(
                    key, ApiMapper.readPointOnTimeline(request.getOptions()), Long.MAX_VALUE, versionsMax);
        }
        PageToken token = PageToken.decode(request.getPageToken());
        return new VersionService.Query(key, pointOf(token.at()), number(token.after()), versionsMax);
    }

    /** Pins later pages to the commit at which the first page was read. */
    private static ReadPoint pointOf(CommitTs at) {
        return new ReadPoint(new ReadPoint.Freshness.AtLeast(at), new ReadPoint.Moment.AtCommit(at));
    }

    public static ListVersionsResponse versions(
            ListVersionsRequest request, ValueForm form, VersionService.Versions versions, int bytesMax) {
        ListVersionsResponse.Builder response =
                ListVersionsResponse.newBuilder().setReadTs(versions.at().value());
        long next = versions.next();
        long size = HEAD_BYTES;
        ReadCost cost = new ReadCost();
        for (VersionService.Made made : versions.versions()) {
            if (cost.hasReadManyParts()) {
                next = made.entry().version();
                break;
            }
            if (request.getValues()) {
                cost.readStart(made.entry().value(), form);
            }
            KeyVersion version = version(made, request, form, bytesMax - 2L * HEAD_BYTES);
            size += version.getSerializedSize();
            if (size > bytesMax && response.getVersionsCount() > 0) {
                next = made.entry().version();
                break;
            }
            response.addVersions(version);
        }
        String token = next == 0 ? "" : new PageToken(versions.at(), Long.toString(next)).encode();
        return response.setNextPageToken(token).build();
    }

    private static KeyVersion version(
            VersionService.Made made, ListVersionsRequest request, ValueForm form, long bytesMax) {
        StoredEntry entry = made.entry();
        KeyVersion.Builder version = KeyVersion.newBuilder()
                .setVersion(entry.version())
                .setCommitTs(entry.commitTs().value())
                .setWallTimeMs(entry.wallMillis())
                .setTxnId(entry.txnId().value())
                .setOrigin(EventMapper.origin(made.origin()))
                .setExists(!entry.isTombstone());
        JsonBytes value = request.getValues() ? entry.value() : null;
        if (value != null && form.isStart()) {
            version.setStart(form.start(ApiMapper.namespace(request.getNamespace()), value))
                    .setValueBytes(value.size());
        } else if (value != null && (form.isStruct() || value.isInParts())) {
            ValueForm.Listed listed = value.isInParts() ? ValueForm.inParts(value) : form.listed(value, bytesMax);
            var _ = form.isStruct() ? version.setValue(listed.struct()) : version.setJson(listed.json());
            if (listed.error() != null) {
                version.setValueError(listed.error());
            }
            if (value.isInParts()) {
                version.setParts(PartsMapper.parts(value));
            }
        } else if (value != null) {
            version.setJson(ResultMapper.bytes(value));
        }
        return version.build();
    }

    public static DiffService.Query diff(DiffRequest request) {
        ReadPoint.Freshness freshness = ApiMapper.freshness(request.getOptions());
        DiffService.Side before = side(request.getBefore());
        DiffService.Side after = side(request.getAfter());
        if (request.getPageSize() < 0) {
            throw Refusals.invalid("page_size", "too large");
        }
        if (request.getPageToken().isEmpty()) {
            return new DiffService.Query(
                    before, after, freshness, null, request.getPageSize(), !request.getNamesOnly());
        }
        PageToken outer = PageToken.decode(request.getPageToken());
        PageToken inner = PageToken.decode(outer.after());
        return new DiffService.Query(
                at(before, outer.at()),
                at(after, inner.at()),
                new ReadPoint.Freshness.AtLeast(outer.at().isAfter(inner.at()) ? outer.at() : inner.at()),
                inner.after(),
                request.getPageSize(),
                !request.getNamesOnly());
    }

    private static DiffService.Side side(DiffSide side) {
        return new DiffService.Side(
                ApiMapper.agent(side.getTimeline(), side.getNamespace(), side.getAgentId()),
                side.getKey().isEmpty() ? null : side.getKey(),
                side.hasVersion() ? versionOf(side.getVersion()) : 0,
                ApiMapper.moment(side.getPoint()));
    }

    private static long versionOf(long version) {
        if (version == 0) {
            throw Refusals.invalid("version", "versions start at 1");
        }
        return ApiMapper.unsigned(version);
    }

    private static DiffService.Side at(DiffService.Side side, CommitTs at) {
        return new DiffService.Side(side.agent(), side.key(), side.version(), new ReadPoint.Moment.AtCommit(at));
    }

    public static DiffResponse differences(DiffService.Differences differences) {
        DiffResponse.Builder response = DiffResponse.newBuilder()
                .setBeforeTs(differences.before().value())
                .setAfterTs(differences.after().value());
        differences.keys().forEach(difference -> response.addKeys(difference(difference)));
        String next = differences.next();
        if (next != null) {
            String inner = new PageToken(differences.after(), next).encode();
            response.setNextPageToken(new PageToken(differences.before(), inner).encode());
        }
        return response.build();
    }

    private static KeyDiff difference(DiffService.Difference difference) {
        KeyDiff.Builder key = KeyDiff.newBuilder()
                .setKey(difference.key())
                .setVersionBefore(difference.versionBefore())
                .setVersionAfter(difference.versionAfter());
        @Nullable JsonBytes patch = difference.patch();
        if (patch != null) {
            key.setJsonPatch(ResultMapper.bytes(patch));
        }
        @Nullable JsonBytes large = difference.large();
        if (large != null) {
            key.setParts(PartsMapper.parts(large));
        }
        return key.setDeleted(difference.versionAfter() == 0).build();
    }

    public static RevertService.Request revert(RevertRequest request) {
        return new RevertService.Request(
                ApiMapper.agent(request.getTimeline(), request.getNamespace(), request.getAgentId()),
                request.getKey().isEmpty() ? null : request.getKey(),
                ApiMapper.moment(request.getTo()),
                ApiMapper.unsigned(request.getToVersion()),
                new TxnId(request.getTxnId()),
                ApiMapper.origin(request.getOrigin()));
    }

    public static RevertResponse reverted(RevertService.Reverted reverted) {
        return RevertResponse.newBuilder()
                .setCommitTs(reverted.reply().commitTs().value())
                .setWallTimeMs(reverted.reply().wallMillis())
                .setReplayed(reverted.reply().isReplayed())
                .addAllChangedKeys(reverted.changedKeys())
                .build();
    }

    public static SetRetention command(SetRetentionRequest request) {
        RetentionPolicy policy = request.getPolicy();
        return new SetRetention(
                new TxnId(request.getTxnId()),
                ApiMapper.namespace(request.getNamespace()),
                new RetentionLimits(
                        policy.getMaxAgeMs(),
                        ApiMapper.unsigned(policy.getMaxCommits()),
                        ApiMapper.unsigned(policy.getKeepVersions()),
                        policy.getIdleMs()));
    }

    public static GetRetentionResponse retention(NamespaceService.Kept kept) {
        return GetRetentionResponse.newBuilder()
                .setPolicy(policy(kept.retained().policy()))
                .setFloorTs(kept.retained().floor().value())
                .setReadTs(kept.at().value())
                .setSuspended(kept.isSuspended())
                .build();
    }

    private static RetentionPolicy policy(RetentionLimits policy) {
        return RetentionPolicy.newBuilder()
                .setMaxAgeMs(policy.maxAgeMillis())
                .setMaxCommits(policy.maxCommits())
                .setKeepVersions(policy.keepVersions())
                .setIdleMs(policy.idleMillis())
                .build();
    }

    public static CommitTs start(VerifyRequest request) {
        return new CommitTs(ApiMapper.unsigned(request.getStartTs()));
    }

    public static VerifyResponse progress(Verification.Progress progress) {
        VerifyResponse.Builder response = VerifyResponse.newBuilder()
                .setVerifiedTs(progress.verified().value())
                .setTargetTs(progress.target().value());
        Verification.Verdict verdict = progress.verdict();
        if (verdict != null) {
            CommitTs firstBad = verdict.firstBad();
            response.setVerdict(VerifyVerdict.newBuilder()
                    .setIntact(verdict.isIntact())
                    .setFirstBadTs(firstBad == null ? 0 : firstBad.value())
                    .setReason(verdict.reason())
                    .setRewritten(verdict.rewritten())
                    .setHollow(verdict.hollow())
                    .setChainHash(ByteString.copyFrom(verdict.chainHash()))
                    .setDigest(ByteString.copyFrom(verdict.digest())));
        }
        return response.build();
    }

    private static long number(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw Refusals.invalid("page_token", "invalid page token");
        }
    }
}
