package io.statehouse.raft.peer;

import io.statehouse.raft.MemberCalls;
import io.statehouse.raft.snapshot.SnapshotFrame;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.MethodType;
import org.apache.ratis.thirdparty.io.grpc.stub.MetadataUtils;

/**
 * The RPCs that running members exchange on the Raft port in addition to Raft.
 *
 * <p>Each request starts with the cluster id, so that members of other clusters are rejected.
 */
public final class PeerMethods {
    static final String SERVICE = "statehouse.raft.PeerLink";

    /** Cluster id → eight bytes: a read index that the leader has just confirmed. */
    public static final MethodDescriptor<byte[], byte[]> READ_INDEX = method("ReadIndex", MethodType.UNARY);

    /**
     * Cluster id and a manifest of the files that the caller already has → the {@link SnapshotFrame}s of a checkpoint. Earlier
     * releases send no manifest and ignore one.
     */
    static final MethodDescriptor<byte[], byte[]> FETCH_SNAPSHOT = method("FetchSnapshot", MethodType.SERVER_STREAMING);

    /** Cluster id → eight bytes: the member's own clock, in milliseconds since the epoch. */
    static final MethodDescriptor<byte[], byte[]> READ_CLOCK = method("ReadClock", MethodType.UNARY);

    /** Cluster id → eight bytes: the member's agreed time, in milliseconds since the epoch; 0 if it has none yet. */
    static final MethodDescriptor<byte[], byte[]> READ_AGREED_TIME = method("ReadAgreedTime", MethodType.UNARY);

    /** Cluster id and the caller's peer id → eight bytes: 1 if it is a member, else 0. Served by the leader. */
    static final MethodDescriptor<byte[], byte[]> READ_MEMBERSHIP = method("ReadMembership", MethodType.UNARY);

    /** Cluster id → eight bytes: the member's highest supported feature level. Earlier releases do not implement it. */
    static final MethodDescriptor<byte[], byte[]> READ_FEATURE_LEVEL = method("ReadFeatureLevel", MethodType.UNARY);

    /** Cluster id → eight bytes: the member's last applied log index. Earlier releases do not implement it. */
    static final MethodDescriptor<byte[], byte[]> READ_APPLIED = method("ReadApplied", MethodType.UNARY);

    /** Cluster id and an {@link AddressAnnouncement} → eight bytes: 1 if the address has been verified, else 0. */
    static final MethodDescriptor<byte[], byte[]> ANNOUNCE = method("Announce", MethodType.UNARY);

    /** Cluster id → eight bytes: the member's forwarding key. Earlier releases do not implement it. */
    static final MethodDescriptor<byte[], byte[]> READ_FORWARDING_KEY = method("ReadForwardingKey", MethodType.UNARY);

    /** Cluster id and a request to the member's scrubber → its status. Only members at feature level 11 are called. */
    static final MethodDescriptor<byte[], byte[]> CLEAN_UP = method("CleanUp", MethodType.UNARY);

    /** Cluster id and the caller's peer id → the status of its admission as text, empty unless from the leader. */
    static final MethodDescriptor<byte[], byte[]> ADMIT = method("Admit", MethodType.UNARY);

    /** Cluster id → the member's progress and whether it is about to stop. Releases before 0.4 do not implement it. */
    static final MethodDescriptor<byte[], byte[]> READ_STOP_STATUS = method("ReadStopStatus", MethodType.UNARY);

    /** The header with a call's intended recipient, since another member may now be at the same address. */
    static final Metadata.Key<String> MEMBER = Metadata.Key.of("statehouse-member", Metadata.ASCII_STRING_MARSHALLER);

    private static final int CLUSTER_ID_BYTES = 2 * Long.BYTES;

    private PeerMethods() {}

    /** Returns an interceptor that adds the intended recipient to every call. */
    static ClientInterceptor addressedTo(String memberId) {
        var headers = new Metadata();
        headers.put(MEMBER, memberId);
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    static byte[] request(UUID clusterId) {
        return request(clusterId, "");
    }

    /** Encodes a request whose payload is the given text. */
    static byte[] request(UUID clusterId, String text) {
        return request(clusterId, text.getBytes(StandardCharsets.UTF_8));
    }

    static byte[] request(UUID clusterId, byte[] more) {
        return ByteBuffer.allocate(CLUSTER_ID_BYTES + more.length)
                .putLong(clusterId.getMostSignificantBits())
                .putLong(clusterId.getLeastSignificantBits())
                .put(more)
                .array();
    }

    static boolean isFrom(byte[] request, UUID clusterId) {
        return request.length >= CLUSTER_ID_BYTES
                && ByteBuffer.wrap(request, 0, CLUSTER_ID_BYTES).equals(ByteBuffer.wrap(request(clusterId)));
    }

    /** Returns the bytes after the cluster id. */
    static byte[] payload(byte[] request) {
        return Arrays.copyOfRange(request, CLUSTER_ID_BYTES, request.length);
    }

    static String text(byte[] request) {
        return new String(payload(request), StandardCharsets.UTF_8);
    }

    static byte[] number(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    static long number(byte[] reply) {
        return ByteBuffer.wrap(reply).getLong();
    }

    private static MethodDescriptor<byte[], byte[]> method(String name, MethodType type) {
        return MemberCalls.method(SERVICE, name, type);
    }
}
