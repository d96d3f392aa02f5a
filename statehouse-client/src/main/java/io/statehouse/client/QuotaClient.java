package io.statehouse.client;

import io.statehouse.proto.v1.GetQuotaRequest;
import io.statehouse.proto.v1.GetQuotaResponse;
import io.statehouse.proto.v1.QuotaServiceGrpc;
import io.statehouse.proto.v1.SetQuotaRequest;

/**
 * Manages namespace quotas. Obtain an instance from {@link StatehouseClient#quotas()}. It shares that client's
 * connections and is closed with it.
 */
public final class QuotaClient {
    private final CallSender caller;
    private final UuidV7 ids;

    QuotaClient(CallSender caller, UuidV7 ids) {
        this.caller = caller;
        this.ids = ids;
    }

    /**
     * {@return the quota and usage of a namespace}
     *
     * @param namespace the namespace
     */
    public NamespaceQuota get(String namespace) {
        var request = GetQuotaRequest.newBuilder().setNamespace(namespace).build();
        GetQuotaResponse found = caller.await(caller.call(QuotaServiceGrpc.getGetQuotaMethod(), request, null));
        return new NamespaceQuota(
                namespace,
                found.getQuota().getBytesMax(),
                found.getQuota().getAgentsMax(),
                found.getQuota().getOperationsPerSecondMax(),
                found.getBytes(),
                found.getAgents(),
                found.getIsCounted());
    }

    /**
     * Replaces the quota of a namespace. Existing data beyond the quota is kept, and deletes are always accepted.
     *
     * @param namespace the namespace
     * @param bytesMax the limit on the size of current keys and values, or 0 for none
     * @param agentsMax the limit on agents, or 0 for none
     * @param operationsPerSecondMax the limit on operations per second, or 0 for none
     * @throws StatehouseException.Refused with {@code INVALID_REQUEST} while any member runs a release without quotas
     * @throws StatehouseException.OutcomeUnknown if the request was sent and no node reported its outcome
     */
    public void set(String namespace, long bytesMax, long agentsMax, long operationsPerSecondMax) {
        String id = ids.next();
        var request = SetQuotaRequest.newBuilder()
                .setNamespace(namespace)
                .setQuota(io.statehouse.proto.v1.NamespaceQuota.newBuilder()
                        .setBytesMax(bytesMax)
                        .setAgentsMax(agentsMax)
                        .setOperationsPerSecondMax(operationsPerSecondMax))
                .setTxnId(id)
                .build();
        caller.await(caller.write(QuotaServiceGrpc.getSetQuotaMethod(), request, id), id);
    }
}
