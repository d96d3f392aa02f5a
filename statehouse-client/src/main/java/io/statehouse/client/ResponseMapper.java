package io.statehouse.client;

import com.google.protobuf.ByteString;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.DeletedKey;
import io.statehouse.proto.v1.ExamineNodeResponse;
import io.statehouse.proto.v1.ExplainResponse;
import io.statehouse.proto.v1.GetActivityResponse;
import io.statehouse.proto.v1.GetClusterStatusResponse;
import io.statehouse.proto.v1.GetRetentionResponse;
import io.statehouse.proto.v1.GetStateAtVersionResponse;
import io.statehouse.proto.v1.GetStateResponse;
import io.statehouse.proto.v1.GetTransactionResponse;
import io.statehouse.proto.v1.Label;
import io.statehouse.proto.v1.ListOptions;
import io.statehouse.proto.v1.NextVersion;
import io.statehouse.proto.v1.ReplayEvent;
import io.statehouse.proto.v1.ResolveTransactionResponse;
import io.statehouse.proto.v1.RevertResponse;
import io.statehouse.proto.v1.StateEntry;
import io.statehouse.proto.v1.StatehouseError;
import io.statehouse.proto.v1.TransactionStatus;
import io.statehouse.proto.v1.ValueParts;
import io.statehouse.proto.v1.VerifyVerdict;
import io.statehouse.proto.v1.VersionRef;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts protobuf responses to the client's result types. */
final class ResponseMapper {
    private static final String REPLACE = "[{\"op\":\"replace\",\"path\":\"\",\"value\":";
    private static final String REPLACED = "}]";

    private ResponseMapper() {}

    private static Json value(ByteString json, ValueParts parts, String namespace, LargeValues values) {
        return parts.getSha256Count() == 0 ? json(json) : values.value(namespace, parts);
    }

    /** Throws if list options were sent and the node ignored them, as an older release does. */
    static void requireApplied(ListOptions asked, boolean isApplied) {
        if (!isApplied && !asked.equals(ListOptions.getDefaultInstance())) {
            throw new StatehouseException.Refused(
                    RefusalCode.UNSUPPORTED,
                    "the node's release does not support the order, limit and conditions of a listing; upgrade it first",
                    Map.of());
        }
    }

    static Activity activity(GetActivityResponse answer) {
        return new Activity(
                answer.getSpansList().stream()
                        .map(span -> new Activity.Span(
                                span.getCommits(),
                                span.getIsEstimate(),
                                span.getFirstCommitTs(),
                                Instant.ofEpochMilli(span.getFirstTimeMs()),
                                span.getLastCommitTs(),
                                Instant.ofEpochMilli(span.getLastTimeMs())))
                        .toList(),
                answer.getReadTs());
    }

    static Entry entry(StateKey key, GetStateResponse answer, LargeValues values) {
        return new Entry(
                key.key(),
                answer.getExists() ? value(answer.getJson(), answer.getParts(), key.namespace(), values) : null,
                answer.getVersion(),
                answer.getCommitTs(),
                Instant.ofEpochMilli(answer.getWallTimeMs()),
                answer.getReadTs());
    }

    static Entry entry(StateKey key, GetStateAtVersionResponse answer, LargeValues values) {
        return new Entry(
                key.key(),
                answer.getExists() ? value(answer.getJson(), answer.getParts(), key.namespace(), values) : null,
                answer.getVersion(),
                answer.getCommitTs(),
                Instant.ofEpochMilli(answer.getWallTimeMs()),
                answer.getReadTs());
    }

    static Entry entry(StateEntry entry, long readTs, String namespace, LargeValues values) {
        return new Entry(
                entry.getKey(),
                value(entry.getJson(), entry.getParts(), namespace, values),
                entry.getVersion(),
                entry.getCommitTs(),
                Instant.ofEpochMilli(entry.getWallTimeMs()),
                readTs);
    }

