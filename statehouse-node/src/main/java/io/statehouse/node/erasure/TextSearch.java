package io.statehouse.node.erasure;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Searches one bounded page of a namespace's history for a text, timeline by timeline, including deleted ones. */
public final class TextSearch {
    /** A page ends with the commit that exceeds one of these. */
    private static final int OPERATIONS_MAX = 20_000;

    private static final long BYTES_MAX = 16L << 20;
    private static final int MATCHES_MAX = 500;

    private final StateMachine machine;
    private final String namespace;
    private final TextPattern pattern;
    private final List<Match> matches = new ArrayList<>();
    private long operations;
    private long bytes;

    TextSearch(StateMachine machine, String namespace, TextPattern pattern) {
        this.machine = machine;
        this.namespace = namespace;
        this.pattern = pattern;
    }

    /** The search continues on this timeline after this commit. */
    public record Position(int timeline, CommitTs after) {}

    /** A version that has the text in its value, its name, or its commit's labels. */
    public record Match(Key key, long version, CommitTs commitTs, String place) {}

    /** Some matches; {@code next} is null after the last page, and {@code last} is the newest commit of the store. */
    public record Page(List<Match> matches, @Nullable Position next, CommitTs last) {
        public Page {
            matches = List.copyOf(matches);
        }
    }

    Page page(Position from) {
        Position position = from;
        int lastTimeline = machine.lastTimeline();
        while (position.timeline() <= lastTimeline
                && operations < OPERATIONS_MAX
                && bytes < BYTES_MAX
                && matches.size() < MATCHES_MAX) {
            operations++;
            TimelineId timeline = new TimelineId(position.timeline());
            CommittedTransaction commit = machine.journal().next(new Agent(timeline, namespace, ""), position.after());
            if (commit == null) {
                position = new Position(position.timeline() + 1, CommitTs.ZERO);
            } else {
                search(commit, timeline);
                position = new Position(position.timeline(), commit.commitTs());
            }
        }
        return new Page(
                matches,
                position.timeline() > lastTimeline ? null : position,
                machine.progress().commitTs());
    }

    private void search(CommittedTransaction commit, TimelineId timeline) {
        boolean isInOrigin = isIn(commit.origin());
        for (KeyEvent event : commit.events()) {
            operations++;
            Key key = event.key();
            if (!key.agent().timeline().equals(timeline)
                    || !key.agent().namespace().equals(namespace)) {
                continue;
            }
            String place = null;
            if (pattern.isIn(key.name()) || pattern.isIn(key.agent().id())) {
                place = "name";
            } else if (event instanceof KeyEvent.EntryPut put && isIn(put.value())) {
                place = "value";
            } else if (isInOrigin) {
                place = "label";
            }
            if (place != null) {
                matches.add(new Match(key, event.version(), commit.commitTs(), place));
            }
            isInOrigin = false;
        }
    }

    private boolean isIn(CommitOrigin origin) {
        return pattern.isIn(origin.actor())
                || pattern.isIn(origin.traceId())
                || origin.labels().stream()
                        .anyMatch(label -> pattern.isIn(label.name()) || pattern.isIn(label.value()));
    }

    private boolean isIn(JsonBytes value) {
        bytes += value.size();
        if (!value.isInParts()) {
            return pattern.isIn(value.utf8());
        }
        byte[] tail = new byte[0];
        for (PartId id : value.parts().parts()) {
            byte[] part = machine.part(namespace, id);
            byte[] window = part == null ? new byte[0] : KeyCodec.concat(tail, part);
            if (pattern.isIn(window)) {
                return true;
            }
            tail = Arrays.copyOfRange(window, Math.max(0, window.length - pattern.overlap()), window.length);
        }
        return false;
    }
}
