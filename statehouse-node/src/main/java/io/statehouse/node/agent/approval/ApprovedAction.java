package io.statehouse.node.agent.approval;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.IdempotencyKey;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.view.StateView;
import java.util.List;

/**
 * What an approval is for: an action with its exact arguments.
 *
 * @param digest the same for arguments that mean the same, whatever the order of their members
 */
public record ApprovedAction(String action, JsonNode arguments, String digest) {
    /**
     * The action that a call names.
     *
     * @param arguments the parameter that holds the arguments
     */
    public static ApprovedAction of(Params params, String action, String arguments) {
        JsonNode given = params.requiredAny(arguments);
        JsonNode canonical = IdempotencyKey.canonical(arguments, given);
        String name = params.name(action);
        JsonNode both = DocumentBuilder.list(List.of(DocumentBuilder.string(name), canonical));
        return new ApprovedAction(name, given, IdempotencyKey.hash(JsonWriter.text(both)));
    }

    /** What a request shows to the person who decides. */
    static ApprovedAction of(StoredApproval approval) {
        return of(Params.of(approval.request().document(), List.of()), "action", "arguments");
    }

    /** The approval, which must be usable for this. */
    StoredApproval requireApproved(MethodCall ask, StateView view, String id) {
        StoredApproval approval = ApprovalMethods.require(ask, view, id);
        if (!approval.digest().equals(digest)) {
            throw approval.changed();
        }
        if (approval.status() != StoredApproval.Status.APPROVED) {
            throw approval.refusal();
        }
        return approval;
    }

    /** The key whose delete uses an approval up; says why when it cannot be used for this. */
    public Key grant(MethodCall ask, StateView view, String id) {
        requireApproved(ask, view, id);
        return StoredApproval.grantKey(ask.namespace(), id, digest);
    }
}
