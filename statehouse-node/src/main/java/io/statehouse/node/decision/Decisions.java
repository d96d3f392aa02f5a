package io.statehouse.node.decision;

import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.CommitSource;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.error.TransactionRefusals;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.node.service.PastViews;
import io.statehouse.node.service.ReadPoint;
import io.statehouse.node.service.StateService;
import io.statehouse.node.service.ValueStarts;
import io.statehouse.proto.agent.RunContract;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.CompactedException;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.JournalQuery;
import io.statehouse.statemachine.state.LivingTimeline;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads, decides, and commits on the condition that what was read still holds: how everything above the core changes state.
 *
 * <p>A decision whose condition no longer holds is taken anew, under an id of its own that is derived from the caller's. A
 * repetition under the same id walks the same row of ids, so it finds the one that was committed and answers what that did.
 * These calls wait, and are made by virtual threads.
 */
public final class Decisions {
    /** How often a decision is taken anew before its caller hears of the conflict. */
    public static final int TRIES_MAX = 64;

    private static final String PARAMS_LABEL = "statehouse.params";

    private final StateService state;
    private final KeyRemovals removals;
    private final ValueStarts starts;

    public Decisions(StateService state, KeyRemovals removals, ValueStarts starts) {
        this.state = state;
        this.removals = removals;
        this.starts = starts;
    }

    /**
     * Whose decision it is.
     *
     * @param timeline what is read and written lies here, but for what {@link SharedAgents} hold
     * @param namespace that has the timeline
     * @param txnId the same again for a repetition
     * @param contents what was asked, by which a repetition is told from another call under the same id
     * @param source who chooses the keys that are written
     */
    public record Asked(
            CallContext caller,
            TimelineId timeline,
            String namespace,
            TxnId txnId,
            Contents contents,
            CommitSource source) {
        /** Creates the call of a method that chooses its own keys. */
        public Asked(CallContext caller, TimelineId timeline, String namespace, TxnId txnId, Contents contents) {
            this(caller, timeline, namespace, txnId, contents, CommitSource.METHOD);
        }

        public Asked under(TxnId id) {
            return new Asked(caller, timeline, namespace, id, contents, source);
        }

        /** Returns this call with its commits authorized like a client's own. */
        public Asked asClient() {
            return new Asked(caller, timeline, namespace, txnId, contents, CommitSource.CLIENT);
        }

        /** Returns this call with commits that are labeled with a session. */
        public Asked inSession(String sessionId) {
            var labeled = new Contents(contents.method(), contents.params(), sessionId);
            return new Asked(caller, timeline, namespace, txnId, labeled, source);
        }

        /** Returns the labels of the call's commits, by which a retry is recognized. */
        private List<CommitOrigin.Label> labels() {
            List<CommitOrigin.Label> labels = new ArrayList<>(List.of(
                    new CommitOrigin.Label("statehouse.method", contents.method()),
                    new CommitOrigin.Label(PARAMS_LABEL, contents.params())));
            if (!timeline.equals(TimelineId.MAIN)) {
                labels.add(new CommitOrigin.Label("statehouse.timeline", Integer.toString(timeline.id())));
            }
            if (contents.session() != null) {
                labels.add(new CommitOrigin.Label(RunContract.SESSION_LABEL, contents.session()));
            }
            return labels;
        }
    }

    /**
     * The request, as the labels of its commits record it.
     *
     * @param params a hash of the parameters
     * @param session the session in which it records events, or null
     */
    public record Contents(
            String method, String params, @Nullable String session) {}

    /** What a look at the state comes to. */
    public sealed interface Step<T> {
        /** Nothing is to be changed. */
        record Answered<T>(T answer) implements Step<T> {}

        /**
         * This, if the conditions hold. The first operation makes what is answered.
         *
         * @param readSet what it was decided by, for those who ask later
         */
        record Proposed<T>(List<KeyOperation> operations, List<CommitCondition> conditions, List<RecordedRead> readSet)
                implements Step<T> {
            public Proposed {
                operations = List.copyOf(operations);
                conditions = List.copyOf(conditions);
                readSet = List.copyOf(readSet);
            }

            public Proposed(List<KeyOperation> operations, List<CommitCondition> conditions) {
                this(operations, conditions, List.of());
            }
        }
    }

