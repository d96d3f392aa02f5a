package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The amounts reserved for a call, read from a view.
 *
 * @param places where its amounts are held, one in each budget that bounds the call
 * @param isHeld whether they still are; else they were given back when its time was over
 */
record Reservation(String id, DocumentBuilder document, long version, List<HeldPlace> places, boolean isHeld) {
    /** How long it can be settled, and is known afterwards. */
    private static final Duration KEPT = Duration.ofDays(30);

    /**
     * A place of a budget.
     *
     * @param version of its key; 0 = the key is free or belongs to another reservation
     */
    record HeldPlace(Account.Place at, int number, long version) {}

    static Key key(MethodCall ask, String id) {
        return ask.agent(SharedAgents.SPENDING).key("reservation/" + id);
    }

    static KeyOperation put(MethodCall ask, String id, DocumentBuilder document) {
        return new KeyOperation.Put(key(ask, id), document.toJson(), KEPT.toMillis());
    }

    static Reservation require(MethodCall ask, StateView view, String id) {
        StoredEntry entry = view.find(key(ask, id));
        if (entry == null || entry.value() == null) {
            throw MethodCall.notFound("reservation", id);
        }
        DocumentBuilder document = DocumentBuilder.parse(entry.value());
        List<HeldPlace> places = new ArrayList<>();
        for (JsonNode item : document.items("held")) {
            DocumentBuilder held = DocumentBuilder.of(item);
            var at = new Account.Place(held.text("budget"), held.text("span"));
            int number = (int) held.number("place");
            places.add(new HeldPlace(at, number, version(view.find(at.place(ask, number)), id)));
        }
        document.with("reserved_ms", reservedMillis(document, entry.wallMillis()));
        return new Reservation(
                id, document, entry.version(), places, places.stream().allMatch(place -> place.version > 0));
    }

    private static long version(@Nullable StoredEntry place, String id) {
        if (place == null || place.value() == null) {
            return 0;
        }
        return DocumentBuilder.parse(place.value()).text("reservation").equals(id) ? place.version() : 0;
    }

    /** As callers see it; null = it is not known any more. */
    static @Nullable JsonNode find(MethodCall ask, StateView view, String id) {
        StoredEntry entry = view.find(key(ask, id));
        return entry == null || entry.value() == null
                ? null
                : shown(DocumentBuilder.parse(entry.value()), entry.wallMillis());
    }

    /** The first version of the document says by its own time when it was. */
    private static long reservedMillis(DocumentBuilder document, long writtenMillis) {
        return document.has("reserved_ms") ? document.number("reserved_ms") : writtenMillis;
    }

    /** As callers see it. */
    static JsonNode shown(DocumentBuilder document, long writtenMillis) {
        long reserved = reservedMillis(document, writtenMillis);
        DocumentBuilder shown = DocumentBuilder.empty();
        for (String name : List.of("id", "status", "agent", "session", "model", "tool", "reserved")) {
            shown.with(name, document.node(name));
        }
        Stream<DocumentBuilder> budgets = document.items("held").stream()
                .map(DocumentBuilder::of)
                .map(held -> DocumentBuilder.empty()
                        .with("budget", held.node("budget"))
                        .with("span", held.node("span")));
        shown.with("budgets", DocumentBuilder.list(budgets))
                .with("reserved_at", DocumentBuilder.time(reserved))
                .with("expires_at", DocumentBuilder.time(reserved + document.number("ttl_ms")));
        if (document.text("status").equals("settled")) {
            shown.with("spent", document.node("spent"))
                    .with("over", document.node("over"))
                    .with("late", document.node("late"));
        }
        return shown.toNode();
    }

    UnitAmounts reserved() {
        return UnitAmounts.parse(document.node("reserved"));
    }

    /** Ends it: gives its places back and adds what was spent to its budgets and to what is known of usage. */
    void end(MethodCall ask, UnitAmounts spent, List<KeyOperation> operations, List<CommitCondition> conditions) {
        conditions.add(new CommitCondition.VersionEquals(key(ask, id), version));
        boolean isMore = !isHeld || spent.above(reserved()) != null;
        for (HeldPlace place : places) {
            if (isHeld) {
                Key key = place.at.place(ask, place.number);
                operations.add(new KeyOperation.Delete(key));
                conditions.add(new CommitCondition.VersionEquals(key, place.version));
                conditions.add(new CommitCondition.Exists(key));
            }
            if (!spent.isZero()) {
                operations.add(add(place.at.spent(ask), spent));
                if (isMore) {
                    // A new version of what it says already.
                    operations.add(new KeyOperation.Edit(
                            place.at.gate(ask),
                            KeyOperation.Change.MERGE_PATCH,
                            DocumentBuilder.empty().toJson()));
                }
            }
        }
        if (!spent.isZero()) {
            operations.add(add(UsageSums.key(ask, document), spent));
        }
    }

    private static KeyOperation add(Key key, UnitAmounts spent) {
        return new KeyOperation.Edit(key, KeyOperation.Change.ADD, JsonWriter.write(spent.toNode()));
    }
}
