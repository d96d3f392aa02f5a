package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The places where budgets store a label, for its erasure. */
public final class LabelBudgets {
    /** The value in the name of a default budget. */
    public static final String ANY_VALUE = "*";

    private static final String GATES = "gate/";
    private static final String HELD = "held";

    private final String subject;

    /** @param label in the form {@code NAME=VALUE} */
    public LabelBudgets(String label) {
        this.subject = Budget.LABEL + label;
    }

    /**
     * The keys of the label's account in one period.
     *
     * @param places all that were ever used, ascending
     */
    public record AccountKeys(List<Key> places, Key spent, Key gate) {}

    /** Returns the label's accounts in all periods, with one seek per period in which the namespace has reserved anything. */
    public List<AccountKeys> accounts(Keyspace keyspace, StateView view) {
        List<AccountKeys> accounts = new ArrayList<>();
        String after = null;
        do {
            ListPage<String> page =
                    view.keys(keyspace.agent(ReservedKeys.SPENDING), new PageRequest(GATES, after, 1, Long.MAX_VALUE));
            after = page.next();
            int end = page.items().isEmpty() ? -1 : page.items().getFirst().indexOf('/', GATES.length());
            if (end >= 0) {
                var at = new Account.Place(subject, page.items().getFirst().substring(GATES.length(), end));
                StoredEntry gate = view.find(at.gate(keyspace));
                if (gate != null) {
                    int count = Places.count(gate);
                    // Serial reservations lower the count after a peak, but leave no gaps.
                    List<Key> places = IntStream.iterate(1, number -> number + 1)
                            .takeWhile(number -> number <= count || view.find(at.place(keyspace, number)) != null)
                            .mapToObj(number -> at.place(keyspace, number))
                            .filter(place -> view.find(place) != null)
                            .toList();
                    accounts.add(new AccountKeys(places, at.spent(keyspace), at.gate(keyspace)));
                }
                // "0" is the character after the slash.
                after = GATES + at.span() + "0";
            }
        } while (after != null);
        return accounts;
    }

    /** Returns the names of the keys that would hold the label's own limits. */
    public List<String> limitKeys() {
        return SessionBudgets.limitKeysOf(subject);
    }

    /** Returns the key name of the reservation in a version of a place, or null if the place was free. */
    public static @Nullable String reservationIn(@Nullable JsonBytes place) {
        return place != null && SessionBudgets.member(place, "reservation") instanceof JsonString id
                ? Reservation.PREFIX + id.value()
                : null;
    }

    /** Returns whether a reservation has a place in one of the label's budgets. */
    public boolean isNamedIn(JsonBytes reservation) {
        return SessionBudgets.member(reservation, HELD) instanceof JsonArray held
                && held.items().stream().anyMatch(this::isOwnPlace);
    }

    /** Returns a reservation without its places in the label's budgets. */
    public JsonBytes without(JsonBytes reservation, long writtenMillis) {
        DocumentBuilder document = DocumentBuilder.parse(reservation);
        List<JsonNode> kept =
                document.items(HELD).stream().filter(held -> !isOwnPlace(held)).toList();
        return document.with(HELD, DocumentBuilder.list(kept))
                .with("reserved_ms", Reservation.reservedMillis(document, writtenMillis))
                .toJson();
    }

    private boolean isOwnPlace(JsonNode held) {
        return held instanceof JsonObject place
                && new JsonString(subject).equals(place.members().get("budget"));
    }
}
