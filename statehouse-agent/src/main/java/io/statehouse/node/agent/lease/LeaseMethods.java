package io.statehouse.node.agent.lease;

import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.AgentMethod.None;
import io.statehouse.proto.agent.LeaseContract;
import io.statehouse.proto.agent.LeaseContract.AcquireLease;
import io.statehouse.proto.agent.LeaseContract.Fence;
import io.statehouse.proto.agent.LeaseContract.GetLease;
import io.statehouse.proto.agent.LeaseContract.HeldLease;
import io.statehouse.proto.agent.LeaseContract.LeaseGrant;
import io.statehouse.proto.agent.LeaseContract.LeaseInfo;
import io.statehouse.proto.agent.LeaseContract.ReleaseLease;
import io.statehouse.proto.agent.LeaseContract.RenewLease;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Leases on several resources at once, granted atomically and in order of arrival.
 *
 * <p>A waiter joins the queues of all its resources in one commit, so every queue has the same order. It acquires them
 * when it is first in each. A place in a queue expires unless it is renewed, so a dead waiter cannot block the others.
 */
public final class LeaseMethods {
    /** Maximum resources per lease. */
    static final int RESOURCES_MAX = 64;

    /** How long a place in a queue lasts without a heartbeat. */
    static final Duration PLACE_TTL = Duration.ofSeconds(10);

    private static final Duration TTL_DEFAULT = Duration.ofSeconds(30);

    /** Short enough that a few late or lost heartbeats do not cost a waiter its place. */
    private static final Duration HEARTBEAT_INTERVAL = PLACE_TTL.dividedBy(5);

    /** Errors that guarantee that nothing was applied. */
    private static final Set<ErrorKind> NOT_APPLIED =
            EnumSet.of(ErrorKind.NOT_LEADER, ErrorKind.NOT_READY, ErrorKind.OVERLOADED);

    private static final LeaseGrant NOT_GRANTED = new LeaseGrant(false, List.of());

    private LeaseMethods() {}

    public static Map<String, Method> all() {
        return Map.ofEntries(
                Method.of(LeaseContract.ACQUIRE, LeaseMethods::acquire),
                        Method.of(LeaseContract.RENEW, LeaseMethods::renew),
                Method.of(LeaseContract.RELEASE, LeaseMethods::release),
                        Method.of(LeaseContract.GET, LeaseMethods::get));
    }

    /**
     * A validated lease request.
     *
     * @param isTakeOver whether to fence the current holders instead of waiting for them
     */
    private record ValidatedRequest(List<String> resources, String holder, long ttlMillis, boolean isTakeOver) {
        DocumentBuilder holding() {
            return DocumentBuilder.empty().with("holder", holder);
        }

        List<HeldLease> leases(List<Long> tokens, long wallMillis) {
            String expiresAt = DocumentBuilder.time(wallMillis + ttlMillis);
            return IntStream.range(0, resources.size())
                    .mapToObj(index -> new HeldLease(resources.get(index), tokens.get(index), holder, expiresAt))
                    .toList();
        }
    }

    public static LeaseGrant acquire(MethodCall call, AcquireLease request) {
        List<String> resources = List.copyOf(new LinkedHashSet<>(request.resources()));
        if (resources.isEmpty() || resources.contains("")) {
            throw Refusals.invalid("resources", "empty, or contains an empty name");
        }
        if (resources.size() > RESOURCES_MAX) {
            throw Refusals.limitExceeded("leaseResourcesMax", RESOURCES_MAX, resources.size());
        }
        ValidatedRequest wanted = new ValidatedRequest(
                resources,
                request.holder(),
                Defaults.ttl(request.ttlMs(), TTL_DEFAULT),
                Defaults.isTrue(request.takeOver()));
        long waitMillis = Defaults.or(request.waitMs(), 0);
        LeaseGrant grant = take(call, wanted, List.of());
        return grant.granted() || waitMillis == 0 ? grant : queue(call, wanted, waitMillis);
    }

