package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Field;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.proto.agent.AgentMethod.None;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.proto.agent.SessionContract;
import io.statehouse.proto.agent.SessionContract.DeleteSession;
import io.statehouse.proto.agent.SessionContract.PruneSessions;
import io.statehouse.proto.agent.SessionContract.Purge;
import io.statehouse.proto.agent.SessionContract.SessionIdPage;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Deletes, purges and prunes event sessions.
 *
 * <p>A delete removes only the session's document. A purge also deletes all its other keys, so that retention can free them. It takes
 * one commit per page of keys; the session is gone with the first, and repeating the purge finishes one that was interrupted.
 * Both withdraw the unused approvals of the session's pauses. A prune spares a session that has one, or a live or held run.
 */
public final class SessionRemoval {
    /** Leaves room for the index entries within one transaction. */
    private static final int PAGE_KEYS = 900;

    /** The most approvals that one commit withdraws. */
    private static final int WITHDRAWALS_MAX = 200;

    /** One call of a prune examines this many sessions, for about this long, and then returns a cursor. */
    private static final int PRUNE_SESSIONS_MAX = 1_000;

    private static final Duration PRUNE_TIME = Duration.ofSeconds(1);

    /** A purge uses all the time that its caller allows, up to this. */
    private static final Duration PURGE_TIME = Duration.ofMinutes(10);

    private SessionRemoval() {}

    public static Map<String, Method> all() {
        return Map.ofEntries(
                Method.of(SessionContract.DELETE, SessionRemoval::delete),
                Method.of(SessionContract.PRUNE, SessionRemoval::prune));
    }

    /** Returns whether no key of a session holds a value. */
    static boolean isEmpty(StateView view, EventKeys keys) {
        return liveKeys(view, keys, 1).isEmpty();
    }

    private static RawJson delete(MethodCall call, DeleteSession request) {
        String id = request.id();
        boolean isPurge = Defaults.isTrue(request.purge());
        EventKeys keys = EventKeys.of(call, id);
        boolean isMain = call.timeline().equals(TimelineId.MAIN);
        if (isMain) {
            markLabels(call, keys);
        }
        boolean isMissing = false;
        try {
            call.commitBlind(
                    deletes(isMain ? List.of(keys.session(), LabelMarks.kept(keys)) : List.of(keys.session())),
                    List.of(new CommitCondition.Exists(keys.session())));
        } catch (ServiceException e) {
            if (e.kind() != ErrorKind.CONFLICT) {
                throw e;
            }
            isMissing = !isPurge || call.query(ReadPoint.NOW, view -> Keys.version(view, keys.session())) == 0;
        }
        // Also for a session that is gone, because an earlier delete may have been interrupted here.
        withdrawApprovals(call, id);
        if (isMissing) {
            throw SessionDocuments.notFound(id);
        }
        if (!isPurge) {
            return ContractCodec.raw(DocumentBuilder.NULL);
        }
        // A session that exists again has started after this purge was complete.
        Outcome outcome =
                purge(call, id, 0, view -> !Keys.hasValue(view, keys.session()), call.endOfWait(PURGE_TIME.toMillis()));
        return ContractCodec.raw(ContractCodec.encode(new Purge(outcome != Outcome.UNFINISHED)));
    }

    /** Takes a commit of its own, because a retry of the delete must send the same operations. */
    private static void markLabels(MethodCall call, EventKeys keys) {
        call.withNewId().commit(view -> {
            List<Key> marks = new LabelMarks(view, keys).add(keys.session());
            return marks.isEmpty() ? MethodCall.answer(None.NULL) : MethodCall.propose(deletes(marks), List.of());
        });
    }

    private static List<KeyOperation> deletes(List<Key> keys) {
        return keys.stream().<KeyOperation>map(KeyOperation.Delete::new).toList();
    }

    /** Deletes the remaining keys of an expired session, for as long as the caller allows. */
    static void finishExpiry(MethodCall call, String id) {
        EventKeys keys = EventKeys.of(call, id);
        Predicate<StateView> isExpired = view -> ExpiredSessions.isExpired(view, keys);
        if (purge(call, id, 0, isExpired, call.endOfWait(PURGE_TIME.toMillis())) == Outcome.UNFINISHED) {
            throw Refusals.notReady("event session " + id + " has expired and is still being deleted");
        }
    }

