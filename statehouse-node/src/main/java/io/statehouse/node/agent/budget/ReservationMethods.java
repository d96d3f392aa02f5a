package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.lease.LeaseMethods;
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
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Reserves from all budgets that bound a call, and settles what the call has really spent.
 *
 * <p>All reservations that raise what a budget has spent and reserved are in one order, by the version of its gate, so together
 * they never pass a limit. Only a call that spends more than it reserved does; it is recorded as it was.
 */
public final class ReservationMethods {
    private static final Duration TTL_USUAL = Duration.ofMinutes(10);

    /** How often a new day may begin while one reservation is made. */
    private static final int DAYS_MAX = 8;

    private static final List<String> RESERVE =
            List.of("agent", "session", "labels", "model", "tool", "tokens", "money", "calls", "ttl_ms");
    private static final List<String> SETTLE = List.of("id", "tokens", "money", "calls", "model", "tool");

    private final Turns turns = new Turns();

    public Map<String, Method> all() {
        return Map.of(
                "budget.reserve", new Method(true, RESERVE, this::reserve),
                "budget.settle", new Method(true, SETTLE, ReservationMethods::settle),
                "budget.release", new Method(true, List.of("id"), ReservationMethods::release));
    }

    /** @param budgets those that could bound the call */
    private record Wanted(
            String id, List<Budget> budgets, UnitAmounts spend, long ttlMillis, DocumentBuilder document) {
        static Wanted of(MethodCall ask, Params params) {
            long ttl = params.ttl(TTL_USUAL, LeaseMethods.TTL_MAX, "a reservation lasts");
            UnitAmounts spend = UnitAmounts.of(params).orElse(UnitAmounts.ONE_CALL);
            String id = ask.newId();
            DocumentBuilder document = DocumentBuilder.empty()
                    .with("id", id)
                    .with("status", "reserved")
                    .with("agent", params.optionalText("agent"))
                    .with("session", params.optionalText("session"))
                    .with("model", params.optionalText("model"))
                    .with("tool", params.optionalText("tool"))
                    .with("reserved", spend.toNode())
                    .with("ttl_ms", ttl);
            UsageSums.requireShort(document);
            return new Wanted(id, Budget.around(params), spend, ttl, document);
        }
    }

    private JsonNode reserve(MethodCall ask, Params params) {
        Wanted wanted = Wanted.of(ask, params);
        List<String> bounding = ask.look(
                ReadPoint.HERE,
                view -> wanted.budgets.stream()
                        .filter(budget -> Keys.hasValue(view, Account.limitsKey(ask, budget)))
                        .map(budget -> ask.namespace() + "/" + budget.key())
                        .toList());
        return turns.inTurn(bounding, ask.endOfWait(LeaseMethods.TTL_MAX.toMillis()), () -> reserve(ask, wanted));
    }

    private static JsonNode reserve(MethodCall ask, Wanted wanted) {
        for (int day = 0; day < DAYS_MAX; day++) {
            JsonNode answer = ask.commit(
                    view -> decide(ask, wanted, view),
                    done -> Reservation.shown(MethodCall.written(done), done.wallMillis()));
            if (!answer.equals(DocumentBuilder.NULL)) {
                return answer;
            }
            LogDay.begin(ask);
        }
        throw Refusals.notReady("the day by log time did not begin");
    }

    private static Decisions.Step<JsonNode> decide(MethodCall ask, Wanted wanted, StateView view) {
        LogDay day = LogDay.find(ask, view);
        if (day == null) {
            return MethodCall.answer(DocumentBuilder.NULL);
        }
        List<Account> accounts = wanted.budgets.stream()
                .map(budget -> Account.find(ask, view, budget, day.name()))
                .filter(Objects::nonNull)
                .toList();
        if (accounts.isEmpty()) {
            throw new ServiceException(
                    ErrorKind.NOT_FOUND,
                    "no budget bounds this call; an operator sets one with budget.set, also one without limits",
                    Map.of("thing", "budget"));
        }
        List<JsonNode> held = new ArrayList<>();
        List<KeyOperation> operations = new ArrayList<>();
        List<CommitCondition> conditions = new ArrayList<>(day.conditions());
        DocumentBuilder reservation =
                DocumentBuilder.empty().with("reservation", wanted.id).with("reserved", wanted.spend.toNode());
        for (Account account : accounts) {
            account.requireRoom(wanted.spend);
            held.add(account.heldPlace());
            conditions.addAll(account.unchanged());
            operations.add(new KeyOperation.Put(
                    account.at().place(ask, account.freePlace()), reservation.toJson(), wanted.ttlMillis));
            operations.add(account.passGate(ask));
        }
        wanted.document.with("day", day.name()).with("held", DocumentBuilder.list(held));
        operations.add(0, Reservation.put(ask, wanted.id, wanted.document));
        conditions.add(new CommitCondition.Absent(Reservation.key(ask, wanted.id)));
        return MethodCall.propose(operations, conditions);
    }

    private static JsonNode settle(MethodCall ask, Params params) {
        UnitAmounts given = UnitAmounts.of(params);
        return end(ask, params.name("id"), reservation -> {
            UnitAmounts spent = given.orElse(reservation.reserved());
            UnitAmounts over = spent.above(reservation.reserved());
            reservation
                    .document()
                    .with("status", "settled")
                    .with("spent", spent.toNode())
                    .with("over", over == null ? null : over.toNode())
                    .with("late", !reservation.isHeld());
            for (String name : List.of("model", "tool")) {
                if (params.has(name)) {
                    reservation.document().with(name, params.text(name));
                }
            }
            UsageSums.requireShort(reservation.document());
            return spent;
        });
    }

    private static JsonNode release(MethodCall ask, Params params) {
        return end(ask, params.name("id"), reservation -> {
            reservation.document().with("status", "released");
            return UnitAmounts.NOTHING;
        });
    }

    /** @param spent notes in the document how it ended, and says what was spent */
    private static JsonNode end(MethodCall ask, String id, Function<Reservation, UnitAmounts> spent) {
        return ask.commit(
                view -> {
                    Reservation reservation = Reservation.require(ask, view, id);
                    String status = reservation.document().text("status");
                    if (!status.equals("reserved")) {
                        throw MethodCall.broken("reservation " + id + " was " + status + " already");
                    }
                    UnitAmounts real = spent.apply(reservation);
                    List<KeyOperation> operations = new ArrayList<>();
                    List<CommitCondition> conditions = new ArrayList<>();
                    operations.add(Reservation.put(ask, id, reservation.document()));
                    reservation.end(ask, real, operations, conditions);
                    return MethodCall.propose(operations, conditions);
                },
                done -> Reservation.shown(MethodCall.written(done), done.wallMillis()));
    }
}