    static EntryOutline outline(StateEntry entry) {
        return new EntryOutline(
                entry.getKey(),
                entry.getStart().toStringUtf8(),
                entry.getValueBytes(),
                entry.getVersion(),
                entry.getCommitTs(),
                Instant.ofEpochMilli(entry.getWallTimeMs()));
    }

    static CommitResult commitResult(String transactionId, CommitResponse answer) {
        return new CommitResult(
                transactionId,
                answer.getCommitTs(),
                Instant.ofEpochMilli(answer.getWallTimeMs()),
                answer.getVersionsList(),
                answer.getReplayed(),
                deleted(answer.getDeletedList()));
    }

    private static Map<StateKey, Long> deleted(List<DeletedKey> deleted) {
        var versions = new LinkedHashMap<StateKey, Long>();
        deleted.forEach(each ->
                versions.put(new StateKey(each.getNamespace(), each.getAgentId(), each.getKey()), each.getVersion()));
        return versions;
    }

    static TransactionFate fate(String transactionId, GetTransactionResponse answer) {
        var committed = new CommitResult(
                transactionId,
                answer.getCommitTs(),
                Instant.ofEpochMilli(answer.getWallTimeMs()),
                answer.getVersionsList(),
                true,
                deleted(answer.getDeletedList()));
        return fate(committed, answer.getStatus(), answer.getRefusal(), answer.getChanged());
    }

    static TransactionFate fate(String transactionId, ResolveTransactionResponse answer) {
        var committed = new CommitResult(
                transactionId,
                answer.getCommitTs(),
                Instant.ofEpochMilli(answer.getWallTimeMs()),
                answer.getVersionsList(),
                true,
                deleted(answer.getDeletedList()));
        return fate(committed, answer.getStatus(), answer.getRefusal(), answer.getChanged());
    }

    private static TransactionFate fate(
            CommitResult committed, TransactionStatus status, StatehouseError refusal, String changed) {
        TransactionFate.Status known = switch (status) {
            case TRANSACTION_STATUS_STAGED -> TransactionFate.Status.STAGED;
            case TRANSACTION_STATUS_COMMITTED -> TransactionFate.Status.COMMITTED;
            case TRANSACTION_STATUS_ABORTED -> TransactionFate.Status.ABORTED;
            case TRANSACTION_STATUS_REFUSED -> TransactionFate.Status.REFUSED;
            case TRANSACTION_STATUS_UNKNOWN, UNRECOGNIZED -> TransactionFate.Status.UNKNOWN;
        };
        return new TransactionFate(
                committed.transactionId(),
                known,
                known == TransactionFate.Status.COMMITTED ? committed : null,
                known == TransactionFate.Status.REFUSED ? refused(refusal) : null,
                changed);
    }

    private static StatehouseException.Refused refused(StatehouseError error) {
        return new StatehouseException.Refused(
                AttemptFailure.codeOf(error.getCode()), error.getMessage(), error.getDetailsMap());
    }

    static Event event(ReplayEvent event, LargeValues values) {
        return new Event(
                event.getTxnId(),
                event.getCommitTs(),
                Instant.ofEpochMilli(event.getWallTimeMs()),
                event.getNamespace(),
                event.getAgentId(),
                event.getOperationsList().stream()
                        .map(operation -> operation(event, operation, values))
                        .toList(),
                origin(event.getOrigin()),
                event.getReadSetList().stream()
                        .map(read -> new ReadRecord(
                                new StateKey(read.getNamespace(), read.getAgentId(), read.getKey()), read.getVersion()))
                        .toList());
    }

