package io.statehouse.cli.notify;

import io.statehouse.client.Event;
import io.statehouse.client.Operation;
import io.statehouse.client.ReplayQuery;
import io.statehouse.proto.agent.ReservedKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reports {@code approval.expired}, which refuses the call.
 *
 * @param isGranted whether to follow the approvals that were granted and never used, instead of the unanswered ones
 */
record ApprovalExpiries(ApprovalFacts facts, boolean isGranted) implements EventSource {
    @Override
    public String name() {
        return isGranted ? "expired-grants" : "expired-requests";
    }

    @Override
    public ReplayQuery query() {
        return ReplayQuery.of(isGranted ? ReservedKeys.DECISIONS : ReservedKeys.APPROVALS)
                .keyPrefix(prefix())
                .kind(ReplayQuery.Kind.DELETE);
    }

    private String prefix() {
        return isGranted ? ReservedKeys.GRANT : "open/";
    }

    @Override
    public Optional<Notification> derive(Event commit, Operation operation) {
        String key = operation.key().key();
        // The name of a grant ends with a digest.
        int end = isGranted ? key.lastIndexOf('/') : key.length();
        if (!operation.isExpiry() || !key.startsWith(prefix()) || end <= prefix().length()) {
            return Optional.empty();
        }
        String id = key.substring(prefix().length(), end);
        return facts.request(id, commit.commitTs()).map(request -> {
            Map<String, Object> data = ApprovalFacts.data(id, request, "action", "session", "run");
            data.put("was_approved", isGranted);
            String summary = "The approval for " + data.get("action") + " expired "
                    + (isGranted ? "before it was used." : "unanswered.");
            return facts.notification(
                    NotificationType.APPROVAL_EXPIRED, "expiry", commit.committedAt(), summary, request, data);
        });
    }

    @Override
    public List<Notification> backlog(long commitTs) {
        return List.of();
    }
}
