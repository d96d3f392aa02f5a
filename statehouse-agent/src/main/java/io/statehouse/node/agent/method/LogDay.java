package io.statehouse.node.agent.method;

import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The current day by log time, for transactions that are charged to a day.
 *
 * <p>The key {@code day} holds the date and expires at midnight in log time. A transaction that requires the key therefore
 * belongs to that day on every replica, whatever the clocks of the nodes say.
 *
 * @param name the date in UTC, such as 2026-10-07
 */
public record LogDay(String name, List<CommitCondition> conditions) {
    /** Stands in for a version when the day has already started. */
    private static final long BEGUN = -1;

    private static final Map<String, String> NOT_BEGUN = Map.of("reason", "no_day");
    private static final int DAYS_MAX = 4;

    private static Key key(MethodCall call) {
        return call.agent(ReservedKeys.SPENDING).key("day");
    }

    /** Returns the current day, or null if its key has not been written yet. */
    public static @Nullable LogDay find(MethodCall call, StateView view) {
        StoredEntry entry = view.find(key(call));
        if (entry == null
                || entry.value() == null
                || !(DocumentBuilder.node(entry.value()) instanceof JsonString name)
                || start(name.value()) > view.wallMillis()) {
            return null;
        }
        return new LogDay(
                name.value(), List.of(Keys.unchanged(key(call), entry), new CommitCondition.Exists(key(call))));
    }

    /** Returns the current date, and makes the change conditional on it. Its commit must run inside {@link #beginning}. */
    public static String require(KeyChange change) {
        LogDay day = find(change.call(), change.view());
        if (day == null) {
            throw new ServiceException(
                    ErrorKind.NOT_READY, "the current day has not been started in log time; retry", NOT_BEGUN);
        }
        day.conditions.forEach(change::require);
        return day.name;
    }

    /** Runs a commit, and repeats it after starting the day if its decision needs that. */
    public static <T> T beginning(MethodCall call, Supplier<T> commit) {
        for (int days = 1; ; days++) {
            try {
                return commit.get();
            } catch (ServiceException e) {
                if (!e.details().equals(NOT_BEGUN) || days == DAYS_MAX) {
                    throw e;
                }
            }
            begin(call);
        }
    }

    /** Returns the date for a read, which falls back on this node's clock if the key has expired. */
    public static String seen(MethodCall call, StateView view) {
        LogDay day = find(call, view);
        return day == null ? of(call.nowMillis(view)) : day.name;
    }

    private static long start(String day) {
        return LocalDate.parse(day).atStartOfDay().toInstant(ZoneOffset.UTC).toEpochMilli();
    }

    private static String of(long millis) {
        return LocalDate.ofInstant(Instant.ofEpochMilli(millis), ZoneOffset.UTC).toString();
    }

    /** Writes the key for the current day. The first of its two commits only serves to learn the log time. */
    public static void begin(MethodCall call) {
        long version =
                call.query(ReadPoint.NOW, view -> find(call, view) != null ? BEGUN : Keys.version(view, key(call)));
        if (version == BEGUN) {
            return;
        }
        try {
            var requested = call.withNewId()
                    .commitBlind(
                            List.of(new KeyOperation.Delete(key(call))),
                            List.of(new CommitCondition.VersionEquals(key(call), version)));
            String day = of(requested.wallMillis());
            var _ = call.withNewId()
                    .commitBlind(
                            List.of(new KeyOperation.Put(
                                    key(call),
                                    JsonWriter.write(DocumentBuilder.string(day)),
                                    new Lifetime.Until(
                                            start(day) + Duration.ofDays(1).toMillis()))),
                            List.of(new CommitCondition.VersionEquals(
                                    key(call), requested.versions().get(0))));
        } catch (ServiceException e) {
            if (e.kind() != ErrorKind.CONFLICT) {
                throw e;
            }
            // A concurrent call has already started the day.
        }
    }
}
