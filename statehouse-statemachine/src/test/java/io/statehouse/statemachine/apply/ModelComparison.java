package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.CompactedException;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.JournalPage;
import io.statehouse.statemachine.journal.JournalQuery;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;

/** Asks a state machine every question and the model the same. */
public final class ModelComparison {
    private final NaiveState model;
    private final StateMachine state;
    private final Random random;

    public ModelComparison(NaiveState model, StateMachine state, Random random) {
        this.model = model;
        this.state = state;
        this.random = random;
    }

    /** A model for a state machine, which tells it how far back the past is kept. */
    public static NaiveState model(StateMachine state) {
        return model(state, RandomLog.LIMITS);
    }

    public static NaiveState model(StateMachine state, Limits limits) {
        return new NaiveState(
                limits,
                (timeline, namespace) -> state.retention(timeline, namespace).floor());
    }

    public void compareAll(List<TxnId> ids) {
        CommitTs now = new CommitTs(model.commits.size());
        assertThat(state.view().at()).isEqualTo(now);
        compareView(state.view());
        compareView(state.viewAt(CommitTs.ZERO));
        for (int times = 0; times < 3; times++) {
            StateView past = state.viewAt(new CommitTs(random.nextInt(model.commits.size() + 1)));
            compareView(past);
            compareWithReplay(past);
        }
        compareWallTimes();
        assertThat(state.idleTimes()).isEqualTo(model.idleTimes());
        compareJournals();
        for (TxnId id : ids) {
            assertThat(state.fate(id)).isEqualTo(model.fate(id));
        }
    }

    void compareView(StateView view) {
        CommitTs at = view.at();
        assertThat(view.wallMillis())
                .isEqualTo(
                        at.value() == 0
                                ? 0
                                : model.commits.get((int) at.value() - 1).wallMillis());
        model.histories.forEach((key, history) -> {
            if (isCompacted(key.agent(), at)) {
                assertCompacted(key.agent(), () -> view.find(key));
                assertCompacted(key.agent(), () -> view.versions(key, Long.MAX_VALUE, 1, 1));
                return;
            }
            assertThat(view.find(key)).isEqualTo(model.find(key, at));
            for (long version = 0; version <= history.size() + 1; version++) {
                compareVersion(view, key, version);
            }
            if (floor(key.agent()).equals(CommitTs.ZERO)) {
                assertThat(view.versions(key, Long.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE))
                        .isEqualTo(history.reversed().stream()
                                .filter(entry -> !entry.commitTs().isAfter(at))
                                .toList());
            }
        });
        List<String> namespaces = names(at, TimelineId.MAIN, key -> key.agent().namespace());
        namespaces.forEach(namespace -> compareAgents(view, TimelineId.MAIN, namespace));
        assertThat(pages(request -> view.namespaces(TimelineId.MAIN, request), "", name -> name))
                .isEqualTo(namespaces);
        model.timelines.living().forEach((timeline, namespace) -> compareAgents(view, timeline, namespace));
    }

    private void compareAgents(StateView view, TimelineId timeline, String namespace) {
        List<String> agents = names(
                view.at(),
                timeline,
                key -> key.agent().namespace().equals(namespace) ? key.agent().id() : null);
        agents.forEach(agent -> compareListings(view, new Agent(timeline, namespace, agent)));
        assertThat(pages(request -> view.agents(timeline, namespace, request), "", name -> name))
                .isEqualTo(agents);
    }

    private void compareVersion(StateView view, Key key, long version) {
        StoredEntry wanted = version(model.histories.getOrDefault(key, List.of()), version, view.at());
        if (wanted != null && floor(key.agent()).isAfter(wanted.commitTs())) {
            try {
                assertThat(view.findVersion(key, version)).isEqualTo(wanted);
            } catch (CompactedException e) {
                assertThat(e.oldest()).isEqualTo(floor(key.agent()));
            }
        } else {
            assertThat(view.findVersion(key, version)).isEqualTo(wanted);
        }
    }

