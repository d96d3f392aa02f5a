package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.Erase;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;

/** An erasure of values that fits into one step. {@link ErasurePropertiesTest} covers names and longer walks. */
final class NaiveErasure {
    private final Map<Key, List<StoredEntry>> histories;
    private final List<CommittedTransaction> commits;
    private final NaiveTimelines timelines;
    private final NaiveReplies replies;
    private long count;

    NaiveErasure(
            Map<Key, List<StoredEntry>> histories,
            List<CommittedTransaction> commits,
            NaiveTimelines timelines,
            NaiveReplies replies) {
        this.histories = histories;
        this.commits = commits;
        this.timelines = timelines;
        this.replies = replies;
    }

    Reply erase(Erase erase, long nowMillis) {
        count++;
        String namespace = erase.scope().namespace();
        Map<Key, Integer> versionsBefore = new HashMap<>();
        histories.forEach((key, history) -> versionsBefore.put(key, history.size()));
        BiPredicate<Key, Long> isErased = (key, version) -> erase.scope().targets().stream()
                .anyMatch(target -> matches(target, namespace, key)
                        && (target.kind() != ErasureTarget.Kind.PAST
                                || !key.agent().timeline().equals(TimelineId.MAIN)
                                || version < versionsBefore.getOrDefault(key, 0)));
        List<TimelineId> lines = new ArrayList<>(List.of(TimelineId.MAIN));
        lines.addAll(timelines.living().keySet());
        for (TimelineId timeline : lines) {
            for (String agent : erase.scope().agents()) {
                delete(new Agent(timeline, namespace, agent), isErased, nowMillis);
            }
        }
        commits.replaceAll(commit -> rewrite(commit, namespace, isErased));
        histories.forEach((key, history) -> history.replaceAll(entry -> {
            Agent madeBy = new Agent(
                    timelines.madeOn(key.agent().timeline(), entry.commitTs()),
                    key.agent().namespace(),
                    key.agent().id());
            return isErased.test(madeBy.key(key.name()), entry.version())
                    ? new StoredEntry(null, entry.version(), entry.commitTs(), entry.wallMillis(), entry.txnId())
                    : entry;
        }));
        commit(erase.txnId(), List.of(), namespace, nowMillis);
        return new Reply.Committed(new CommitTs(commits.size()), nowMillis, List.of(count), false);
    }

    private static boolean matches(ErasureTarget target, String namespace, Key key) {
        boolean isAgent = key.agent().id().equals(target.agent());
        return key.agent().namespace().equals(namespace)
                && switch (target.kind()) {
                    case NAMESPACE -> true;
                    case AGENT -> isAgent;
                    case VERSION -> throw new IllegalArgumentException("the model erases whole keys");
                    case PREFIX -> isAgent && key.name().startsWith(target.name());
                    case LIST -> isAgent && key.name().matches(Pattern.quote(target.name()) + "(/0[0-9]{18})?");
                    case KEY, PAST -> isAgent && key.name().equals(target.name());
                };
    }

    /** Deletes the current values that were written on one timeline by one agent, or by all if its id is empty. */
    private void delete(Agent lane, BiPredicate<Key, Long> isErased, long nowMillis) {
        List<KeyEvent> deletes = commits.stream()
                .flatMap(commit -> commit.events().stream())
                .filter(event -> event instanceof KeyEvent.EntryPut
                        && event.key().agent().timeline().equals(lane.timeline())
                        && (lane.id().isEmpty()
                                || lane.id().equals(event.key().agent().id()))
                        && isErased.test(event.key(), event.version())
                        && event.version()
                                == histories
                                        .getOrDefault(event.key(), List.of())
                                        .size())
                .<KeyEvent>map(event -> new KeyEvent.EntryDeleted(event.key(), event.version() + 1))
                .toList();
        if (!deletes.isEmpty()) {
            CommitTs at = new CommitTs(commits.size() + 1);
            TxnId id = new TxnId("erasure-" + at);
            for (KeyEvent event : deletes) {
                Objects.requireNonNull(histories.get(event.key()))
                        .add(new StoredEntry(null, event.version(), at, nowMillis, id));
            }
            commit(id, deletes, lane.namespace(), nowMillis);
        }
    }

    private CommittedTransaction rewrite(
            CommittedTransaction commit, String namespace, BiPredicate<Key, Long> isErased) {
        List<KeyEvent> events = commit.events().stream()
                .map(event -> event instanceof KeyEvent.EntryPut && isErased.test(event.key(), event.version())
                        ? new KeyEvent.EntryDeleted(event.key(), event.version(), false, true)
                        : event)
                .toList();
        if (commit.events().stream().noneMatch(event -> isErased.test(event.key(), event.version()))) {
            return commit;
        }
        boolean isShared = replies.level() >= FeatureLevel.EXACT_ERASURE
                && events.stream()
                        .map(event -> event.key().agent().namespace())
                        .anyMatch(other -> !other.equals(namespace) && !hasErasedPut(events, other));
        CommitOrigin origin = isShared
                ? commit.origin()
                : new CommitOrigin(
                        commit.origin().actor(),
                        "",
                        commit.origin().labels().stream()
                                .filter(label -> label.name().equals("statehouse.erasure"))
                                .toList());
        var rewritten = new CommittedTransaction(
                commit.commitTs(),
                commit.wallMillis(),
                commit.txnId(),
                events,
                commit.readSet(),
                origin,
                commit.owner());
        if (!rewritten.equals(commit)) {
            replies.forgetRequest(commit);
        }
        return rewritten;
    }

    private static boolean hasErasedPut(List<KeyEvent> events, String namespace) {
        return events.stream()
                .anyMatch(event -> event instanceof KeyEvent.EntryDeleted deleted
                        && deleted.isErasedPut()
                        && event.key().agent().namespace().equals(namespace));
    }

    private void commit(TxnId id, List<KeyEvent> events, String namespace, long nowMillis) {
        var origin =
                new CommitOrigin("", "", List.of(new CommitOrigin.Label("statehouse.erasure", Long.toString(count))));
        commits.add(new CommittedTransaction(
                new CommitTs(commits.size() + 1), nowMillis, id, events, List.of(), origin, namespace));
    }
}