    // An operation names its namespace and agent only where the event spans several.
    private static Operation operation(
            ReplayEvent event, io.statehouse.proto.v1.Operation operation, LargeValues values) {
        var key = new StateKey(
                operation.getNamespace().isEmpty() ? event.getNamespace() : operation.getNamespace(),
                operation.getAgentId().isEmpty() ? event.getAgentId() : operation.getAgentId(),
                operation.getKey());
        return new Operation(
                key,
                operation.hasJson() ? value(operation.getJson(), operation.getParts(), key.namespace(), values) : null,
                operation.getVersion(),
                operation.getErased(),
                operation.getExpiresMs() == 0 ? null : Instant.ofEpochMilli(operation.getExpiresMs()),
                operation.getExpired());
    }

    private static Origin origin(io.statehouse.proto.v1.Origin origin) {
        var labels = new LinkedHashMap<String, String>();
        for (Label label : origin.getLabelsList()) {
            labels.put(label.getName(), label.getValue());
        }
        return new Origin(origin.getActor(), origin.getTraceId(), labels);
    }

    static KeyVersion keyVersion(io.statehouse.proto.v1.KeyVersion version, String namespace, LargeValues values) {
        return new KeyVersion(
                version.getVersion(),
                version.getCommitTs(),
                Instant.ofEpochMilli(version.getWallTimeMs()),
                version.getTxnId(),
                origin(version.getOrigin()),
                version.getExists(),
                version.hasJson() ? value(version.getJson(), version.getParts(), namespace, values) : null);
    }

    /** Converts a diff. A value that was returned as parts becomes a patch that replaces the whole document. */
    static KeyDiff keyDiff(io.statehouse.proto.v1.KeyDiff diff, String namespace, LargeValues values) {
        if (diff.hasParts()) {
            Json value = values.value(namespace, diff.getParts());
            Json patch = Json.later(
                    REPLACE.length() + diff.getParts().getBytes() + REPLACED.length(),
                    () -> REPLACE + value.text() + REPLACED);
            return new KeyDiff(diff.getKey(), diff.getVersionBefore(), diff.getVersionAfter(), patch);
        }
        return new KeyDiff(
                diff.getKey(),
                diff.getVersionBefore(),
                diff.getVersionAfter(),
                diff.getDeleted() ? null : json(diff.getJsonPatch()));
    }

    static RevertResult revertResult(String transactionId, RevertResponse answer) {
        return new RevertResult(
                transactionId,
                answer.getCommitTs(),
                Instant.ofEpochMilli(answer.getWallTimeMs()),
                answer.getChangedKeysList(),
                answer.getReplayed());
    }

    static Explanation explanation(
            ExplainResponse answer, List<Explanation.DownstreamRead> downstream, LargeValues values) {
        return new Explanation(
                event(answer.getEvent(), values),
                answer.getReadsList().stream()
                        .map(read -> explainedRead(read, values))
                        .toList(),
                downstream);
    }

    private static Explanation.ExplainedRead explainedRead(
            io.statehouse.proto.v1.ExplainedRead read, LargeValues values) {
        return new Explanation.ExplainedRead(
                key(read.getRef()),
                read.getRef().getVersion(),
                read.getCommitTs(),
                read.getTxnId(),
                read.hasJson()
                        ? value(read.getJson(), read.getParts(), read.getRef().getNamespace(), values)
                        : null,
                read.getErased(),
                read.getRef().getTimeline());
    }

    static Explanation.Replacement replacement(NextVersion next) {
        return new Explanation.Replacement(
                next.getCommitTs(), Instant.ofEpochMilli(next.getWallTimeMs()), next.getExists());
    }

    static Retention retention(String namespace, GetRetentionResponse answer) {
        var policy = answer.getPolicy();
        return new Retention(
                namespace,
                new RetentionPolicy(
                        Duration.ofMillis(policy.getMaxAgeMs()),
                        policy.getMaxCommits(),
                        policy.getKeepVersions(),
                        Duration.ofMillis(policy.getIdleMs())),
                answer.getFloorTs(),
                answer.getReadTs(),
                answer.getSuspended());
    }