    private boolean exists(Agent agent) {
        return model.timelines.exists(agent.timeline(), agent.namespace());
    }

    private CommitTs floor(Agent agent) {
        return state.retention(agent.timeline(), agent.namespace()).floor();
    }

    private boolean isCompacted(Agent agent, CommitTs at) {
        return floor(agent).isAfter(at);
    }

    private void assertCompacted(Agent agent, ThrowingCallable question) {
        assertThatThrownBy(question)
                .isInstanceOfSatisfying(
                        CompactedException.class, e -> assertThat(e.oldest()).isEqualTo(floor(agent)));
    }

    private void compareListings(StateView view, Agent agent) {
        if (isCompacted(agent, view.at())) {
            PageRequest any = new PageRequest("", null, 1, 1);
            assertCompacted(agent, () -> view.scan(agent, any));
            assertCompacted(agent, () -> view.keys(agent, any));
            return;
        }
        for (String prefix : List.of("", "a", "a\0", RandomLog.HOSTILE.get(random.nextInt(RandomLog.HOSTILE.size())))) {
            List<NamedEntry> wanted = new ArrayList<>();
            model.histories.forEach((key, history) -> {
                boolean isMeant = key.agent().equals(agent) && key.name().startsWith(prefix);
                StoredEntry entry = isMeant ? model.find(key, view.at()) : null;
                if (entry != null && !entry.isTombstone()) {
                    wanted.add(new NamedEntry(key.name(), entry));
                }
            });
            assertThat(pages(request -> view.scan(agent, request), prefix, NamedEntry::name))
                    .isEqualTo(wanted);
            assertThat(pages(request -> view.keys(agent, request), prefix, name -> name))
                    .isEqualTo(wanted.stream().map(NamedEntry::name).toList());
            assertThat(entries(view, agent, prefix, PageRequest.Order.LAST_NAME))
                    .isEqualTo(wanted.reversed());
            assertThat(entries(view, agent, prefix, PageRequest.Order.NEWEST))
                    .isEqualTo(newestFirst(view, wanted, agent));
        }
    }

    private List<NamedEntry> newestFirst(StateView view, List<NamedEntry> entries, Agent agent) {
        List<NamedEntry> sorted = new ArrayList<>();
        for (CommittedTransaction commit :
                model.commits.subList(0, (int) view.at().value()).reversed()) {
            Agent there = madeOn(agent, commit.commitTs());
            for (KeyEvent event : commit.events().reversed()) {
                if (event.key().agent().equals(there)) {
                    entries.stream()
                            .filter(entry -> event.key().name().equals(entry.name())
                                    && entry.entry().version() == event.version())
                            .forEach(sorted::add);
                }
            }
        }
        return sorted;
    }

    /** The agent on the timeline where a commit was made that its own has. */
    private Agent madeOn(Agent agent, CommitTs commit) {
        return new Agent(model.timelines.madeOn(agent.timeline(), commit), agent.namespace(), agent.id());
    }

    /** All pages in another order, left anywhere. */
    private List<NamedEntry> entries(StateView view, Agent agent, String prefix, PageRequest.Order order) {
        List<NamedEntry> all = new ArrayList<>();
        String after = null;
        do {
            long bytesMax = random.nextBoolean() ? Long.MAX_VALUE : random.nextInt(100);
            var request = new PageRequest(prefix, after, 1 + random.nextInt(5), bytesMax, order);
            ListPage<NamedEntry> page = view.scan(agent, request);
            int taken =
                    page.items().isEmpty() ? 0 : 1 + random.nextInt(page.items().size());
            all.addAll(page.items().subList(0, taken));
            boolean isLeft = taken < page.items().size();
            after = isLeft ? request.placeOf(page.items().get(taken - 1)) : page.next();
        } while (after != null);
        return all;
    }

