package io.statehouse.statemachine.codec;

import io.statehouse.proto.storage.v1.DeletedTimelineRow;
import io.statehouse.proto.storage.v1.TimelineCountRow;
import io.statehouse.proto.storage.v1.TimelineRow;
import io.statehouse.proto.storage.v1.TimelineSpan;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.state.CommitPoint;
import io.statehouse.statemachine.state.Lineage;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Row;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Encodes and decodes the meta rows that describe timelines other than main. */
public final class TimelineCodec {
    /** The common prefix of all timeline rows. */
    private static final byte[] ANY = bytes("timeline");

    private static final byte[] COUNT = bytes("timelines");
    private static final byte[] BY_NUMBER = bytes("timeline ");
    private static final byte[] BY_NAME = bytes("timeline-name ");
    private static final byte[] BY_FORK = bytes("timeline-fork ");
    private static final byte[] BY_END = bytes("timeline-end ");
    private static final byte[] DELETED = bytes("timeline-deleted ");
    private static final byte[] DEADLINE_SCANS = bytes("timeline-deadlines ");

    private TimelineCodec() {}

    /**
     * The timeline counters.
     *
     * @param last the last timeline number assigned
     */
    public record Count(int last, int living) {}

    /**
     * A deleted timeline whose values have not all been removed.
     *
     * @param erasedTo the commit through which its values have been removed
     */
    public record Deleted(TimelineId timeline, String namespace, CommitTs erasedTo) {}

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static KeyRange all() {
        return KeyRange.ofPrefix(ANY);
    }

    public static byte[] countKey() {
        return COUNT.clone();
    }

    /** Returns the key of a timeline's row. A deleted timeline has no such row. */
    public static byte[] key(TimelineId timeline) {
        return KeyCodec.concat(BY_NUMBER, KeyCodec.ofTimeline(timeline));
    }

    /** Returns the rows of all timelines that have not been deleted. */
    public static KeyRange living() {
        return KeyRange.ofPrefix(BY_NUMBER);
    }

    public static TimelineId timelineOf(byte[] key) {
        return new TimelineId(ByteBuffer.wrap(key).getInt(key.length - Integer.BYTES));
    }

    /** Returns the rows that map the names of a namespace's timelines to their numbers. */
    public static KeyRange names(String namespace) {
        return KeyRange.ofPrefix(KeyCodec.concat(BY_NAME, KeyCodec.ofNamespace(TimelineId.MAIN, namespace)));
    }

    public static byte[] nameKey(String namespace, String name) {
        return KeyCodec.append(KeyCodec.concat(BY_NAME, KeyCodec.ofNamespace(TimelineId.MAIN, namespace)), name);
    }

    /**
     * Returns the rows of a timeline's children, ordered by fork commit.
     *
     * @param parent the encoded timeline and namespace of the parent
     */
    public static KeyRange forks(byte[] parent) {
        return KeyRange.ofPrefix(KeyCodec.concat(BY_FORK, parent));
    }

    /** Returns the forks of a parent from a commit on. */
    public static KeyRange forksFrom(byte[] parent, CommitTs from) {
        return forks(parent).startingAt(KeyCodec.ofListed(KeyCodec.concat(BY_FORK, parent), from));
    }

    public static byte[] forkKey(LiveTimeline child) {
        return forkKey(child.parent(), child.namespace(), child.timeline());
    }

    public static byte[] forkKey(Lineage.Span parent, String namespace, TimelineId child) {
        return KeyCodec.concat(
                BY_FORK,
                KeyCodec.ofNamespace(parent.timeline(), namespace),
                KeyCodec.ofNumber(parent.upTo().value()),
                KeyCodec.ofTimeline(child));
    }

    /**
     * Encodes the value of a fork's row.
     *
     * @param floor the oldest commit of the parent that the child can read; it applies once the parent's floor has
     *     passed the fork
     */
    public static byte[] encodeFork(TimelineId child, CommitTs floor) {
        byte[] number = KeyCodec.ofTimeline(child);
        return floor.equals(CommitTs.ZERO) ? number : KeyCodec.ofListed(number, floor);
    }

