package io.statehouse.node.agent.approval;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.caller.Authority;
import io.statehouse.node.reserved.StoredApproval;

/** Records who has requested an approval, and keeps that caller from deciding it where duties are separated. */
final class Requesters {
    static final String NAME = "requested_by";

    /** The hash of a person's permanent id, because the name may change before the decision. */
    private static final String SUBJECT = "requester_sha256";

    private Requesters() {}

    /** Adds the authenticated caller to a request. Without tokens there is none. */
    static DocumentBuilder record(Authority caller, DocumentBuilder request) {
        if (!caller.name().isEmpty()) {
            request.with(NAME, caller.name());
        }
        return caller.person() == null ? request : request.with(SUBJECT, caller.secretSha256());
    }

    /** Throws if duties are separated and the caller has made the request, or would approve one that it may have made. */
    static void requireOther(MethodCall call, StoredApproval approval, boolean isApproved) {
        if (!call.rights().policy().separatesDuties()) {
            return;
        }
        Authority caller = call.caller().authority();
        DocumentBuilder request = DocumentBuilder.of(approval.request().document());
        if (request.text(NAME).equals(caller.name()) || request.text(SUBJECT).equals(caller.secretSha256())) {
            throw MethodCall.ruleBroken(
                    caller.name() + " has requested approval " + approval.id()
                            + " and cannot decide it (auth.separate.duties); ask another approver",
                    "own_request");
        }
        if (isApproved && !request.has(NAME)) {
            throw MethodCall.ruleBroken(
                    "approval " + approval.id() + " does not name its requester, so nobody can approve it"
                            + " (auth.separate.duties); refuse it, and have it requested again",
                    "unknown_requester");
        }
    }
}