    /** Withdraws the unused approvals of a deleted session, one bounded commit at a time. */
    private static void withdrawApprovals(MethodCall call, String id) {
        Withdrawals withdrawals = new Withdrawals(call);
        Function<StateView, Decisions.Step<Boolean>> page = view -> {
            SessionChange change = new SessionChange(call, view, id);
            if (Keys.document(change.watch(change.keys().session())) == null) {
                unusedApprovals(call, view, id)
                        .filter(withdrawals::canWithdraw)
                        .limit(WITHDRAWALS_MAX)
                        .forEach(approval -> withdrawals.withdraw(change, approval, "its session was deleted"));
            }
            return change.operations().isEmpty()
                    ? MethodCall.answer(false)
                    : MethodCall.propose(change.operations(), change.conditions());
        };
        boolean hasMore = true;
        while (hasMore) {
            hasMore = Withdrawals.retryingLostGrants(() -> call.withNewId().commit(page, done -> true));
        }
    }

    private static Stream<StoredApproval> unusedApprovals(MethodCall call, StateView view, String id) {
        return Pauses.of(call, view, id).stream()
                .map(Pauses.Open::approval)
                .filter(Objects::nonNull)
                .map(approval -> StoredApproval.find(view, call.namespace(), approval))
                .filter(Objects::nonNull)
                .filter(StoredApproval::isUnused);
    }

    /** Returns whether a session waits for an approval or for its use, or has a live or held run. */
    private static boolean isInUse(MethodCall call, StateView view, String id) {
        return unusedApprovals(call, view, id).findAny().isPresent()
                || UnfinishedRuns.of(call, view, id).stream()
                        .anyMatch(run -> (run.status() == RunStatus.RUNNING && !run.isAbandoned(call, view))
                                || run.hold(call, view) != null);
    }

    /** Purges the sessions without activity for some time, oldest first; {@code next} is null after the last. */
    private static SessionIdPage prune(MethodCall call, PruneSessions request) {
        long age = request.olderThanMs();
        if (age == 0) {
            throw Refusals.invalid("older_than_ms", "must be 1 or more");
        }
        long from = Math.max(1, Defaults.or(request.from(), 1));
        boolean isDryRun = Defaults.isTrue(request.dryRun());
        long end = call.endOfWait(PRUNE_TIME.toMillis());
        long cutoff = call.query(ReadPoint.NOW, call::nowMillis) - age;
        List<SessionIndex.Listed> page = call.query(
                ReadPoint.HERE,
                view -> new SessionIndex(view, EventKeys.catalogue(call))
                        .from(from)
                        .limit(PRUNE_SESSIONS_MAX)
                        .toList());
        List<String> pruned = new ArrayList<>();
        long next = page.size() < PRUNE_SESSIONS_MAX ? 0 : page.getLast().number() + 1;
        for (SessionIndex.Listed listed : page) {
            EventKeys keys = EventKeys.of(call, listed.id());
            Predicate<StateView> isOld =
                    view -> lastActiveMillis(view, keys) < cutoff && !isInUse(call, view, listed.id());
            if (!call.query(ReadPoint.HERE, isOld::test)) {
                continue;
            }
            boolean wasEmpty = call.query(ReadPoint.HERE, view -> isEmpty(view, keys));
            Outcome outcome = isDryRun ? Outcome.PURGED : purge(call, listed.id(), listed.number(), isOld, end);
            if (outcome == Outcome.PURGED && !wasEmpty) {
                pruned.add(listed.id());
            }
            if (outcome == Outcome.UNFINISHED || System.nanoTime() - end > 0) {
                next = listed.number() + (outcome == Outcome.UNFINISHED ? 0 : 1);
                break;
            }
        }
        return new SessionIdPage(pruned, next == 0 ? null : Long.valueOf(next));
    }

    /** Returns the time of a session's newest event, or of its creation; the earliest time once a purge has begun. */
    private static long lastActiveMillis(StateView view, EventKeys keys) {
        DocumentBuilder session = Keys.document(view, keys.session());
        StoredEntry newest = view.find(keys.events());
        if (newest == null || newest.isTombstone()) {
            return session == null ? Long.MIN_VALUE : SessionIndex.createdMillis(session);
        }
        return session == null
                ? newest.wallMillis()
                : Field.millis("updated_at", EventImports.newestTime(view, keys, session, newest));
    }

    private enum Outcome {
        PURGED,
        /** Time ran out with keys left. */
        UNFINISHED,
        /** The session became active again before the first commit. */
        SPARED
    }

