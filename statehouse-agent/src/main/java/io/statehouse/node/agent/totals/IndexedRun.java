package io.statehouse.node.agent.totals;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.proto.agent.ReviewContract.RunOrder;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.proto.agent.Word;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.view.StateView;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A run as the index lists it and the totals count it. All its other index keys derive from this one.
 *
 * <p>A running run is not ranked by cost or duration, so that its calls need not rewrite the index.
 *
 * @param position identifies the run, and sorts runs by their start
 * @param status the stored status
 * @param costRank the cost without estimates
 * @param tags see {@link #labelTag} and {@link #SCORED}
 */
public record IndexedRun(
        String position,
        String sessionId,
        RunStatus status,
        long costRank,
        long estimateRank,
        long durationMs,
        List<String> tags) {
    static final String PREFIX = "index/";

    /** Followed by a position: the stored form of this record. */
    public static final String BY_TIME = PREFIX + "run/";

    /** The tag of the runs that have a score. */
    public static final String SCORED = "scored";

    /** The tag of the runs that lack the tags of some of their labels. */
    public static final String MORE_LABELS = "more-labels";

    private static final JsonBytes MARKER = JsonWriter.write(new JsonNumber("1"));
    private static final HexFormat HEX = HexFormat.of();
    private static final int SHORT_HASH_DIGITS = 16;
    private static final int TIME_DIGITS = 12;
    private static final int RANKED_DECIMALS = 12;

    public static String position(long startedMillis, String sessionId, String runHash) {
        return HEX.toHexDigits(startedMillis, TIME_DIGITS) + "-"
                + ReviewKeys.hash(sessionId).substring(0, SHORT_HASH_DIGITS) + "-" + runHash;
    }

    /** Returns a string that sorts just before the positions of a day. */
    public static String firstPosition(LocalDate day) {
        return HEX.toHexDigits(Math.max(0, Duration.ofDays(day.toEpochDay()).toMillis()), TIME_DIGITS);
    }

    public static long costRank(BigDecimal cost) {
        return cost.movePointRight(RANKED_DECIMALS)
                .min(BigDecimal.valueOf(Long.MAX_VALUE))
                .longValue();
    }

    public static String labelTag(String name, String value) {
        return ReviewKeys.hash(name, value).substring(0, SHORT_HASH_DIGITS);
    }

    /** Returns the prefix of the positions of the runs that have a tag. Every stored status but completed is one. */
    public static String byTag(String tag) {
        return PREFIX + "tag/" + tag + "/";
    }

    /** Returns the prefix of the {@link #rank ranks} of one day's runs. */
    public static String byRank(RunOrder order, LocalDate day) {
        return PREFIX + order.word() + "/" + day + "/";
    }

    public static @Nullable IndexedRun find(StateView view, Agent review, String position) {
        DocumentBuilder stored = Keys.document(view, review.key(BY_TIME + position));
        return stored == null
                ? null
                : new IndexedRun(
                        position,
                        stored.text("session"),
                        Objects.requireNonNullElse(Word.find(RunStatus.class, stored.text("status")), RunStatus.FAILED),
                        stored.number("cost"),
                        stored.number("estimate"),
                        stored.number("ms"),
                        stored.items("tags").stream()
                                .map(tag -> ((JsonString) tag).value())
                                .toList());
    }

    public String runHash() {
        return position.substring(position.lastIndexOf('-') + 1);
    }

    LocalDate day() {
        return ReviewKeys.day(HexFormat.fromHexDigitsToLong(position, 0, TIME_DIGITS));
    }

    /** Returns a string that sorts runs in an order, and ends with the position. */
    public String rank(RunOrder order) {
        return switch (order) {
            case TIME -> position;
            case COST -> HEX.toHexDigits(costRank) + "/" + position;
            case ESTIMATE -> HEX.toHexDigits(estimateRank) + "/" + position;
            case DURATION -> HEX.toHexDigits(durationMs) + "/" + position;
        };
    }

    /** Returns whether an order includes the run. Most runs have no estimate, and need no key for it. */
    public boolean isRankedBy(RunOrder order) {
        return order != RunOrder.ESTIMATE || estimateRank > 0;
    }

    /** Returns all keys that list the run. */
    public List<Key> keys(Agent review) {
        List<String> names = new ArrayList<>(List.of(BY_TIME + position));
        tags.forEach(tag -> names.add(byTag(tag) + position));
        if (status != RunStatus.COMPLETED) {
            names.add(byTag(status.word()) + position);
        }
        if (status != RunStatus.RUNNING) {
            Stream.of(RunOrder.COST, RunOrder.DURATION, RunOrder.ESTIMATE)
                    .filter(this::isRankedBy)
                    .forEach(order -> names.add(byRank(order, day()) + rank(order)));
        }
        return names.stream().map(review::key).toList();
    }

    /** Returns the writes that replace an earlier state of the run with this one. */
    List<KeyOperation> replace(Agent review, @Nullable IndexedRun before) {
        List<Key> old = before == null ? List.of() : before.keys(review);
        List<Key> current = keys(review);
        DocumentBuilder stored = DocumentBuilder.empty()
                .with("session", sessionId)
                .with("status", status.word())
                .with("cost", costRank)
                .with("estimate", estimateRank)
                .with("ms", durationMs)
                .with("tags", DocumentBuilder.strings(tags));
        List<KeyOperation> writes = new ArrayList<>();
        writes.add(new KeyOperation.Put(current.getFirst(), stored.toJson()));
        current.stream()
                .skip(1)
                .filter(key -> !old.contains(key))
                .forEach(key -> writes.add(new KeyOperation.Put(key, MARKER)));
        old.stream().filter(key -> !current.contains(key)).forEach(key -> writes.add(new KeyOperation.Delete(key)));
        return writes;
    }
}
