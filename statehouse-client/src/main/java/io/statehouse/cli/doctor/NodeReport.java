package io.statehouse.cli.doctor;

import io.statehouse.client.NodeExamination;
import io.statehouse.client.RefusalCode;
import org.jspecify.annotations.Nullable;

/**
 * The answer of one node to {@code doctor}.
 *
 * @param name its id, or its endpoint when the id is not known
 * @param examination null when it did not say how it is
 * @param refusal why it answered and would not say; null when it said, or did not answer
 * @param isSilent whether it was asked and did not answer: one that refuses is there, and one that cannot be asked from here may be
 * @param failure what is wrong when it did not say; "" when it did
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

    /** Nothing is known of the node: no address of it leads there from here. */
    static NodeReport unreachable(String name, String endpoint, String reason) {
        return new NodeReport(name, endpoint, null, null, false, "cannot be asked from here: " + reason);
    }

    boolean isUnreachable() {
        return examination == null && refusal == null && !isSilent;
    }
}
