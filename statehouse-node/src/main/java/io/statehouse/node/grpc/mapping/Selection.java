package io.statehouse.node.grpc.mapping;

import com.google.protobuf.UnsafeByteOperations;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.json.JsonGuard;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.service.ValueStarts;
import io.statehouse.proto.v1.Comparison;
import io.statehouse.proto.v1.FieldCondition;
import io.statehouse.proto.v1.ListOptions;
import io.statehouse.proto.v1.StateEntry;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The options of a listing: its filter, order and limit, and how much of each value it returns. */
final class Selection {
    /** The limit of an unlimited listing. It is never decremented. */
    static final long NO_LIMIT = Long.MAX_VALUE;

    private static final int CONDITIONS_MAX = 16;

    private final ListOptions options;
    private final JsonGuard json;
    private final List<FieldFilter> conditions = new ArrayList<>();

    private record FieldFilter(String field, Comparison comparison, JsonNode value) {}

    Selection(ListOptions options, JsonGuard json) {
        this.options = options;
        this.json = json;
        LimitGuard.atMost("listConditionsMax", CONDITIONS_MAX, options.getWhereCount());
        for (FieldCondition condition : options.getWhereList()) {
            if (condition.getComparison() == Comparison.UNRECOGNIZED) {
                throw Refusals.invalid("list.where.comparison", "unknown");
            }
            JsonNode value = json.parse("list.where.json", condition.getJson().toByteArray());
            conditions.add(new FieldFilter(condition.getField(), condition.getComparison(), value));
        }
    }

    /** Returns whether no option is set, which selects all entries in key order. */
    boolean isAll() {
        return options.equals(ListOptions.getDefaultInstance());
    }

    PageRequest.Order order() {
        return switch (options.getOrder()) {
            case LIST_ORDER_FIRST_KEY -> PageRequest.Order.FIRST_NAME;
            case LIST_ORDER_LAST_KEY -> PageRequest.Order.LAST_NAME;
            case LIST_ORDER_NEWEST -> PageRequest.Order.NEWEST;
            case UNRECOGNIZED -> throw Refusals.invalid("list.order", "unknown");
        };
    }

    /** Returns the key that the first page starts after, or null to start at the beginning. */
    @Nullable
    String after(String prefix) {
        if (options.getAfter().isEmpty()) {
            return null;
        }
        if (order() == PageRequest.Order.NEWEST) {
            throw Refusals.invalid("list.after", "requires an order by key");
        }
        if (!options.getAfter().startsWith(prefix)) {
            throw Refusals.invalid("list.after", "must start with the prefix of the listing");
        }
        return options.getAfter();
    }

    long limit() {
        return options.getLimit() == 0 ? NO_LIMIT : ApiMapper.unsigned(options.getLimit());
    }

    /** Returns whether entries include their complete values. */
    boolean isWhole() {
        return !options.hasStartBytes();
    }

    long bytesOf(NamedEntry named) {
        JsonBytes value = named.entry().value();
        return value == null ? 0 : value.length();
    }

    /** Returns whether entries include a value prefix, which requires reading the first parts of large values. */
    boolean inspectsValues() {
        return options.getStartBytes() != 0;
    }

    /** Converts an entry, including only a prefix of its value. */
    StateEntry start(String namespace, NamedEntry named, ValueStarts starts) {
        StateEntry.Builder entry = StateEntry.newBuilder()
                .setKey(named.name())
                .setVersion(named.entry().version())
                .setCommitTs(named.entry().commitTs().value())
                .setWallTimeMs(named.entry().wallMillis());
        JsonBytes value = named.entry().value();
        if (value != null) {
            byte[] start = starts.of(namespace, value, Integer.toUnsignedLong(options.getStartBytes()));
            entry.setStart(UnsafeByteOperations.unsafeWrap(start)).setValueBytes(value.size());
        }
        return entry.build();
    }

    /** Returns whether an entry meets all conditions. A large value that is stored in parts meets none. */
    boolean holds(NamedEntry named) {
        JsonBytes value = named.entry().value();
        if (conditions.isEmpty() || value == null) {
            return true;
        }
        return !value.isInParts()
                && json.parse("value", value.utf8()) instanceof JsonNode.JsonObject object
                && conditions.stream()
                        .allMatch(wanted -> holds(wanted, object.members().get(wanted.field())));
    }

    private static boolean holds(FieldFilter wanted, @Nullable JsonNode found) {
        if (found == null) {
            return wanted.comparison() == Comparison.COMPARISON_NOT_EQUAL;
        }
        Integer order = found.compare(wanted.value());
        return switch (wanted.comparison()) {
            case COMPARISON_EQUAL -> found.means(wanted.value());
            case COMPARISON_NOT_EQUAL -> !found.means(wanted.value());
            case COMPARISON_LESS -> order != null && order < 0;
            case COMPARISON_LESS_OR_EQUAL -> order != null && order <= 0;
            case COMPARISON_GREATER -> order != null && order > 0;
            case COMPARISON_GREATER_OR_EQUAL -> order != null && order >= 0;
            case UNRECOGNIZED -> throw new IllegalStateException("rejected by validation");
        };
    }
}
