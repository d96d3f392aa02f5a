package io.statehouse.node.agent.approval;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.IdempotencyKey;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.proto.agent.ApprovalContract.UseApproval;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.view.StateView;
import java.util.List;

/**
 * The subject of an approval: an action with its exact arguments.
 *
 * @param digest equal for equal arguments, whatever the order of their members
 */
public record ApprovedAction(String action, JsonNode arguments, String digest) {
    public static ApprovedAction of(String action, JsonNode arguments) {
        JsonNode both = DocumentBuilder.list(
                List.of(DocumentBuilder.string(action), IdempotencyKey.canonical("arguments", arguments)));
        return new ApprovedAction(action, arguments, IdempotencyKey.hash(JsonWriter.text(both)));
    }

    static ApprovedAction of(UseApproval request) {
        return of(request.action(), ContractCodec.node(request.arguments()));
    }

    /** Returns the action that a stored request shows to the person who decides. */
    static ApprovedAction of(StoredApproval approval) {
        Params stored = Params.of(approval.request().document(), List.of());
        return of(stored.name("action"), stored.requiredAny("arguments"));
    }

    /** Returns the approval, or throws if it cannot be used for this action. */
    StoredApproval requireApproved(MethodCall call, StateView view, String id) {
        StoredApproval approval = ApprovalMethods.require(call, view, id);
        if (!approval.digest().equals(digest)) {
            throw approval.changed();
        }
        if (approval.status() != StoredApproval.Status.APPROVED) {
            throw approval.refusal();
        }
        return approval;
    }

    /** Returns the key whose deletion consumes the approval, or throws if it cannot be used for this action. */
    public Key grant(MethodCall call, StateView view, String id) {
        requireApproved(call, view, id);
        return StoredApproval.grantKey(call.namespace(), id, digest);
    }
}
