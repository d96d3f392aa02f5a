package io.statehouse.node.grpc.endpoint;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.WaiterThreads;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.mapping.ApiMapper;
import io.statehouse.node.mcp.McpServer;
import io.statehouse.node.mcp.Subscription;
import io.statehouse.node.service.StateService;
import io.statehouse.proto.v1.McpHeaders;
import io.statehouse.proto.v1.McpNotification;
import io.statehouse.proto.v1.McpRequest;
import io.statehouse.proto.v1.McpResponse;
import io.statehouse.proto.v1.McpServiceGrpc;
import io.statehouse.proto.v1.McpSubscription;
import io.statehouse.statemachine.TxnId;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Handles the RPC that carries Model Context Protocol messages. */
record McpEndpoint(Calls calls, McpServer server, StateService state, WaiterThreads waiters)
        implements McpServiceGrpc.AsyncService {
    @Override
    public void handleMcp(McpRequest request, StreamObserver<McpResponse> observer) {
        CallContext caller = Calls.caller();
        calls.respond(
                observer,
                () -> {
                    var message = message(request);
                    state.requireReader(caller, message.namespace());
                    return CompletableFuture.supplyAsync(
                            () -> server.respond(caller, message),
                            waiters.of(caller.authority().account()));
                },
                McpEndpoint::response);
    }

    private static McpServer.Message message(McpRequest request) {
        return new McpServer.Message(
                ApiMapper.timeline(request.getTimeline()),
                ApiMapper.namespace(request.getNamespace()),
                request.getJson().toByteArray(),
                request.getTxnId().isEmpty() ? null : new TxnId(request.getTxnId()),
                request.hasHeaders() ? headers(request.getHeaders()) : null,
                request.getNextTs());
    }

    private static McpServer.Headers headers(McpHeaders headers) {
        return new McpServer.Headers(
                headers.getProtocolVersion(), headers.getMethod(), headers.getName(), headers.getTimelineName());
    }

    private static McpResponse response(McpServer.Response result) {
        McpResponse.Builder response = McpResponse.newBuilder().setHttpStatus(result.httpStatus());
        @Nullable String json = result.json();
        if (json != null) {
            response.setJson(ByteString.copyFromUtf8(json));
        }
        @Nullable Subscription subscription = result.subscription();
        if (subscription != null) {
            response.setSubscription(subscription(subscription));
        }
        return response.build();
    }

    private static McpSubscription subscription(Subscription subscription) {
        McpSubscription.Builder wire = McpSubscription.newBuilder()
                .setTimeline(subscription.timeline().id())
                .setAcknowledgment(ByteString.copyFromUtf8(subscription.acknowledgment()));
        for (Subscription.Notification notification : subscription.notifications()) {
            McpNotification.Builder one = McpNotification.newBuilder()
                    .setAgentId(notification.agent())
                    .setJson(ByteString.copyFromUtf8(notification.json()));
            @Nullable String key = notification.key();
            wire.addNotifications(key == null ? one : one.setKey(key));
        }
        return wire.build();
    }
}
