package io.statehouse.node.connect;

import io.grpc.Status;
import java.util.List;

/** Rejects a request that does not map to a call, with an HTTP status and a Connect error body. */
final class HttpRefusal extends Exception {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final transient ConnectError error;

    HttpRefusal(int status, Status.Code code, String reason) {
        super(reason, null, false, false);
        this.status = status;
        this.error = new ConnectError(code, reason, List.of(), false);
    }

    int status() {
        return status;
    }

    ConnectError error() {
        return error;
    }
}
