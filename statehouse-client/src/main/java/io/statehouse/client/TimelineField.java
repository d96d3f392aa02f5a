package io.statehouse.client;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.statehouse.proto.v1.CommitBulkRequest;
import io.statehouse.proto.v1.DiffRequest;
import io.statehouse.proto.v1.ExplainRequest;
import io.statehouse.proto.v1.GetCallerRequest;
import io.statehouse.proto.v1.GetClusterStatusRequest;
import io.statehouse.proto.v1.GetCommitRequest;
import io.statehouse.proto.v1.GetPartRequest;
import io.statehouse.proto.v1.GetTransactionRequest;
import io.statehouse.proto.v1.HealthRequest;
import io.statehouse.proto.v1.PutPartRequest;
import io.statehouse.proto.v1.ReadOptions;
import io.statehouse.proto.v1.ResolveTransactionRequest;
import io.statehouse.proto.v1.VersionRequest;
import java.util.Map;
import java.util.Set;

/**
 * Sets the timeline field of requests.
 *
 * <p>A request without that field is refused here, because the node would read or write main instead.
 */
final class TimelineField {
    private static final String NAME = "timeline";
    /** Requests about a node, a transaction id or a part of a large value, which all timelines share. */
    private static final Set<Descriptor> OF_ANY_TIMELINE = Set.of(
            GetCallerRequest.getDescriptor(),
            GetClusterStatusRequest.getDescriptor(),
            HealthRequest.getDescriptor(),
            VersionRequest.getDescriptor(),
            GetTransactionRequest.getDescriptor(),
            ResolveTransactionRequest.getDescriptor(),
            GetPartRequest.getDescriptor(),
            PutPartRequest.getDescriptor(),
            CommitBulkRequest.getDescriptor());
    /** Requests whose timeline is set on their keys; their read options specify only freshness. */
    private static final Set<Descriptor> WITH_KEYS =
            Set.of(DiffRequest.getDescriptor(), ExplainRequest.getDescriptor(), GetCommitRequest.getDescriptor());

    private TimelineField() {}

    /** Returns the request with its timeline number set; 0 is main. */
    @SuppressWarnings("unchecked") // a message is built by its own builder
    static <Q> Q put(Q request, int timeline) {
        if (timeline == 0) {
            return request;
        }
        Message message = (Message) request;
        if (OF_ANY_TIMELINE.contains(message.getDescriptorForType())) {
            return request;
        }
        Message.Builder placed = message.toBuilder();
        if (!put(placed, timeline) && !WITH_KEYS.contains(message.getDescriptorForType())) {
            throw new StatehouseException.Refused(
                    RefusalCode.UNSUPPORTED, "this call supports only the main timeline; nothing was sent", Map.of());
        }
        return (Q) placed.build();
    }

    /** Sets all timeline fields recursively, and returns whether there was one. */
    private static boolean put(Message.Builder message, int timeline) {
        boolean isPut = false;
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.getName().equals(NAME)) {
                message.setField(field, timeline);
                isPut = true;
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !isOnlyFreshness(field)) {
                isPut |= putWithin(message, field, timeline);
            }
        }
        return isPut;
    }

    private static boolean isOnlyFreshness(FieldDescriptor field) {
        return WITH_KEYS.contains(field.getContainingType())
                && field.getMessageType().equals(ReadOptions.getDescriptor());
    }

    private static boolean putWithin(Message.Builder message, FieldDescriptor field, int timeline) {
        if (!field.isRepeated()) {
            return message.hasField(field) && put(message.getFieldBuilder(field), timeline);
        }
        boolean isPut = false;
        for (int index = 0; index < message.getRepeatedFieldCount(field); index++) {
            isPut |= put(message.getRepeatedFieldBuilder(field, index), timeline);
        }
        return isPut;
    }
}
