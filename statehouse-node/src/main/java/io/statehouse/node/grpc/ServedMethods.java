package io.statehouse.node.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.statehouse.node.grpc.call.WireFormat;
import java.util.List;
import java.util.function.BiFunction;

/**
 * The methods that a server serves, exposed for transports other than gRPC.
 *
 * @param services including the interceptors that admit, limit, count and trace each call
 * @param accounts determines from a call's headers and attributes which account is charged
 * @param bytes creates the tracer to which the transport reports a call's bytes, so that the caller is charged
 * @param requestBytesMax maximum request size
 * @param jsonDepthMax maximum nesting depth of a value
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
