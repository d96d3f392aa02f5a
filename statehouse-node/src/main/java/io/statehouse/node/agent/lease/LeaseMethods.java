package io.statehouse.node.agent.lease;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.service.ReadPoint;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.json.JsonNode;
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
import org.jspecify.annotations.Nullable;

/**
 * Leases on any number of resources at once, all or none, first come first served.
 *
 * <p>A waiting caller joins the queues of all its resources in one commit, so in the same order everywhere, and takes
 * them when it is first in each. A place in a queue expires by log time unless it is renewed, so a dead caller blocks no other.
 */
public final class LeaseMethods {
    /** The most resources of one lease. */
    static final int RESOURCES_MAX = 64;

    /** The longest time until a lease must be renewed. */
    public static final Duration TTL_MAX = Duration.ofHours(24);

    /** How long a place in a queue is kept without a sign of life. */
    static final Duration PLACE_TTL = Duration.ofSeconds(10);

    private static final Duration TTL_USUAL = Duration.ofSeconds(30);

    /** How often who waits shows a sign of life: some may be late or get lost before the place does. */
    private static final Duration SIGN_INTERVAL = PLACE_TTL.dividedBy(5);

    /** Refusals that say so of the step that was refused. */
    private static final Set<ErrorKind> NOT_APPLIED =
            EnumSet.of(ErrorKind.NOT_LEADER, ErrorKind.NOT_READY, ErrorKind.OVERLOADED);

    private static final List<String> ACQUIRE = List.of("resources", "holder", "ttl_ms", "wait_ms", "take_over");

    private LeaseMethods() {}

    public static Map<String, Method> all() {
        return Map.of(
                "lease.acquire", new Method(true, ACQUIRE, LeaseMethods::acquire),
                "lease.renew", new Method(true, List.of("fences", "holder", "ttl_ms"), LeaseMethods::renew),
                "lease.release", new Method(true, List.of("fences"), LeaseMethods::release),
                "lease.get", new Method(false, List.of("resource"), LeaseMethods::get));
    }

    /** @param isTakeOver whether it is taken from its holder, which is fenced from then on */
    private record Wanted(List<String> resources, String holder, long ttlMillis, boolean isTakeOver) {
        DocumentBuilder holding() {
            return DocumentBuilder.empty().with("holder", holder);
        }

        List<JsonNode> answer(List<Long> tokens, long wallMillis) {
            List<JsonNode> leases = new ArrayList<>();
            for (int index = 0; index < resources.size(); index++) {
                leases.add(DocumentBuilder.empty()
                        .with("resource", resources.get(index))
                        .with("token", tokens.get(index))
                        .with("holder", holder)
                        .with("expires_at", DocumentBuilder.time(wallMillis + ttlMillis))
                        .toNode());
            }
            return leases;
        }
    }

    private static long ttl(Params params) {
        return params.ttl(TTL_USUAL, TTL_MAX, "a lease lasts");
    }

    public static JsonNode acquire(MethodCall ask, Params params) {
        List<String> resources = List.copyOf(new LinkedHashSet<>(params.texts("resources")));
        if (resources.isEmpty() || resources.contains("")) {
            throw Refusals.invalid("resources", "none, or one without a name");
        }
        if (resources.size() > RESOURCES_MAX) {
            throw Refusals.limitExceeded("leaseResourcesMax", RESOURCES_MAX, resources.size());
        }
        Wanted wanted = new Wanted(resources, params.name("holder"), ttl(params), params.flag("take_over"));
        long waitMillis = params.whole("wait_ms", 0, TTL_MAX.toMillis());
        JsonNode taken = take(ask, wanted, List.of());
        return taken != null || waitMillis == 0 ? granted(taken) : queue(ask, wanted, waitMillis);
    }

    private static JsonNode granted(@Nullable JsonNode taken) {
        return DocumentBuilder.empty()
                .with("granted", taken != null)
                .with("leases", taken == null ? DocumentBuilder.list(List.of()) : taken)
                .toNode();
    }

    /**
     * Takes all resources, or none and returns null.
     *
     * @param places where the caller stands in their queues; empty = nowhere
     */
    private static @Nullable JsonNode take(MethodCall ask, Wanted wanted, List<Key> places) {
        return taken(ask, wanted, view -> decide(ask, wanted, places, view));
    }

    /** What was taken under the id of the call, or else is by the decision; null = nothing. */
    private static @Nullable JsonNode taken(
            MethodCall ask, Wanted wanted, Function<StateView, Decisions.Step<JsonNode>> decide) {
        JsonNode answer =
                ask.commit(decide, done -> DocumentBuilder.list(wanted.answer(done.versions(), done.wallMillis())));
        return answer.equals(DocumentBuilder.NULL) ? null : answer;
    }

