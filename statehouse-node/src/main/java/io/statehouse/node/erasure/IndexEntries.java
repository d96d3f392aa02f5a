package io.statehouse.node.erasure;

import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Finds the entries of an adapter's index that belong to a conversation, through the commits that wrote both. */
final class IndexEntries {
    /** More entries are left to a further erasure. */
    static final int ENTRIES_MAX = 2_000;

    private final PastViews past;
    private final String namespace;
    private final Set<String> indexes;
    private final boolean withNames;
    private final Set<ErasureTarget> found = new LinkedHashSet<>();

    IndexEntries(PastViews past, String namespace, Set<String> indexes, boolean withNames) {
        this.past = past;
        this.namespace = namespace;
        this.indexes = indexes;
        this.withNames = withNames;
    }

    /** Returns the entries that are not erased yet, and stops at {@link #ENTRIES_MAX}. */
    List<ErasureTarget> of(List<ErasureTarget> conversation) {
        for (ErasureTarget target : conversation) {
            if (target.kind() == ErasureTarget.Kind.AGENT) {
                AgentCommits.forEach(past.machine(), namespace, target.agent(), this::add);
            } else if (target.kind() == ErasureTarget.Kind.KEY) {
                addKey(TimelineId.MAIN, target);
                past.machine().timelines(namespace).forEach(living -> addKey(living.timeline(), target));
            }
        }
        return found.stream().limit(ENTRIES_MAX).toList();
    }

    private void addKey(TimelineId timeline, ErasureTarget target) {
        Key key = new Agent(timeline, namespace, target.agent()).key(target.name());
        List<StoredEntry> page = past.present().versions(key, Long.MAX_VALUE, 1, 0);
        while (!page.isEmpty()) {
            CommittedTransaction commit =
                    past.machine().journal().find(page.getFirst().commitTs());
            // Inherited versions are visited on the timeline that wrote them.
            if (commit == null
                    || commit.events().stream().noneMatch(event -> event.key().equals(key))
                    || !add(commit)) {
                return;
            }
            page = past.present().versions(key, page.getFirst().version() - 1, 1, 0);
        }
    }

    /** Returns whether there is room for more. */
    private boolean add(CommittedTransaction commit) {
        for (KeyEvent event : commit.events()) {
            Agent agent = event.key().agent();
            if (!agent.namespace().equals(namespace) || !indexes.contains(agent.id())) {
                continue;
            }
            if (withNames) {
                found.add(ErasureTarget.key(agent.id(), event.key().name()));
            } else if (event instanceof KeyEvent.EntryPut) {
                found.add(ErasureTarget.version(event.key(), event.version(), commit.commitTs()));
            }
        }
        return found.size() < ENTRIES_MAX;
    }
}
