package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * What one account adds to the commit of a reservation, apart from writing the place. The conditions keep it within its limits.
 *
 * @param place the number of the reservation's place
 */
record Admission(int place, List<KeyOperation> operations, List<CommitCondition> conditions) {
    /**
     * Admits a reservation in constant time, on conditions that other reservations break only if the budget runs out.
     *
     * <p>Expired reservations stay in the counters until a request does not seem to fit. If it fits the exact balance, it
     * corrects them. Concurrent commits change the counters and the places alike, so the correction stays valid.
     *
     * @param prepaid the requested amounts if they are charged at once, or else none
     */
    static Admission concurrent(
            MethodCall call,
            StateView view,
            Account account,
            UnitAmounts requested,
            UnitAmounts prepaid,
            Places.Search search,
            BalanceCache balances) {
        Key sums = account.at().spent(call);
        Key gate = account.at().gate(call);
        StoredEntry gateEntry = view.find(gate);
        int count = Places.count(gateEntry);
        Counters stored = Counters.read(view, sums);
        List<CommitCondition> conditions = new ArrayList<>();
        Counters change = new Counters(prepaid, requested.less(prepaid), 0);
        if (!stored.admit(requested, account.limits())) {
            Balance balance = balances.requireRoom(call, view, account, count, requested);
            change = new Counters(
                    prepaid,
                    change.held().plus(balance.unpaid()).plus(stored.held().negated()),
                    1);
            conditions.add(stored.notRecounted(sums));
        }
        conditions.addAll(change.fitsInto(sums, account.limits()));
        List<KeyOperation> operations = new ArrayList<>(change.addTo(sums));

        Places.Choice choice = search.choose(call, view, account.at(), count);
        conditions.add(new CommitCondition.Absent(account.at().place(call, choice.number())));
        if (stored.recounts() == 0) {
            // A serial reservation may still be in flight. It is not in the counters, so one of the two must conflict.
            conditions.add(Keys.unchanged(gate, gateEntry));
            operations.add(put(gate, choice.count()));
        } else if (choice.count() > count) {
            conditions.add(
                    new CommitCondition.SumAtMost(gate, List.of(Places.COUNT), Integer.toString(choice.count())));
            operations.add(put(gate, choice.count()));
        }
        return new Admission(choice.number(), operations, conditions);
    }

    /**
     * Admits a reservation as members of release 0.2 expect: it takes the lowest free place, and the gate's version orders it
     * among all commits that raise the usage.
     */
    static Admission serial(
            MethodCall call, StateView view, Account account, UnitAmounts requested, UnitAmounts prepaid) {
        Balance balance = Balance.read(call, view, account);
        Set<Integer> taken = balance.open().ids().keySet();
        int place = IntStream.rangeClosed(1, Places.MAX)
                .filter(number -> !taken.contains(number))
                .findFirst()
                .orElseThrow(Places::allTaken);
        balance.requireRoom(requested);
        Key gate = account.at().gate(call);
        List<KeyOperation> operations = new ArrayList<>(
                new Counters(prepaid, UnitAmounts.NOTHING, 0).addTo(account.at().spent(call)));
        operations.add(put(gate, taken.stream().reduce(place, Math::max)));
        return new Admission(place, operations, List.of(Keys.unchanged(gate, view.find(gate))));
    }

    private static KeyOperation put(Key gate, int places) {
        return new KeyOperation.Put(
                gate, DocumentBuilder.empty().with(Places.COUNT, places).toJson());
    }
}