    /**
     * What was committed.
     *
     * @param versions that the operations made
     * @param value that the first operation put; null = it put none
     * @param erased why the value is not known any more; null = it is
     */
    public record Done(
            CommitTs commitTs,
            long wallMillis,
            List<Long> versions,
            @Nullable JsonBytes value,
            @Nullable CompactedException erased) {
        public Done {
            versions = List.copyOf(versions);
        }

        /** That the first operation put, null = it put none; one that retention has let go is refused as compacted. */
        @Override
        public @Nullable JsonBytes value() {
            if (erased != null) {
                throw Refusals.of(erased);
            }
            return value;
        }
    }

    /**
     * How to decide, and what to answer when it is done.
     *
     * @param repeated the answer to a repetition, by what was done then and by the present
     */
    public record Decision<T>(
            Function<StateView, Step<T>> decide, Function<Done, T> answer, BiFunction<Done, StateView, T> repeated) {}

    /** What all members of the cluster know. */
    public int featureLevel() {
        return state.featureLevel();
    }

    /** The timeline that is asked about, which is not main. Fails where the namespace does not have it. */
    public CompletableFuture<LivingTimeline> timeline(CallContext caller, String namespace, TimelineId timeline) {
        return state.look(
                caller, namespace, ReadPoint.ANY, past -> past.machine().timeline(timeline, namespace));
    }

    /** The timeline of a name, which is not main. */
    public TimelineId timeline(CallContext caller, String namespace, String name) {
        LivingTimeline found = await(
                caller,
                state.look(caller, namespace, ReadPoint.NOW, past -> past.requireTimeline(namespace, name)),
                false);
        return found.timeline();
    }

    /** Answers a question about a moment. */
    public <T> T read(Asked asked, ReadPoint point, Function<StateView, T> question) {
        return await(asked.caller(), begin(asked, point, question), false);
    }

    /** The same without waiting. */
    public <T> CompletableFuture<T> begin(Asked asked, ReadPoint point, Function<StateView, T> question) {
        return state.readAtOnce(asked.caller(), asked.namespace(), point, question);
    }

    /**
     * What was found.
     *
     * @param answer null = the one that is known is still true
     * @param at the present it is true of
     */
    public record News<T>(@Nullable T answer, CommitTs at) {}

    /**
     * Answers a question about an agent's present, unless nothing was written to it since the answer that is known.
     *
     * @param since as of which commit it is known; null = it is not
     */
    public <T> CompletableFuture<News<T>> news(
            Asked asked, Agent agent, @Nullable CommitTs since, Function<StateView, T> question) {
        return state.queryNow(asked.caller(), asked.namespace(), ReadPoint.NOW, past -> {
            StateView present = past.present();
            boolean isKnown = since != null && past.isUnchanged(agent, since);
            return new News<>(isKnown ? null : question.apply(present), present.at());
        });
    }

    /** How the text of a key's value begins. */
    public byte[] start(Key key, JsonBytes value, int bytesMax) {
        return starts.of(key.agent().namespace(), value, bytesMax);
    }

    /** Waits until a key has no value on this node, or for a while: the state must be looked at again. */
    public void awaitRemoval(Asked asked, Key key, Duration most) {
        removals.await(asked.caller(), key, most);
    }

    /** Decides and commits; every outcome but an answer is a {@link ServiceException}. */
    public <T> T commit(Asked asked, Decision<T> decision) {
        ServiceException last = null;
        int conflicts = 0;
        for (int tries = 0; tries < TRIES_MAX; tries++) {
            // Clients know this row of ids: they end it when a call is in doubt.
            TxnId id = conflicts == 0 ? asked.txnId() : new TxnId(asked.txnId().value() + "#" + conflicts);
            Found<T> found = await(
                    asked.caller(),
                    state.look(
                            asked.caller(),
                            asked.namespace(),
                            ReadPoint.NOW,
                            past -> find(past, asked.under(id), decision)),
                    false);
            switch (found) {
                case Found.Known<T> known -> {
                    return known.answer();
                }
                case Found.Conflicted<T> conflicted -> {
                    last = conflicted.why();
                    conflicts++;
                }
                case Found.Decided<T> decided -> {
                    if (decided.step() instanceof Step.Answered<T> answered) {
                        return answered.answer();
                    }
                    Step.Proposed<T> proposed = (Step.Proposed<T>) decided.step();
                    try {
                        return decision.answer().apply(await(asked.caller(), begin(asked, id, proposed), true));
                    } catch (ServiceException e) {
                        last = requireConflict(Refusals.naming(id, e));
                        // An id that is in use is looked up again: an earlier try of this call has come through
                        // meanwhile.
                        conflicts += e.kind() == ErrorKind.CONFLICT ? 1 : 0;
                    }
                }
            }
        }
        throw last == null ? Refusals.notReady("no decision was made") : last;
    }

