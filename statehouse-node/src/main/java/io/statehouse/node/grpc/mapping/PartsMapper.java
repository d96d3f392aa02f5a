package io.statehouse.node.grpc.mapping;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.v1.ValueParts;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.LargeValue;
import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.Sha256;

/** Converts references to the parts of large values to and from wire messages. */
public final class PartsMapper {
    private PartsMapper() {}

    /** Returns the wire reference to the parts of a large value. */
    public static ValueParts parts(JsonBytes value) {
        LargeValue large = value.parts();
        ValueParts.Builder parts = ValueParts.newBuilder().setBytes(large.bytes());
        large.parts().forEach(part -> parts.addSha256(bytes(part)));
        return parts.build();
    }

    /** Returns the large value that a wire reference names. */
    static JsonBytes value(ValueParts parts) {
        return JsonBytes.of(new LargeValue(
                ApiMapper.unsigned(parts.getBytes()),
                parts.getSha256List().stream()
                        .map(part -> part("parts.sha256", part))
                        .toList()));
    }

    public static ByteString bytes(PartId part) {
        return UnsafeByteOperations.unsafeWrap(part.toHash());
    }

    public static PartId part(String field, ByteString hash) {
        if (hash.size() != Sha256.BYTES) {
            throw Refusals.invalid(field, "has " + hash.size() + " bytes; a SHA-256 hash has " + Sha256.BYTES);
        }
        return PartId.ofHash(hash.toByteArray());
    }
}
