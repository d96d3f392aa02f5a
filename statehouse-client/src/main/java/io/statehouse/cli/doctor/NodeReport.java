package io.statehouse.cli.doctor;

import io.statehouse.client.NodeExamination;
import io.statehouse.client.RefusalCode;
import org.jspecify.annotations.Nullable;

/**
 * The result of examining one node.
 *
 * @param name the node's id, or its endpoint if the id is unknown
 * @param examination the node's status, or null if it did not report one
 * @param refusal the error code if the node refused the request, otherwise null
 * @param isSilent whether the node was contacted and did not respond; false if it refused, or has no reachable address
 *     and so may be running
 * @param failure why there is no examination; empty if there is one
 */
record NodeReport(
        String name,
        String endpoint,
        @Nullable NodeExamination examination,
        @Nullable RefusalCode refusal,
        boolean isSilent,
        String failure) {
    static NodeReport responded(String endpoint, NodeExamination examination) {
        return new NodeReport(examination.status().nodeId(), endpoint, examination, null, false, "");
    }

    static NodeReport refused(String name, String endpoint, RefusalCode refusal, String message) {
        return new NodeReport(name, endpoint, null, refusal, false, "refused to report its status: " + message);
    }

    static NodeReport silent(String name, String endpoint, String failure) {
        return new NodeReport(name, endpoint, null, null, true, failure);
    }

    /** Returns the report for a node whose state is unknown because none of its addresses is reachable from here. */
    static NodeReport unreachable(String name, String endpoint, String reason) {
        return new NodeReport(name, endpoint, null, null, false, "cannot be contacted from here: " + reason);
    }

    boolean isUnreachable() {
        return examination == null && refusal == null && !isSilent;
    }
}
