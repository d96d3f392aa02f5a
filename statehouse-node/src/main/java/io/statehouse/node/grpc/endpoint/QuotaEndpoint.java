package io.statehouse.node.grpc.endpoint;

import io.grpc.stub.StreamObserver;
import io.statehouse.node.admin.NamespaceService;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.forward.LeaderCalls;
import io.statehouse.node.grpc.mapping.ApiMapper;
import io.statehouse.proto.v1.GetQuotaRequest;
import io.statehouse.proto.v1.GetQuotaResponse;
import io.statehouse.proto.v1.NamespaceQuota;
import io.statehouse.proto.v1.QuotaServiceGrpc;
import io.statehouse.proto.v1.SetQuotaRequest;
import io.statehouse.proto.v1.SetQuotaResponse;
import io.statehouse.statemachine.Quota;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.SetQuota;
import io.statehouse.statemachine.state.Usage;

/** Handles the RPCs that get and set namespace quotas. */
record QuotaEndpoint(Calls calls, LeaderCalls leader, NamespaceService namespaces)
        implements QuotaServiceGrpc.AsyncService {
    @Override
    public void getQuota(GetQuotaRequest request, StreamObserver<GetQuotaResponse> observer) {
        calls.respond(
                observer,
                () -> namespaces
                        .usage(Calls.caller(), ApiMapper.namespace(request.getNamespace()))
                        .thenApply(QuotaEndpoint::response));
    }

    @Override
    public void setQuota(SetQuotaRequest request, StreamObserver<SetQuotaResponse> observer) {
        leader.respond(
                observer,
                QuotaServiceGrpc.getSetQuotaMethod(),
                request,
                () -> namespaces
                        .set(Calls.caller(), command(request))
                        .thenApply(done -> SetQuotaResponse.getDefaultInstance()));
    }

    private static GetQuotaResponse response(Usage usage) {
        return GetQuotaResponse.newBuilder()
                .setQuota(wire(usage.quota()))
                .setBytes(usage.bytes())
                .setAgents(usage.agents())
                .setIsCounted(usage.isCounted())
                .build();
    }

    private static SetQuota command(SetQuotaRequest request) {
        NamespaceQuota quota = request.getQuota();
        return new SetQuota(
                new TxnId(request.getTxnId()),
                ApiMapper.namespace(request.getNamespace()),
                new Quota(
                        ApiMapper.unsigned(quota.getBytesMax()),
                        ApiMapper.unsigned(quota.getAgentsMax()),
                        ApiMapper.unsigned(quota.getOperationsPerSecondMax())));
    }

    private static NamespaceQuota wire(Quota quota) {
        return NamespaceQuota.newBuilder()
                .setBytesMax(quota.bytesMax())
                .setAgentsMax(quota.agentsMax())
                .setOperationsPerSecondMax(quota.operationsPerSecondMax())
                .build();
    }
}
