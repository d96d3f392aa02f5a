package io.statehouse.node.connect;

import io.grpc.Status;
import java.util.List;

/** A request that does not name a call: answered by an HTTP status, with the reason in the protocol's form. */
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