    /** All pages of a listing, of random size. */
    private <T> List<T> pages(Function<PageRequest, ListPage<T>> listing, String prefix, Function<T, String> nameOf) {
        List<T> all = new ArrayList<>();
        String after = null;
        do {
            long bytesMax = random.nextBoolean() ? Long.MAX_VALUE : random.nextInt(100);
            ListPage<T> page = listing.apply(new PageRequest(prefix, after, 1 + random.nextInt(5), bytesMax));
            all.addAll(page.items());
            after = page.next();
            assertThat(page.items().stream().map(nameOf)).isSortedAccordingTo(ModelComparison::compareBytes);
        } while (after != null);
        return all;
    }

    /** A read at a point is the fold of the replay up to it. */
    private void compareWithReplay(StateView view) {
        Map<Key, KeyEvent> last = new HashMap<>();
        JournalQuery query = new JournalQuery(new JournalQuery.Scope.Whole(), CommitTs.ZERO, view.at(), false);
        for (CommittedTransaction commit : readAll(query)) {
            commit.events().forEach(event -> last.put(event.key(), event));
        }
        last.forEach((key, event) -> {
            if (!exists(key.agent()) || isCompacted(key.agent(), view.at())) {
                return;
            }
            StoredEntry entry = Objects.requireNonNull(view.find(key));
            if (entry.txnId().value().isEmpty()) {
                // The horizon dropped the key, and may have hollowed its last commits.
                assertThat(event).isInstanceOf(KeyEvent.EntryErased.class);
                return;
            }
            assertThat(entry.version()).isEqualTo(event.version());
            assertThat(entry.value())
                    .isEqualTo(
                            switch (event) {
                                case KeyEvent.EntryPut put ->
                                    put.expires() && put.expiresMillis() <= view.wallMillis() ? null : put.value();
                                case KeyEvent.EntryDeleted deleted -> null;
                                case KeyEvent.EntryErased erased -> throw new AssertionError(erased);
                            });
        });
    }

    private void compareWallTimes() {
        for (CommittedTransaction commit : model.commits) {
            for (long millis : List.of(commit.wallMillis() - 1, commit.wallMillis())) {
                long wanted = model.commits.stream()
                        .filter(other -> other.wallMillis() <= millis)
                        .count();
                assertThat(state.viewAtWall(millis).at()).isEqualTo(new CommitTs(wanted));
            }
        }
    }

    private void compareJournals() {
        CommitTs end = new CommitTs(Long.MAX_VALUE - 1);
        List<JournalQuery.Scope> scopes =
                new ArrayList<>(List.of(new JournalQuery.Scope.Whole(), new JournalQuery.Scope.Whole(true)));
        for (Key key : model.histories.keySet()) {
            scopes.add(new JournalQuery.Scope.OfAgent(key.agent()));
            scopes.add(new JournalQuery.Scope.OfNamespace(
                    key.agent().timeline(), key.agent().namespace()));
        }
        for (JournalQuery.Scope scope : scopes.stream().distinct().toList()) {
            CommitTs from = new CommitTs(random.nextInt(model.commits.size() + 2));
            CommitTs to = random.nextBoolean() ? end : new CommitTs(random.nextInt(model.commits.size() + 2));
            List<CommittedTransaction> wanted = new ArrayList<>();
            for (CommittedTransaction commit : model.commits) {
                CommittedTransaction part = madeOn(scope, commit.commitTs()).cut(commit);
                if (part != null
                        && !from.isAfter(commit.commitTs())
                        && !commit.commitTs().isAfter(to)) {
                    wanted.add(part);
                }
            }
            JournalQuery forwards = new JournalQuery(scope, from, to, false);
            JournalQuery backwards = new JournalQuery(scope, from, to, true);
            CommitTs last = to.value() < model.commits.size() ? to : new CommitTs(model.commits.size());
            Agent agent = agentOf(scope);
            if (agent != null && isCompacted(agent, from) && !from.isAfter(last)) {
                assertCompacted(agent, () -> readAll(forwards));
                assertCompacted(agent, () -> readAll(backwards));
            } else {
                assertSame(readAll(forwards), wanted);
                assertSame(readAll(backwards), wanted.reversed());
            }
        }
    }

