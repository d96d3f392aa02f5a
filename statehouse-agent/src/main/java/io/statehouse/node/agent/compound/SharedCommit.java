package io.statehouse.node.agent.compound;

import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.RunContract;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.view.DraftException;
import io.statehouse.statemachine.view.DraftView;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides the parts of a compound request in order, each on a draft of those before it, and joins them into one transaction. */
final class SharedCommit {
    private final Decisions decisions;
    private final List<KeyOperation> operations = new ArrayList<>();
    private final Set<CommitCondition> conditions = new LinkedHashSet<>();
    private final Set<RecordedRead> reads = new LinkedHashSet<>();

    /** The operations of each part that has joined. */
    private final List<List<KeyOperation>> joined = new ArrayList<>();

    /** The event lists to which the joined parts append. */
    private final Set<Key> eventLists = new LinkedHashSet<>();

    /** The sessions to which the joined parts write. */
    private final Set<Agent> sessions = new HashSet<>();

    private StateView view;
    private String actor = "";
    private @Nullable String session;

    /** Joins the longest possible prefix of the parts, or throws if that is empty. */
    SharedCommit(Decisions decisions, StateView committed, List<Part<?>> parts) {
        this.decisions = decisions;
        this.view = committed;
        for (Part<?> part : parts) {
            String obstacle = tryJoin(part);
            if (obstacle != null && joined.isEmpty()) {
                throw CompoundCall.notShared(obstacle);
            }
            if (obstacle != null) {
                return;
            }
        }
    }

    List<List<KeyOperation>> joined() {
        return joined;
    }

    <T> Decisions.Step.Proposed<T> proposal() {
        List<CommitOrigin.Label> labels = new ArrayList<>(List.of(SharedResults.label(joined)));
        if (session != null) {
            labels.add(new CommitOrigin.Label(RunContract.SESSION_LABEL, session));
        }
        return new Decisions.Step.Proposed<>(
                operations, List.copyOf(conditions), List.copyOf(reads), new CommitOrigin(actor, "", labels));
    }

    /** Returns why the part cannot join, or null if it has. */
    private @Nullable String tryJoin(Part<?> part) {
        try {
            if (!joined.isEmpty()) {
                view = new DraftView(view, joined.getLast());
            }
            return part.decide(view) instanceof Decisions.Step.Proposed<?> proposed
                    ? tryJoin(part, proposed)
                    : "it writes nothing";
        } catch (ServiceException | DraftException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private @Nullable String tryJoin(Part<?> part, Decisions.Step.Proposed<?> proposed) {
        List<KeyOperation> own = proposed.operations();
        if (own.stream().anyMatch(operation -> operation.largeValue() != null)) {
            return "it has a value in parts";
        }
        // Purges, exports and the check for truncated plans find a call by its commit.
        if (countsCalls(own) && countsCalls(operations)) {
            return "a commit has only one item of the call log";
        }
        // Erasure attributes the other keys of a commit to its one session. A reservation names one without recording
        // in it.
        List<Agent> ownSessions = own.stream()
                .map(operation -> operation.key().agent())
                .filter(LayerKeys::isOfSession)
                .toList();
        if (!sessions.isEmpty() && !sessions.containsAll(ownSessions)) {
            return "it belongs to another session";
        }
        String ownActor = proposed.origin().actor();
        if (!(actor.isEmpty() || ownActor.isEmpty() || actor.equals(ownActor))) {
            return "a commit has only one actor";
        }
        boolean isMethod = part.method() != null;
        // A method has derived most of its conditions from this view, and the commit checks the others.
        List<CommitCondition> checked = proposed.conditions().stream()
                .filter(condition -> !isMethod || (view instanceof DraftView draft && draft.writes(condition.key())))
                .toList();
        if (!DraftView.holds(view, checked)) {
            return "a condition is false";
        }
        List<CommitCondition> rebased = Stream.concat(
                        proposed.conditions().stream(), isMethod ? sameEventNumbers() : Stream.empty())
                .flatMap(condition ->
                        view instanceof DraftView draft ? draft.rebase(condition).stream() : Stream.of(condition))
                .toList();
        List<RecordedRead> stored =
                proposed.readSet().stream().filter(read -> !isDrafted(read)).toList();
        if (!decisions.fits(
                        Stream.concat(operations.stream(), own.stream()).toList(), conditions.size() + rebased.size())
                || reads.size() + stored.size() > Limits.DEFAULT.readSetMax()) {
            return "it exceeds the limits of a transaction";
        }
        if (!isMethod) {
            requireApplicable(own);
        }
        joined.add(own);
        sessions.addAll(ownSessions);
        operations.addAll(own);
        conditions.addAll(rebased);
        reads.addAll(stored);
        actor = actor.isEmpty() ? ownActor : actor;
        session = session == null ? part.session() : session;
        own.stream()
                .filter(operation -> operation instanceof KeyOperation.Append
                        && LayerKeys.isOfSession(operation.key().agent()))
                .forEach(append -> eventLists.add(append.key()));
        return null;
    }

    /** Throws for an edit that the commit would refuse, together with the items before it. */
    private void requireApplicable(List<KeyOperation> own) {
        List<KeyOperation> edits =
                own.stream().filter(KeyOperation.Edit.class::isInstance).toList();
        if (!edits.isEmpty()) {
            DraftView after = new DraftView(view, own);
            edits.forEach(edit -> after.find(edit.key()));
        }
    }

    /** A method stores the numbers of the events that it has read, so no other commit may shift those of the draft. */
    private Stream<CommitCondition> sameEventNumbers() {
        return eventLists.stream().map(list -> Keys.unchanged(list, view.find(list)));
    }

    /** A commit cannot have read what it writes. */
    private boolean isDrafted(RecordedRead read) {
        if (!(view instanceof DraftView draft && draft.writes(read.key()))) {
            return false;
        }
        var entry = draft.findVersion(read.key(), read.version());
        return entry != null && entry.commitTs().isAfter(draft.at());
    }

    private static boolean countsCalls(List<KeyOperation> operations) {
        return operations.stream()
                .anyMatch(operation -> operation instanceof KeyOperation.Append
                        && operation.key().agent().id().equals(ReservedKeys.RUN_REVIEW));
    }
}