    /**
     * Acquires all resources or none.
     *
     * @param places the caller's places in their queues; empty if it is not queued
     */
    private static LeaseGrant take(MethodCall call, ValidatedRequest wanted, List<Key> places) {
        return taken(call, wanted, view -> decide(call, wanted, places, view));
    }

    /** Returns the grant that was committed under the call's id, or else runs the decision. */
    private static LeaseGrant taken(
            MethodCall call, ValidatedRequest wanted, Function<StateView, Decisions.Step<LeaseGrant>> decide) {
        return call.commit(decide, done -> new LeaseGrant(true, wanted.leases(done.versions(), done.wallMillis())));
    }

    private static Decisions.Step<LeaseGrant> decide(
            MethodCall call, ValidatedRequest wanted, List<Key> places, StateView view) {
        List<KeyOperation> tokens = new ArrayList<>();
        List<KeyOperation> others = new ArrayList<>();
        List<CommitCondition> conditions = new ArrayList<>();
        for (int index = 0; index < wanted.resources.size(); index++) {
            String resource = wanted.resources.get(index);
            Key place = places.isEmpty() ? null : places.get(index);
            if (!wanted.isTakeOver && !isOurTurn(call, view, resource, place)) {
                return MethodCall.answer(NOT_GRANTED);
            }
            Key held = LeaseConditions.held(call, resource);
            Key token = LeaseConditions.token(call, resource);
            Key queue = LeaseConditions.queue(call, resource);
            // No waiter precedes a place that is being served, and an empty queue has none, so readers can skip up to
            // this number.
            long served = wanted.isTakeOver
                    ? served(view, token)
                    : place == null ? Keys.version(view, queue) : numberOf(place);
            tokens.add(new KeyOperation.Put(
                    token, wanted.holding().with("served", served).toJson()));
            others.add(new KeyOperation.Put(held, wanted.holding().toJson(), wanted.ttlMillis));
            conditions.add(Keys.unchanged(token, view.find(token)));
            if (!wanted.isTakeOver) {
                conditions.add(new CommitCondition.Absent(held));
            }
            if (place != null) {
                others.add(new KeyOperation.Delete(place));
                conditions.add(new CommitCondition.Exists(place));
            } else if (!wanted.isTakeOver) {
                // Require an unchanged queue; its version is the number that was recorded as served.
                conditions.add(new CommitCondition.VersionEquals(queue, served));
            }
        }
        tokens.addAll(others);
        return MethodCall.propose(tokens, conditions);
    }

    /** Returns the last place in a resource's queue that is known to be served. */
    private static long served(StateView view, Key token) {
        DocumentBuilder last = Keys.document(view, token);
        return last == null ? 0 : last.number("served");
    }

    private static long numberOf(Key place) {
        return Long.parseLong(place.name().substring(place.name().lastIndexOf('/') + 1));
    }

    /** Whether a resource is free and no caller is ahead in its queue; without a place, whether the queue is empty. */
    private static boolean isOurTurn(MethodCall call, StateView view, String resource, @Nullable Key place) {
        if (Keys.hasValue(view, LeaseConditions.held(call, resource))) {
            return false;
        }
        Key first = Queues.first(
                view, LeaseConditions.queue(call, resource), served(view, LeaseConditions.token(call, resource)));
        return first == null ? place == null : first.equals(place);
    }

