package io.statehouse.node.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.statehouse.node.grpc.call.WireFormat;
import java.util.List;
import java.util.function.BiFunction;

/**
 * The calls that a server answers, for transports beside gRPC's own.
 *
 * @param services with the interceptors that admit, limit, count and trace each call
 * @param accounts tells whom a call will be charged to, by what comes before its request
 * @param bytes makes for each call what its transport tells of the bytes that come and go, so that the caller is charged
 * @param requestBytesMax largest request
 * @param jsonDepthMax deepest nesting of a value
 */
public record ServedMethods(
        List<ServerServiceDefinition> services,
        BiFunction<ServerCall<?, ?>, Metadata, String> accounts,
        ServerStreamTracer.Factory bytes,
        int requestBytesMax,
        int jsonDepthMax) {
    public ServedMethods {
        services = List.copyOf(services);
    }

    public int messagesDeepMax() {
        return WireFormat.messagesDeepMax(jsonDepthMax);
    }
}