    public static CommitTs floorOfFork(byte[] value) {
        return value.length == Integer.BYTES ? CommitTs.ZERO : KeyCodec.commitTsOfListed(value);
    }

    public static CommitTs commitOfFork(byte[] key) {
        return new CommitTs(ByteBuffer.wrap(key).getLong(key.length - Integer.BYTES - Long.BYTES));
    }

    /** Returns the rows of timelines that expire, earliest first. Among equal times, the newest timeline is first. */
    public static KeyRange ends() {
        return KeyRange.ofPrefix(BY_END);
    }

    public static byte[] endKey(LiveTimeline ending) {
        byte[] newestFirst = ByteBuffer.allocate(Integer.BYTES)
                .putInt(~ending.timeline().id())
                .array();
        return KeyCodec.concat(BY_END, KeyCodec.ofNumber(ending.endsMillis()), newestFirst);
    }

    public static long endOf(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - Integer.BYTES - Long.BYTES);
    }

    public static TimelineId timelineOfEnd(byte[] key) {
        return new TimelineId(~ByteBuffer.wrap(key).getInt(key.length - Integer.BYTES));
    }

    /** Returns the rows of deleted timelines that still have values. */
    public static KeyRange deleted() {
        return KeyRange.ofPrefix(DELETED);
    }

    public static byte[] deletedKey(TimelineId timeline) {
        return KeyCodec.concat(DELETED, KeyCodec.ofTimeline(timeline));
    }

    /** Returns the rows of the unfinished scans for inherited deadlines. */
    public static KeyRange deadlineScans() {
        return KeyRange.ofPrefix(DEADLINE_SCANS);
    }

    public static byte[] deadlineScanKey(TimelineId timeline) {
        return KeyCodec.concat(DEADLINE_SCANS, KeyCodec.ofTimeline(timeline));
    }

    public static byte[] encode(Count count) {
        return TimelineCountRow.newBuilder()
                .setLast(count.last())
                .setLiving(count.living())
                .build()
                .toByteArray();
    }

    public static Count decodeCount(byte[] bytes) {
        TimelineCountRow row = Stored.parse(TimelineCountRow.parser(), bytes, "the timeline count");
        return new Count(row.getLast(), row.getLiving());
    }

    public static byte[] encode(LiveTimeline timeline) {
        TimelineRow.Builder row = TimelineRow.newBuilder()
                .setNamespace(timeline.namespace())
                .setName(timeline.name())
                .setCreatedTs(timeline.created().commitTs().value())
                .setCreatedMs(timeline.created().wallMillis())
                .setEndsMs(timeline.endsMillis())
                .setWithoutEffects(timeline.isWithoutEffects());
        for (Lineage.Span span : timeline.ancestors()) {
            row.addAncestors(TimelineSpan.newBuilder()
                    .setTimeline(span.timeline().id())
                    .setUpTo(span.upTo().value()));
        }
        return row.build().toByteArray();
    }

    public static LiveTimeline decode(TimelineId timeline, byte[] bytes) {
        TimelineRow row = Stored.parse(TimelineRow.parser(), bytes, "a timeline");
        return new LiveTimeline(
                timeline,
                row.getNamespace(),
                row.getName(),
                row.getAncestorsList().stream()
                        .map(span -> new Lineage.Span(new TimelineId(span.getTimeline()), new CommitTs(span.getUpTo())))
                        .toList(),
                new CommitPoint(new CommitTs(row.getCreatedTs()), row.getCreatedMs()),
                row.getEndsMs(),
                row.getWithoutEffects());
    }

    public static byte[] encode(Deleted deleted) {
        return DeletedTimelineRow.newBuilder()
                .setNamespace(deleted.namespace())
                .setErasedTo(deleted.erasedTo().value())
                .build()
                .toByteArray();
    }

    public static Deleted decodeDeleted(Row row) {
        DeletedTimelineRow stored = Stored.parse(DeletedTimelineRow.parser(), row.value(), "a deleted timeline");
        return new Deleted(timelineOf(row.key()), stored.getNamespace(), new CommitTs(stored.getErasedTo()));
    }
}
