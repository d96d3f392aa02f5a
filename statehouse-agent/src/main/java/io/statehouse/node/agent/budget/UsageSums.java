package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Field;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.agent.BudgetContract.GetUsage;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonArray;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Spending by day, agent, model and tool, across all sessions.
 *
 * <p>Each combination has its own sum, under a key that names it. A read adds up the sums of each requested group.
 */
final class UsageSums {
    private static final String PREFIX = "usage/";

    /** The limit on the names of agent, model and tool together, as JSON. */
    private static final int NAMES_BYTES_MAX = 768;

    /** Maximum number of sums that one read adds up. */
    private static final int SUMS_MAX = 100_000;

    private static final int PAGE_BYTES_MAX = 1 << 20;
    private static final int PAGE_ITEMS_MAX = 10_000;

    private static final List<String> NAMES = List.of("agent", "model", "tool");
    private static final List<String> GROUPS = List.of("day", "agent", "model", "tool");

    private UsageSums() {}

    /** Returns the key of the sum that a reservation is charged to. */
    static Key key(MethodCall call, DocumentBuilder reservation) {
        return call.agent(ReservedKeys.SPENDING).key(PREFIX + reservation.text("day") + "/" + names(reservation));
    }

    /** Returns the name of an agent's sum with an empty agent, or null if the name is not that of one of the agent's sums. */
    static @Nullable String withoutAgent(String name, String agent) {
        int start = name.startsWith(PREFIX) ? name.indexOf('/', PREFIX.length()) + 1 : 0;
        if (start == 0) {
            return null;
        }
        String first = "[" + JsonWriter.text(new JsonString(agent)) + ",";
        return name.startsWith(first, start)
                ? name.substring(0, start) + "[\"\"," + name.substring(start + first.length())
                : null;
    }

    /** Names may contain any character, so they are encoded as a JSON array. */
    private static String names(DocumentBuilder reservation) {
        return JsonWriter.text(
                DocumentBuilder.strings(NAMES.stream().map(reservation::text).toList()));
    }

    /** Rejects a reservation whose names are too long for the key that settling it would write. */
    static void requireShort(DocumentBuilder reservation) {
        int bytes = names(reservation).getBytes(StandardCharsets.UTF_8).length;
        if (bytes > NAMES_BYTES_MAX) {
            throw Refusals.limitExceeded("usageNamesBytesMax", NAMES_BYTES_MAX, bytes);
        }
    }

    static List<RawJson> read(MethodCall call, GetUsage request) {
        List<String> by = Defaults.orEmpty(request.by());
        for (String group : by) {
            if (!GROUPS.contains(group)) {
                throw Refusals.invalid("by", "not among " + String.join(", ", GROUPS) + ": " + group);
            }
        }
        String from = day("from", request.from());
        String to = day("to", request.to());
        return call.read(view -> {
            Map<List<String>, Charge> sums = new TreeMap<>(
                    (one, other) -> Arrays.compare(one.toArray(String[]::new), other.toArray(String[]::new)));
            sum(call, view, from == null ? "" : from, to == null ? "~" : to, (names, spent) -> {
                List<String> group = by.stream().map(names::get).toList();
                // A refunded prepayment leaves a sum of zero.
                if (!spent.isZero()) {
                    sums.merge(group, spent, Charge::plus);
                }
            });
            List<RawJson> rows = new ArrayList<>();
            sums.forEach((group, spent) -> {
                DocumentBuilder row = DocumentBuilder.empty();
                for (int index = 0; index < by.size(); index++) {
                    row.with(by.get(index), group.get(index));
                }
                for (Unit unit : Unit.values()) {
                    row.with(
                            unit.word(),
                            new JsonNode.JsonNumber(
                                    UnitAmounts.text(spent.total().get(unit))));
                }
                if (!spent.estimated().isZero()) {
                    row.with(Charge.ESTIMATED, spent.estimated().toNode());
                }
                rows.add(ContractCodec.raw(row.toNode()));
            });
            return rows;
        });
    }

    private static @Nullable String day(String name, @Nullable String day) {
        if (day != null) {
            long _ = Field.millis(name, day + "T00:00:00Z");
        }
        return day;
    }

    private static void sum(
            MethodCall call, StateView view, String from, String to, BiConsumer<Map<String, String>, Charge> reader) {
        String after = from.isEmpty() ? null : PREFIX + from;
        int read = 0;
        do {
            ListPage<NamedEntry> page = view.scan(
                    call.agent(ReservedKeys.SPENDING), new PageRequest(PREFIX, after, PAGE_ITEMS_MAX, PAGE_BYTES_MAX));
            for (NamedEntry sum : page.items()) {
                String name = sum.name().substring(PREFIX.length());
                int end = name.indexOf('/');
                if (name.substring(0, end).compareTo(to) > 0) {
                    return;
                }
                if (++read > SUMS_MAX) {
                    throw Refusals.limitExceeded("usageSumsMax", SUMS_MAX, read);
                }
                if (sum.entry().value() != null) {
                    reader.accept(
                            named(name.substring(0, end), name.substring(end + 1)),
                            Charge.parse(DocumentBuilder.node(sum.entry().value())));
                }
            }
            after = page.next();
        } while (after != null);
    }

    private static Map<String, String> named(String day, String names) {
        var parts = (JsonArray) DocumentBuilder.node(JsonBytes.ofTrusted(names.getBytes(StandardCharsets.UTF_8)));
        Map<String, String> named = new HashMap<>(Map.of("day", day));
        for (int index = 0; index < NAMES.size(); index++) {
            named.put(NAMES.get(index), ((JsonString) parts.items().get(index)).value());
        }
        return named;
    }
}