    private static Decisions.Step<JsonNode> decide(MethodCall ask, Wanted wanted, List<Key> places, StateView view) {
        List<KeyOperation> tokens = new ArrayList<>();
        List<KeyOperation> others = new ArrayList<>();
        List<CommitCondition> conditions = new ArrayList<>();
        for (int index = 0; index < wanted.resources.size(); index++) {
            String resource = wanted.resources.get(index);
            Key place = places.isEmpty() ? null : places.get(index);
            if (!wanted.isTakeOver && !isOurTurn(ask, view, resource, place)) {
                return MethodCall.answer(DocumentBuilder.NULL);
            }
            Key held = LeaseConditions.held(ask, resource);
            Key token = LeaseConditions.token(ask, resource);
            Key queue = LeaseConditions.queue(ask, resource);
            // No caller is ahead of a place that is served, nor in a queue that was found empty.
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
                // The queue must not have changed meanwhile; its version is what was served.
                conditions.add(new CommitCondition.VersionEquals(queue, served));
            }
        }
        tokens.addAll(others);
        return MethodCall.propose(tokens, conditions);
    }

    /** The last place of a resource's queue that is known to be served. */
    private static long served(StateView view, Key token) {
        DocumentBuilder last = Keys.document(view, token);
        return last == null ? 0 : last.number("served");
    }

    private static long numberOf(Key place) {
        return Long.parseLong(place.name().substring(place.name().lastIndexOf('/') + 1));
    }

    /** Whether a resource is free and no caller is ahead in its queue; without a place, whether the queue is empty. */
    private static boolean isOurTurn(MethodCall ask, StateView view, String resource, @Nullable Key place) {
        if (Keys.hasValue(view, LeaseConditions.held(ask, resource))) {
            return false;
        }
        Key first = Queues.first(
                view, LeaseConditions.queue(ask, resource), served(view, LeaseConditions.token(ask, resource)));
        return first == null ? place == null : first.equals(place);
    }

    /**
     * Waits in the queues of all resources until it is our turn in each.
     *
     * <p>Places expire when no node renews them, as when a caller goes on at another node after the loss of its host. It then
     * joins the queues again, until its wait is over.
     */
    private static JsonNode queue(MethodCall ask, Wanted wanted, long waitMillis) {
        long end = ask.endOfWait(waitMillis);
        List<Key> places = join(ask.step("queue"), wanted);
        try {
            for (int lost = 0; ; lost++) {
                // A repetition goes through the same ids, and so the same places.
                String round = lost == 0 ? "" : "." + lost;
                // Until this call stood in the queues, a repetition of it could find them empty. Now none can.
                JsonNode taken = takenWithoutPlace(ask, wanted);
                if (taken != null) {
                    boolean unusedLeft = hasLeft(ask.step("leave" + round), places);
                    return granted(taken);
                }
                taken = serve(ask, wanted, places, end);
                if (taken != null || hasLeft(ask.step("leave" + round), places)) {
                    return granted(taken);
                }
                // The places are gone: a repetition of this call may have been served, or have found the queues empty.
                taken = take(ask.step("take"), wanted, places);
                taken = taken == null ? takenWithoutPlace(ask, wanted) : taken;
                if (taken != null || System.nanoTime() - end >= 0) {
                    return granted(taken);
                }
                places = join(ask.step("queue." + (lost + 1)), wanted);
            }
        } catch (ServiceException e) {
            // A step of this call has been applied: a repetition under its id goes on from there.
            throw NOT_APPLIED.contains(e.kind())
                    ? Refusals.outcomeUnknown("the request is queued for the lease, and " + e.getMessage())
                    : e;
        }
    }

    /** What a repetition of this call has taken that stood in no queue; null = nothing. */
    private static @Nullable JsonNode takenWithoutPlace(MethodCall ask, Wanted wanted) {
        return taken(ask, wanted, view -> MethodCall.answer(DocumentBuilder.NULL));
    }

    /** Joins the queues of all resources; answers the places there. */
    private static List<Key> join(MethodCall ask, Wanted wanted) {
        List<KeyOperation> entering = wanted.resources.stream()
                .<KeyOperation>map(resource -> new KeyOperation.Append(
                        LeaseConditions.queue(ask, resource),
                        wanted.holding().toJson(),
                        new Lifetime.Lasting(PLACE_TTL.toMillis())))
                .toList();
        List<Long> numbers = ask.commitBlind(entering, List.of()).versions();
        List<Key> places = new ArrayList<>();
        for (int index = 0; index < numbers.size(); index++) {
            places.add(KeyOperation.Append.item(
                    LeaseConditions.queue(ask, wanted.resources.get(index)), numbers.get(index)));
        }
        return places;
    }

    /** Leaves the queues; false when a place there is gone. */
    private static boolean hasLeft(MethodCall ask, List<Key> places) {
        return isCommitted(
                ask, places.stream().<KeyOperation>map(KeyOperation.Delete::new).toList(), places);
    }

    /** Takes the resources when it is our turn; null when that did not come, or a place got lost. */
    private static @Nullable JsonNode serve(MethodCall ask, Wanted wanted, List<Key> places, long end) {
        long signed = System.nanoTime();
        while (System.nanoTime() - end < 0) {
            // The same id at every look, so that a repetition finds what was taken.
            JsonNode taken = take(ask.step("take"), wanted, places);
            if (taken != null) {
                return taken;
            }
            if (System.nanoTime() - signed > SIGN_INTERVAL.toNanos()) {
                signed = System.nanoTime();
                if (!signal(ask.anew(), wanted, places)) {
                    return null;
                }
            }
            Standing standing = ask.look(ReadPoint.HERE, view -> standing(ask, wanted, places, view));
            if (!standing.hasPlaces) {
                return null;
            }
            if (standing.before != null) {
                ask.awaitRemoval(standing.before, Math.min(end, signed + SIGN_INTERVAL.toNanos()));
            }
        }
        return null;
    }

    /**
     * Where a caller stands in the queues.
     *
     * @param hasPlaces whether all its places are still there
     * @param before what must lose its value before it can be the caller's turn; null = nothing
     */
    private record Standing(boolean hasPlaces, @Nullable Key before) {}

    private static Standing standing(MethodCall ask, Wanted wanted, List<Key> places, StateView view) {
        if (!places.stream().allMatch(place -> Keys.hasValue(view, place))) {
            return new Standing(false, null);
        }
        for (int index = 0; index < places.size(); index++) {
            String resource = wanted.resources.get(index);
            Key held = LeaseConditions.held(ask, resource);
            Key before = Queues.before(
                    view,
                    LeaseConditions.queue(ask, resource),
                    served(view, LeaseConditions.token(ask, resource)),
                    places.get(index));
            if (before != null || Keys.hasValue(view, held)) {
                return new Standing(true, before == null ? held : before);
            }
        }
        return new Standing(true, null);
    }

    /** Keeps the places in the queues; false when one was not renewed in time. */
    private static boolean signal(MethodCall ask, Wanted wanted, List<Key> places) {
        List<KeyOperation> signs = places.stream()
                .<KeyOperation>map(
                        place -> new KeyOperation.Put(place, wanted.holding().toJson(), PLACE_TTL.toMillis()))
                .toList();
        return isCommitted(ask, signs, places);
    }

    /** Commits if all places are still there. */
    private static boolean isCommitted(MethodCall ask, List<KeyOperation> operations, List<Key> places) {
        List<CommitCondition> conditions = places.stream()
                .<CommitCondition>map(CommitCondition.Exists::new)
                .toList();
        try {
            ask.commitBlind(operations, conditions);
            return true;
        } catch (ServiceException e) {
            if (e.kind() == ErrorKind.FENCED) {
                return false;
            }
            throw e;
        }
    }

    private static List<LeaseConditions.Fence> fences(Params params) {
        List<LeaseConditions.Fence> fences = LeaseConditions.fences(params, "fences");
        if (fences.isEmpty()) {
            throw Refusals.invalid("fences", "none");
        }
        return fences;
    }

    private static JsonNode renew(MethodCall ask, Params params) {
        List<LeaseConditions.Fence> fences = fences(params);
        Wanted wanted = new Wanted(
                fences.stream().map(LeaseConditions.Fence::resource).toList(),
                params.name("holder"),
                ttl(params),
                false);
        List<KeyOperation> operations = fences.stream()
                .<KeyOperation>map(fence -> new KeyOperation.Put(
                        LeaseConditions.held(ask, fence.resource()),
                        wanted.holding().toJson(),
                        wanted.ttlMillis))
                .toList();
        Decisions.Done done = ask.commitBlind(operations, LeaseConditions.conditions(ask, fences));
        return DocumentBuilder.list(
                wanted.answer(fences.stream().map(LeaseConditions.Fence::token).toList(), done.wallMillis()));
    }

    private static JsonNode release(MethodCall ask, Params params) {
        List<LeaseConditions.Fence> fences = fences(params);
        List<KeyOperation> operations = fences.stream()
                .<KeyOperation>map(fence -> new KeyOperation.Delete(LeaseConditions.held(ask, fence.resource())))
                .toList();
        ask.commitBlind(operations, LeaseConditions.conditions(ask, fences));
        return DocumentBuilder.NULL;
    }

    private static JsonNode get(MethodCall ask, Params params) {
        String resource = params.name("resource");
        return ask.read(view -> {
            Key token = LeaseConditions.token(ask, resource);
            Key queue = LeaseConditions.queue(ask, resource);
            long served = served(view, token);
            StoredEntry held = view.find(LeaseConditions.held(ask, resource));
            JsonBytes holder = held == null ? null : held.value();
            String expires = held == null || holder == null ? null : DocumentBuilder.time(held.expiresMillis());
            return DocumentBuilder.empty()
                    .with("resource", resource)
                    .with("held", holder != null)
                    .with(
                            "holder",
                            holder == null
                                    ? null
                                    : DocumentBuilder.parse(holder).text("holder"))
                    .with("token", Keys.version(view, token))
                    .with("expires_at", expires)
                    .with("waiting", Queues.length(view, queue, served))
                    .with("queue", DocumentBuilder.strings(Queues.holders(view, queue, served)))
                    .toNode();
        });
    }
}
