package io.statehouse.node.erasure;

import static io.statehouse.node.erasure.ToolRecords.document;
import static io.statehouse.node.erasure.ToolRecords.text;

import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the approvals of sessions, and the keys of an approval. An erased approval grants nothing, so it can go entirely. */
final class ApprovalTargets {
    private static final int PAGE_KEYS = 1_000;
    private static final long PAGE_BYTES = 4 << 20;

    private final PastViews past;
    private final String namespace;
    private final String requestPrefix;

    /** The grants in the journal, by approval; null until they are needed. */
    private @Nullable Map<String, Set<Key>> grants;

    ApprovalTargets(PastViews past, String namespace) {
        this.past = past;
        this.namespace = namespace;
        this.requestPrefix = StoredApproval.requestKey(namespace, "").name();
    }

    /** Returns the id of the approval whose request a key holds, or null for any other key. */
    @Nullable
    String idOf(Key key) {
        return key.agent().equals(new Agent(namespace, StoredApproval.REQUESTS))
                        && key.name().startsWith(requestPrefix)
                ? key.name().substring(requestPrefix.length())
                : null;
    }

    /** Returns the ids of the sessions' approvals that have not expired. */
    List<String> current(Set<String> sessions) {
        List<String> ids = new ArrayList<>();
        String after = null;
        do {
            ListPage<NamedEntry> page = past.present()
                    .scan(
                            new Agent(namespace, StoredApproval.REQUESTS),
                            new PageRequest(requestPrefix, after, PAGE_KEYS, PAGE_BYTES));
            for (NamedEntry request : page.items()) {
                if (sessions.contains(text(document(request.entry().value()), "session"))) {
                    ids.add(request.name().substring(requestPrefix.length()));
                }
            }
            after = page.next();
        } while (after != null);
        return ids;
    }

    /** Returns whether idle expiry has deleted an approval whose history still names the session. */
    boolean isExpiredOf(String id, String session) {
        List<StoredEntry> versions = requests(id);
        return !versions.isEmpty()
                && versions.getFirst().isTombstone()
                && versions.stream().anyMatch(request -> session.equals(text(document(request.value()), "session")));
    }

    /** Returns whether no version of an approval's request can be read. */
    boolean isUnreadable(String id) {
        return requests(id).stream().allMatch(StoredEntry::isTombstone);
    }

    List<ErasureTarget> of(String id) {
        Set<Key> keys = new LinkedHashSet<>(List.of(
                StoredApproval.requestKey(namespace, id),
                StoredApproval.openKey(namespace, id),
                StoredApproval.withdrawalKey(namespace, id),
                StoredApproval.decisionKey(namespace, id)));
        if (past.present().find(StoredApproval.voteKey(namespace, id)) != null) {
            keys.add(StoredApproval.voteKey(namespace, id));
        }
        for (StoredEntry request : requests(id)) {
            Key keyed = StoredApproval.keyedKey(namespace, document(request.value()));
            if (keyed != null && past.present().find(keyed) != null) {
                keys.add(keyed);
            }
            String digest = text(document(request.value()), "digest");
            if (!digest.isEmpty()) {
                keys.add(StoredApproval.grantKey(namespace, id, digest));
            }
        }
        if (isUnreadable(id) && past.present().find(StoredApproval.decisionKey(namespace, id)) != null) {
            keys.addAll(grants().getOrDefault(id, Set.of()));
        }
        return keys.stream()
                .map(key -> ErasureTarget.key(key.agent().id(), key.name()))
                .toList();
    }

    /** The name of a grant ends with a digest that only the request holds. */
    private Map<String, Set<Key>> grants() {
        if (grants == null) {
            Map<String, Set<Key>> found = new HashMap<>();
            Agent decisions = new Agent(namespace, StoredApproval.DECISIONS);
            AgentCommits.forEach(past.machine(), namespace, decisions.id(), commit -> {
                commit.events().forEach(event -> {
                    String id = event.key().agent().equals(decisions) ? StoredApproval.idOfGrant(event.key()) : null;
                    if (id != null) {
                        found.computeIfAbsent(id, _ -> new LinkedHashSet<>()).add(event.key());
                    }
                });
                return true;
            });
            grants = found;
        }
        return grants;
    }

    /** Returns the versions of an approval's request, newest first. */
    private List<StoredEntry> requests(String id) {
        return past.present()
                .versions(
                        StoredApproval.requestKey(namespace, id),
                        Long.MAX_VALUE,
                        Limits.ERASURE_TARGETS_MAX + 1,
                        Long.MAX_VALUE);
    }
}