    private JournalQuery.Scope madeOn(JournalQuery.Scope scope, CommitTs commit) {
        return switch (scope) {
            case JournalQuery.Scope.Whole whole -> whole;
            case JournalQuery.Scope.OfNamespace of ->
                new JournalQuery.Scope.OfNamespace(model.timelines.madeOn(of.timeline(), commit), of.namespace());
            case JournalQuery.Scope.OfAgent of -> new JournalQuery.Scope.OfAgent(madeOn(of.agent(), commit));
        };
    }

    private static @Nullable Agent agentOf(JournalQuery.Scope scope) {
        return switch (scope) {
            case JournalQuery.Scope.Whole whole -> null;
            case JournalQuery.Scope.OfNamespace of -> new Agent(of.timeline(), of.namespace(), "any");
            case JournalQuery.Scope.OfAgent of -> of.agent();
        };
    }

    /** The same but for what is said to be erased, which a floor must have passed. */
    private void assertSame(List<CommittedTransaction> found, List<CommittedTransaction> wanted) {
        List<CommittedTransaction> expected = new ArrayList<>();
        for (int index = 0; index < Math.min(found.size(), wanted.size()); index++) {
            CommittedTransaction commit = wanted.get(index);
            List<KeyEvent> events = new ArrayList<>(commit.events());
            for (KeyEvent event : found.get(index).events()) {
                boolean mayBeErased = event instanceof KeyEvent.EntryErased
                        && (!exists(event.key().agent())
                                || isCompacted(event.key().agent(), commit.commitTs()));
                if (mayBeErased) {
                    events.replaceAll(known ->
                            known.key().equals(event.key()) && known.version() == event.version() ? event : known);
                }
            }
            expected.add(new CommittedTransaction(
                    commit.commitTs(),
                    commit.wallMillis(),
                    commit.txnId(),
                    events,
                    commit.readSet(),
                    commit.origin(),
                    commit.owner()));
        }
        assertThat(found).hasSameSizeAs(wanted).isEqualTo(expected);
    }

    private List<CommittedTransaction> readAll(JournalQuery query) {
        List<CommittedTransaction> all = new ArrayList<>();
        JournalQuery rest = query;
        while (true) {
            JournalPage page = state.journal().read(rest, 1 + random.nextInt(10), 1 + random.nextInt(1_000));
            all.addAll(page.events());
            CommitTs next = page.next();
            if (next == null) {
                return all;
            }
            rest = rest.isReverse()
                    ? new JournalQuery(rest.scope(), rest.from(), next, true)
                    : new JournalQuery(rest.scope(), next, rest.to(), false);
        }
    }

    private List<String> names(CommitTs at, TimelineId timeline, Function<Key, @Nullable String> nameOf) {
        List<String> names = new ArrayList<>();
        model.histories.forEach((key, history) -> {
            String name = key.agent().timeline().equals(timeline) ? nameOf.apply(key) : null;
            if (name != null && !names.contains(name) && model.find(key, at) != null && isListed(key.agent(), at)) {
                names.add(name);
            }
        });
        return names;
    }

    /** An agent is listed from its first commit that is not hollow. */
    private boolean isListed(Agent agent, CommitTs at) {
        return state.horizon().hollowCommits() == 0
                || model.commits.stream()
                        .limit(at.value())
                        .anyMatch(commit -> commit.events().stream()
                                .anyMatch(event -> event.key().agent().equals(madeOn(agent, commit.commitTs()))));
    }

    private static @Nullable StoredEntry version(List<StoredEntry> history, long version, CommitTs at) {
        if (version < 1 || version > history.size()) {
            return null;
        }
        StoredEntry entry = history.get((int) version - 1);
        return entry.commitTs().isAfter(at) ? null : entry;
    }

    private static int compareBytes(String left, String right) {
        return java.util.Arrays.compareUnsigned(
                left.getBytes(java.nio.charset.StandardCharsets.UTF_8),
                right.getBytes(java.nio.charset.StandardCharsets.UTF_8));
    }
}