    /** What there is under an id, or what is to be done under it. */
    private sealed interface Found<T> {
        record Known<T>(T answer) implements Found<T> {}

        record Conflicted<T>(ServiceException why) implements Found<T> {}

        record Decided<T>(Step<T> step) implements Found<T> {}
    }

    private <T> Found<T> find(PastViews past, Asked asked, Decision<T> decision) {
        TxnId id = asked.txnId();
        Reply fate = past.fate(state.owners().owned(id, asked.namespace()));
        if (fate == null) {
            return new Found.Decided<>(decision.decide().apply(past.present()));
        }
        if (fate instanceof Reply.Committed committed) {
            KeyEvent first = firstOwn(past, asked, committed);
            JsonBytes value = first instanceof KeyEvent.EntryPut put ? put.value() : null;
            boolean isErased = first instanceof KeyEvent.EntryErased
                    || (first instanceof KeyEvent.EntryDeleted deleted && deleted.isErasedPut());
            CompactedException erased = isErased
                    ? new CompactedException(
                            asked.namespace(),
                            past.floor(
                                    new JournalQuery.Scope.OfAgent(first.key().agent())))
                    : null;
            Done done = new Done(committed.commitTs(), committed.wallMillis(), committed.versions(), value, erased);
            return new Found.Known<>(decision.repeated().apply(done, past.present()));
        }
        return new Found.Conflicted<>(requireConflict(state.told(asked.caller(), id, Refusals.of(id, fate))));
    }

    /** What a commit wrote first in the namespace, if this very call made it; another caller may use the same id. */
    private static KeyEvent firstOwn(PastViews past, Asked asked, Reply.Committed committed) {
        // The whole journal has no floor, below which a repetition would not be known.
        CommittedTransaction whole =
                past.machine().journal().record(committed.commitTs()).commit();
        // An erasure removes the hash of the parameters.
        List<CommitOrigin.Label> afterErasure = asked.labels().stream()
                .filter(label -> !label.name().equals(PARAMS_LABEL))
                .toList();
        if (!whole.origin().labels().equals(asked.labels())
                && !whole.origin().labels().equals(afterErasure)) {
            throw TransactionRefusals.reused(asked.txnId());
        }
        return whole.events().stream()
                .filter(event -> event.key().agent().namespace().equals(asked.namespace()))
                .findFirst()
                .orElseThrow(() -> TransactionRefusals.reused(asked.txnId()));
    }

    /**
     * Commits without a look at the state: for what depends on conditions alone. A repetition is known by its id and its
     * contents, so these must be the same again.
     */
    public CompletableFuture<Done> beginBlind(
            Asked asked, List<KeyOperation> operations, List<CommitCondition> conditions) {
        return begin(asked, asked.txnId(), new Step.Proposed<Void>(operations, conditions));
    }

    private <T> CompletableFuture<Done> begin(Asked asked, TxnId id, Step.Proposed<T> proposed) {
        CommitOrigin origin = new CommitOrigin(asked.caller().authority().name(), "", asked.labels());
        CommitTransaction transaction =
                new CommitTransaction(id, proposed.operations(), proposed.conditions(), proposed.readSet(), origin);
        KeyOperation first = proposed.operations().get(0);
        JsonBytes value = first instanceof KeyOperation.Put put ? put.value() : null;
        return state.commitInTime(asked.caller(), transaction, asked.source())
                .thenApply(committed ->
                        new Done(committed.commitTs(), committed.wallMillis(), committed.versions(), value, null));
    }

    /** Of all refusals these alone are a reason to look again. */
    private static ServiceException requireConflict(ServiceException refusal) {
        if (refusal.kind() != ErrorKind.CONFLICT && refusal.kind() != ErrorKind.TXN_ID_REUSED) {
            throw refusal;
        }
        return refusal;
    }

    /** Waits as long as the caller does; every other outcome is a {@link ServiceException}. */
    @SuppressWarnings("try") // only its end matters
    public static <T> T await(CallContext caller, CompletableFuture<T> future, boolean mayBeApplied) {
        try (var idle = WaiterThreads.idle()) {
            return future.get(caller.timeLeft().toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw Refusals.of(e.getCause() == null ? e : e.getCause());
        } catch (TimeoutException e) {
            throw mayBeApplied
                    ? Refusals.outcomeUnknown("timed out waiting for a response")
                    : Refusals.notReady("timed out waiting for a response");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw mayBeApplied
                    ? Refusals.outcomeUnknown("this node is stopping")
                    : Refusals.notReady("this node is stopping");
        }
    }
}
