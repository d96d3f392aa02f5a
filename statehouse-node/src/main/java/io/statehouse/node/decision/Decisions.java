package io.statehouse.node.decision;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.CommitSource;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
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
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.journal.JournalPage;
import io.statehouse.statemachine.journal.JournalQuery;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The reads and conditional commits through which the layers above the core use the state.
 *
 * <p>These calls block and run on virtual threads.
 */
public final class Decisions {
    static final String PARAMS_LABEL = "statehouse.params";

    private static final int CHANGES_COMMITS_MAX = 2_000;
    private static final long CHANGES_BYTES_MAX = 16L << 20;

    private final StateService state;
    private final CommitLoop loop;
    private final KeyRemovals removals;
    private final ValueStarts starts;
    private final BooleanSupplier isStopping;

    public Decisions(StateService state, KeyRemovals removals, ValueStarts starts, BooleanSupplier isStopping) {
        this.state = state;
        this.loop = new CommitLoop(state);
        this.removals = removals;
        this.starts = starts;
        this.isStopping = isStopping;
    }

    /**
     * The request that a decision serves.
     *
     * @param timeline the timeline of all reads and writes, except those of {@link SharedAgents}
     * @param namespace the namespace of the timeline
     * @param txnId the transaction id, which a retry reuses
     * @param contents distinguishes a retry from a different request with the same id
     * @param source who chooses the keys that are written
     */
    public record Request(
            CallContext caller,
            TimelineId timeline,
            String namespace,
            TxnId txnId,
            Contents contents,
            CommitSource source) {
        /** Creates the call of a method that chooses its own keys. */
        public Request(CallContext caller, TimelineId timeline, String namespace, TxnId txnId, Contents contents) {
            this(caller, timeline, namespace, txnId, contents, CommitSource.METHOD);
        }

        public Request under(TxnId id) {
            return new Request(caller, timeline, namespace, id, contents, source);
        }

        /** Returns this call with its commits authorized like a client's own. */
        public Request asClient() {
            return new Request(caller, timeline, namespace, txnId, contents, CommitSource.CLIENT);
        }

        /** Returns this call with commits that are labeled with a session. */
        public Request inSession(String sessionId) {
            var labeled = new Contents(contents.method(), contents.params(), sessionId);
            return new Request(caller, timeline, namespace, txnId, labeled, source);
        }

        /** Returns the labels of the call's commits, by which a retry is recognized. */
        List<CommitOrigin.Label> labels() {
            List<CommitOrigin.Label> labels = new ArrayList<>(List.of(
                    new CommitOrigin.Label(CommitSource.METHOD_LABEL, contents.method()),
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

    /** The result of deciding on the current state. */
    public sealed interface Step<T> {
        /** A response that needs no commit. */
        record Answered<T>(T answer) implements Step<T> {}

        /**
         * A conditional commit. The response is derived from its first operation.
         *
         * @param readSet the reads that the decision was based on, recorded for provenance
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
     * The result of a commit.
     *
     * @param versions the versions that the operations created
     * @param value the value that the first operation put, or null if it put none
     * @param erased the reason why the value is no longer available, or null if it is available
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

        /** Returns the value that the first operation put, or null. Fails as compacted if it is no longer retained. */
        @Override
        public @Nullable JsonBytes value() {
            if (erased != null) {
                throw Refusals.of(erased);
            }
            return value;
        }
    }

    /**
     * The functions that decide on a commit and build its response.
     *
     * @param repeated builds the response to a retry from the original commit and the current state
     */
    public record Decision<T>(
            Function<StateView, Step<T>> decide, Function<Done, T> answer, BiFunction<Done, StateView, T> repeated) {}

    /** Returns whether this node has begun to stop, and waits for its calls to end. */
    public boolean isStopping() {
        return isStopping.getAsBoolean();
    }

    public AccessPolicy policy() {
        return state.policy();
    }

    /** Returns the feature level that all members support. */
    public int featureLevel() {
        return state.featureLevel();
    }

    /** Returns whether a transaction would be within this node's limits. */
    public boolean fits(List<KeyOperation> operations, int conditions) {
        return state.fits(operations, conditions);
    }

    /** Looks up a timeline other than main by id. Fails if the namespace does not have it. */
    public CompletableFuture<LiveTimeline> timeline(CallContext caller, String namespace, TimelineId timeline) {
        return state.queryHistory(
                caller, namespace, ReadPoint.ANY, past -> past.machine().timeline(timeline, namespace));
    }

    /** Looks up a timeline other than main by name. */
    public TimelineId timeline(CallContext caller, String namespace, String name) {
        LiveTimeline found = await(
                caller,
                state.queryHistory(caller, namespace, ReadPoint.NOW, past -> past.requireTimeline(namespace, name)),
                false);
        return found.timeline();
    }

    /** Runs a query at the read point and waits for the result. */
    public <T> T read(Request request, ReadPoint point, Function<StateView, T> question) {
        return await(request.caller(), begin(request, point, question), false);
    }

    /** Starts a query at the read point without blocking. */
    public <T> CompletableFuture<T> begin(Request request, ReadPoint point, Function<StateView, T> question) {
        return state.readAtOnce(request.caller(), request.namespace(), point, question);
    }

    /**
     * The result of a conditional read.
     *
     * @param answer the new result, or null if the known one is still current
     * @param at the commit at which the result is valid
     */
    public record ConditionalRead<T>(@Nullable T answer, CommitTs at) {}

    /**
     * Queries an agent's current state, unless the agent is unchanged since the known result.
     *
     * @param since the commit of the known result, or null if there is none
     */
    public <T> CompletableFuture<ConditionalRead<T>> readIfChanged(
            Request request, Agent agent, @Nullable CommitTs since, Function<StateView, T> question) {
        return state.queryNow(request.caller(), request.namespace(), ReadPoint.NOW, past -> {
            StateView present = past.present();
            boolean isKnown = since != null && past.isUnchanged(agent, since);
            return new ConditionalRead<>(isKnown ? null : question.apply(present), present.at());
        });
    }

    /** Returns the agent's keys that this node has written, deleted or expired after a commit; empty if it cannot list them all. */
    public Optional<List<Key>> changedKeys(Request request, Agent agent, CommitTs since) {
        return await(
                request.caller(),
                state.queryHistory(
                        request.caller(), request.namespace(), ReadPoint.HERE, past -> changedKeys(past, agent, since)),
                false);
    }

    private static Optional<List<Key>> changedKeys(PastViews past, Agent agent, CommitTs since) {
        if (past.present().lastErasure().isAfter(since)) {
            return Optional.empty();
        }
        var later = new JournalQuery(
                new JournalQuery.Scope.OfAgent(agent),
                since.next(),
                past.present().at(),
                false);
        try {
            JournalPage page = past.read(later, CHANGES_COMMITS_MAX, CHANGES_BYTES_MAX);
            return page.next() != null
                    ? Optional.empty()
                    : Optional.of(page.events().stream()
                            .flatMap(commit -> commit.events().stream())
                            .map(KeyEvent::key)
                            .filter(key -> key.agent().equals(agent))
                            .toList());
        } catch (CompactedException e) {
            return Optional.empty();
        }
    }

    /** Returns the first bytes of a value's JSON text. */
    public byte[] start(Key key, JsonBytes value, int bytesMax) {
        return starts.of(key.agent().namespace(), value, bytesMax);
    }

    /** Waits until the key has no value on this node, or until the timeout. The caller must then read again. */
    public void awaitRemoval(Request request, Key key, Duration most) {
        removals.await(request.caller(), key, most);
    }

    /** Decides and commits, retrying on conflict. All failures are thrown as {@link ServiceException}. */
    public <T> T commit(Request request, Decision<T> decision) {
        return loop.commit(request, decision);
    }

    /**
     * Commits without reading first, for changes that depend only on their conditions. A retry is recognized by its id
     * and contents, so both must be identical.
     */
    public CompletableFuture<Done> beginBlind(
            Request request, List<KeyOperation> operations, List<CommitCondition> conditions) {
        return loop.begin(request, request.txnId(), new Step.Proposed<Void>(operations, conditions));
    }

    /** Waits for the future until the caller's deadline. All failures are thrown as {@link ServiceException}. */
    @SuppressWarnings("try") // the resource is only closed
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