    static Explanation.DownstreamRead downstream(io.statehouse.proto.v1.DownstreamRead read) {
        var labels = new LinkedHashMap<String, String>();
        read.getLabelsList().forEach(label -> labels.put(label.getName(), label.getValue()));
        return new Explanation.DownstreamRead(
                read.getTxnId(),
                read.getCommitTs(),
                key(read.getRef()),
                read.getRef().getVersion(),
                labels);
    }

    private static StateKey key(VersionRef ref) {
        return new StateKey(ref.getNamespace(), ref.getAgentId(), ref.getKey());
    }

    static ClusterStatus clusterStatus(GetClusterStatusResponse answer) {
        return new ClusterStatus(
                answer.getClusterId(),
                answer.getNodeId(),
                role(answer.getRole()),
                answer.getTerm(),
                answer.getLeaderId(),
                answer.getAppliedCommitTs(),
                answer.getDurableCommitTs(),
                answer.getApplyLagEntries(),
                answer.getMembersList().stream().map(ResponseMapper::member).toList(),
                answer.getVersion(),
                answer.getFeatureLevel(),
                answer.getFeatureLevelMax());
    }

    static NodeExamination examination(ExamineNodeResponse answer, long ownClockMillis, Duration callTime) {
        var settings = new TreeMap<String, String>();
        answer.getSettingsList().forEach(setting -> settings.put(setting.getName(), setting.getValue()));
        var certificates = new TreeMap<String, Long>();
        answer.getCertificatesList().forEach(each -> certificates.put(each.getName(), each.getValidUntilUnixMillis()));
        return new NodeExamination(
                clusterStatus(answer.getStatus()),
                answer.getNotReadyReason(),
                answer.getClockUnixMillis(),
                ownClockMillis,
                callTime,
                answer.getDiskFreeBytes(),
                answer.getDiskTotalBytes(),
                answer.getDiskReserveBytes(),
                settings,
                certificates,
                answer.getDiskCompactionRoomBytes(),
                answer.getUncleanErasure(),
                Duration.ofMillis(answer.getUncleanErasureAgeMs()),
                answer.hasArchive() ? ArchiveStatus.of(answer.getArchive()) : null,
                answer.hasDiskOutlook() ? DiskOutlook.of(answer.getDiskOutlook()) : null);
    }

    static VerifyResult verifyResult(long verifiedTs, VerifyVerdict verdict) {
        HexFormat hex = HexFormat.of();
        return new VerifyResult(
                verdict.getIntact(),
                verifiedTs,
                verdict.getFirstBadTs(),
                verdict.getReason(),
                hex.formatHex(verdict.getChainHash().toByteArray()),
                hex.formatHex(verdict.getDigest().toByteArray()),
                verdict.getRewritten(),
                verdict.getHollow());
    }

    private static ClusterMember member(io.statehouse.proto.v1.ClusterMember member) {
        @Nullable Long lag = member.hasLagEntries() ? member.getLagEntries() : null;
        return new ClusterMember(
                member.getNodeId(),
                member.getRaftAddress(),
                member.getApiAddress(),
                role(member.getRole()),
                lag,
                member.getCopiedBytes(),
                member.getCopyBytes());
    }

    private static MemberRole role(io.statehouse.proto.v1.MemberRole role) {
        return switch (role) {
            case MEMBER_ROLE_LEADER -> MemberRole.LEADER;
            case MEMBER_ROLE_FOLLOWER -> MemberRole.FOLLOWER;
            case MEMBER_ROLE_CANDIDATE -> MemberRole.CANDIDATE;
            case MEMBER_ROLE_LISTENER -> MemberRole.LISTENER;
            case MEMBER_ROLE_JOINING -> MemberRole.JOINING;
            case MEMBER_ROLE_UNSPECIFIED, UNRECOGNIZED -> MemberRole.UNKNOWN;
        };
    }

    private static Json json(ByteString utf8) {
        return Json.ofTrusted(utf8.toStringUtf8());
    }
}
