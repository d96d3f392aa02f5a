package io.statehouse.node.grpc;

import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.statehouse.node.service.NodeHealth;
import io.statehouse.proto.v1.StatehouseServiceGrpc;

/** Reports readiness through grpc.health.v1, both for the whole node and for StatehouseService. */
final class HealthReporter {
    private final HealthStatusManager manager = new HealthStatusManager();
    private final NodeHealth health;

    HealthReporter(NodeHealth health) {
        this.health = health;
        refresh();
    }

    BindableService service() {
        return manager.getHealthService();
    }

    /** Updates the reported status. Called by a timer, so watchers see a change at the next refresh. */
    void refresh() {
        ServingStatus status = health.whyNotReady() == null ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
        manager.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status);
        manager.setStatus(StatehouseServiceGrpc.SERVICE_NAME, status);
    }

    /** Reports NOT_SERVING permanently. */
    void stopping() {
        manager.enterTerminalState();
    }
}