    /**
     * Deletes a session's keys page by page: at least one page, and no new one after {@code endNanos}.
     *
     * @param number of the session in the catalogue; 0 = unknown, in which case the index finds it
     * @param isWanted checked against the state that the first commit depends on
     */
    private static Outcome purge(
            MethodCall call, String id, long number, Predicate<StateView> isWanted, long endNanos) {
        EventKeys keys = EventKeys.of(call, id);
        while (true) {
            call.withNewId()
                    .commit(view ->
                            isWanted.test(view) ? deletePage(call, view, id, number) : MethodCall.answer(None.NULL));
            Outcome outcome = call.query(ReadPoint.NOW, view -> {
                if (Keys.hasValue(view, keys.session())) {
                    return Outcome.SPARED;
                }
                return isEmpty(view, keys) ? Outcome.PURGED : Outcome.UNFINISHED;
            });
            if (outcome != Outcome.UNFINISHED || System.nanoTime() - endNanos > 0) {
                return outcome;
            }
        }
    }

    /** Returns the commit that deletes the next page of a session's keys, with their index entries. */
    static Decisions.Step<None> deletePage(Keyspace call, StateView view, String id, long number) {
        EventKeys keys = EventKeys.of(call, id);
        // One more than a page tells whether this is the last.
        List<Key> page = liveKeys(view, keys, PAGE_KEYS + 1);
        Set<KeyOperation> deletes = new LinkedHashSet<>();
        for (Key first : List.of(keys.session(), keys.events())) {
            if (Keys.hasValue(view, first)) {
                deletes.add(new KeyOperation.Delete(first));
            }
        }
        // Retention leaves the history of other timelines whole, so they need no marks.
        boolean isMain = call.timeline().equals(TimelineId.MAIN);
        LabelMarks marks = new LabelMarks(view, keys);
        if (isMain && Keys.hasValue(view, keys.session())) {
            deletes.addAll(deletes(marks.add(keys.session())));
            deletes.add(new KeyOperation.Delete(LabelMarks.kept(keys)));
        }
        // A pause, a run or a call takes several deletes, so a page with them ends early.
        int taken = 0;
        ReviewEntries review = new ReviewEntries(call, view, id);
        while (taken < page.size() && deletes.size() < PAGE_KEYS && !review.isReadLimitReached()) {
            Key key = page.get(taken);
            List<Key> entries = new ArrayList<>(review.of(key));
            if (isMain) {
                entries.addAll(marks.add(key));
            }
            if (deletes.size() + entries.size() >= PAGE_KEYS) {
                break;
            }
            taken++;
            entries.forEach(entry -> deletes.add(new KeyOperation.Delete(entry)));
            deletes.add(new KeyOperation.Delete(key));
            if (key.name().startsWith(LayerKeys.PAUSE)) {
                deletes.add(new KeyOperation.Delete(Pauses.indexKey(call, id, key)));
            } else if (key.name().startsWith(EventKeys.RUN_RECORD)) {
                Key indexed = UnfinishedRuns.indexKey(call, id, key.name().substring(EventKeys.RUN_RECORD.length()));
                if (Keys.hasValue(view, indexed)) {
                    deletes.add(new KeyOperation.Delete(indexed));
                }
            }
        }
        if (taken == page.size() && isMain) {
            SessionIndex index = new SessionIndex(view, EventKeys.catalogue(call));
            deletes.addAll(index.remove(id));
            if (number > 0 && Keys.hasValue(view, index.item(number))) {
                deletes.add(new KeyOperation.Delete(index.item(number)));
            }
        }
        // A run that starts or is acquired without an event changes only the table of runs.
        List<CommitCondition> unchanged = Stream.of(keys.events(), keys.session(), keys.runTable())
                .map(key -> Keys.unchanged(key, view.find(key)))
                .toList();
        return deletes.isEmpty() ? MethodCall.answer(None.NULL) : MethodCall.propose(List.copyOf(deletes), unchanged);
    }

    /** Returns the first keys that hold a value; fewer than {@code max} only if there are no more. */
    private static List<Key> liveKeys(StateView view, EventKeys keys, int max) {
        List<Key> found = new ArrayList<>();
        String after = null;
        do {
            ListPage<String> page =
                    view.keys(keys.agent(), new PageRequest("", after, max - found.size(), Long.MAX_VALUE));
            page.items().forEach(name -> found.add(keys.agent().key(name)));
            after = page.next();
        } while (after != null && found.size() < max);
        return found;
    }
}