    /**
     * Waits in the queues of all resources until the caller is first in each.
     *
     * <p>Places expire when no node renews them, such as during a failover. The caller then joins the queues again.
     */
    private static LeaseGrant queue(MethodCall call, ValidatedRequest wanted, long waitMillis) {
        long end = call.endOfWait(waitMillis);
        List<Key> places = join(call.step("queue"), wanted);
        try {
            for (int lost = 0; ; lost++) {
                // A retry uses the same ids, and so finds the same places.
                String round = lost == 0 ? "" : "." + lost;
                // Before this call was queued, a concurrent retry could have found the queues empty.
                LeaseGrant taken = takenWithoutPlace(call, wanted);
                if (taken.granted()) {
                    boolean unusedLeft = hasLeft(call.step("leave" + round), places);
                    return taken;
                }
                taken = serve(call, wanted, places, end);
                if (taken.granted() || hasLeft(call.step("leave" + round), places)) {
                    return taken;
                }
                // The places are gone: a retry of this call may have been served, or have found the queues empty.
                taken = take(call.step("take"), wanted, places);
                taken = !taken.granted() ? takenWithoutPlace(call, wanted) : taken;
                if (taken.granted() || System.nanoTime() - end >= 0) {
                    return taken;
                }
                places = join(call.step("queue." + (lost + 1)), wanted);
            }
        } catch (ServiceException e) {
            // A step of this call has been applied: a retry under its id resumes from there.
            throw NOT_APPLIED.contains(e.kind())
                    ? Refusals.outcomeUnknown("the request is queued for the lease, and " + e.getMessage())
                    : e;
        }
    }

    /** Returns the grant of a concurrent retry of this call that found the queues empty. */
    private static LeaseGrant takenWithoutPlace(MethodCall call, ValidatedRequest wanted) {
        return taken(call, wanted, view -> MethodCall.answer(NOT_GRANTED));
    }

    /** Joins the queues of all resources and returns the places. */
    private static List<Key> join(MethodCall call, ValidatedRequest wanted) {
        List<KeyOperation> entering = wanted.resources.stream()
                .<KeyOperation>map(resource -> new KeyOperation.Append(
                        LeaseConditions.queue(call, resource),
                        wanted.holding().toJson(),
                        new Lifetime.Lasting(PLACE_TTL.toMillis())))
                .toList();
        List<Long> numbers = call.commitBlind(entering, List.of()).versions();
        List<Key> places = new ArrayList<>();
        for (int index = 0; index < numbers.size(); index++) {
            places.add(KeyOperation.Append.item(
                    LeaseConditions.queue(call, wanted.resources.get(index)), numbers.get(index)));
        }
        return places;
    }

    /** Leaves the queues; returns false if one of the caller's places no longer exists. */
    private static boolean hasLeft(MethodCall call, List<Key> places) {
        return isCommitted(
                call,
                places.stream().<KeyOperation>map(KeyOperation.Delete::new).toList(),
                places);
    }

    /** Acquires the resources on the caller's turn, unless the wait ends or a place expires first. */
    private static LeaseGrant serve(MethodCall call, ValidatedRequest wanted, List<Key> places, long end) {
        long lastHeartbeat = System.nanoTime();
        while (System.nanoTime() - end < 0) {
            // Every attempt uses the same id, so that a retry finds the grant.
            LeaseGrant taken = take(call.step("take"), wanted, places);
            if (taken.granted()) {
                return taken;
            }
            if (System.nanoTime() - lastHeartbeat > HEARTBEAT_INTERVAL.toNanos()) {
                lastHeartbeat = System.nanoTime();
                if (!renewPlaces(call.withNewId(), wanted, places)) {
                    return NOT_GRANTED;
                }
            }
            QueuePosition queuePosition = call.query(ReadPoint.HERE, view -> queuePosition(call, wanted, places, view));
            if (!queuePosition.hasPlaces) {
                return NOT_GRANTED;
            }
            if (queuePosition.before != null) {
                call.awaitRemoval(queuePosition.before, Math.min(end, lastHeartbeat + HEARTBEAT_INTERVAL.toNanos()));
            }
        }
        return NOT_GRANTED;
    }

    /**
     * The position of a caller in the queues.
     *
     * @param hasPlaces whether all its places still exist
     * @param before the key whose removal it waits for, or null
     */
    private record QueuePosition(
            boolean hasPlaces, @Nullable Key before) {}

    private static QueuePosition queuePosition(
            MethodCall call, ValidatedRequest wanted, List<Key> places, StateView view) {
        if (!places.stream().allMatch(place -> Keys.hasValue(view, place))) {
            return new QueuePosition(false, null);
        }
        for (int index = 0; index < places.size(); index++) {
            String resource = wanted.resources.get(index);
            Key held = LeaseConditions.held(call, resource);
            Key before = Queues.before(
                    view,
                    LeaseConditions.queue(call, resource),
                    served(view, LeaseConditions.token(call, resource)),
                    places.get(index));
            if (before != null || Keys.hasValue(view, held)) {
                return new QueuePosition(true, before == null ? held : before);
            }
        }
        return new QueuePosition(true, null);
    }

    /** Renews the places in the queues; returns false if one has expired. */
    private static boolean renewPlaces(MethodCall call, ValidatedRequest wanted, List<Key> places) {
        List<KeyOperation> renewals = places.stream()
                .<KeyOperation>map(
                        place -> new KeyOperation.Put(place, wanted.holding().toJson(), PLACE_TTL.toMillis()))
                .toList();
        return isCommitted(call, renewals, places);
    }

    /** Commits if all places are still there. */
    private static boolean isCommitted(MethodCall call, List<KeyOperation> operations, List<Key> places) {
        List<CommitCondition> conditions = places.stream()
                .<CommitCondition>map(CommitCondition.Exists::new)
                .toList();
        try {
            call.commitBlind(operations, conditions);
            return true;
        } catch (ServiceException e) {
            if (e.kind() == ErrorKind.FENCED) {
                return false;
            }
            throw e;
        }
    }

    private static List<Fence> requireAny(List<Fence> fences) {
        if (fences.isEmpty()) {
            throw Refusals.invalid("fences", "none");
        }
        return fences;
    }

    private static List<HeldLease> renew(MethodCall call, RenewLease request) {
        List<Fence> fences = requireAny(request.fences());
        ValidatedRequest wanted = new ValidatedRequest(
                fences.stream().map(Fence::resource).toList(),
                request.holder(),
                Defaults.ttl(request.ttlMs(), TTL_DEFAULT),
                false);
        List<KeyOperation> operations = fences.stream()
                .<KeyOperation>map(fence -> new KeyOperation.Put(
                        LeaseConditions.held(call, fence.resource()),
                        wanted.holding().toJson(),
                        wanted.ttlMillis))
                .toList();
        Decisions.Done done = call.commitBlind(operations, LeaseConditions.conditions(call, fences));
        return wanted.leases(fences.stream().map(Fence::token).toList(), done.wallMillis());
    }

    private static None release(MethodCall call, ReleaseLease request) {
        List<Fence> fences = requireAny(request.fences());
        List<KeyOperation> operations = fences.stream()
                .<KeyOperation>map(fence -> new KeyOperation.Delete(LeaseConditions.held(call, fence.resource())))
                .toList();
        call.commitBlind(operations, LeaseConditions.conditions(call, fences));
        return None.NULL;
    }

    private static LeaseInfo get(MethodCall call, GetLease request) {
        String resource = request.resource();
        return call.read(view -> {
            Key token = LeaseConditions.token(call, resource);
            Key queue = LeaseConditions.queue(call, resource);
            long served = served(view, token);
            StoredEntry held = view.find(LeaseConditions.held(call, resource));
            JsonBytes holder = held == null ? null : held.value();
            String expires = held == null || holder == null ? null : DocumentBuilder.time(held.expiresMillis());
            return new LeaseInfo(
                    resource,
                    holder != null,
                    holder == null ? null : DocumentBuilder.parse(holder).text("holder"),
                    Keys.version(view, token),
                    expires,
                    Queues.length(view, queue, served),
                    Queues.holders(view, queue, served));
        });
    }
}
