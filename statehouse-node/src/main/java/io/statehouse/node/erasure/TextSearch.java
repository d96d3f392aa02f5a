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

    /** A version that has the text in its value, its name, or its commit's labels or actor. */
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
        int before = matches.size();
        // The version through which the commit's origin can be erased: one that matches anyway, or else the first.
        KeyEvent carrier = null;
        for (KeyEvent event : commit.events()) {
            operations++;
            Agent agent = event.key().agent();
            if (!agent.timeline().equals(timeline) || !agent.namespace().equals(namespace)) {
                continue;
            }
            String place = placeIn(event);
            if (place != null) {
                add(event, commit, place);
            }
            if (place != null || carrier == null) {
                carrier = event;
            }
        }
        if (carrier == null) {
            return;
        }
        // Erasing any version removes the labels, but the actor only together with names.
        if (pattern.isIn(commit.origin().actor())) {
            add(carrier, commit, "actor");
        } else if (matches.size() == before && isInLabels(commit.origin())) {
            add(carrier, commit, "label");
        }
    }

    private @Nullable String placeIn(KeyEvent event) {
        if (pattern.isIn(event.key().name()) || pattern.isIn(event.key().agent().id())) {
            return "name";
        }
        return event instanceof KeyEvent.EntryPut put && isIn(put.value()) ? "value" : null;
    }

    private void add(KeyEvent event, CommittedTransaction commit, String place) {
        matches.add(new Match(event.key(), event.version(), commit.commitTs(), place));
    }

    private boolean isInLabels(CommitOrigin origin) {
        return pattern.isIn(origin.traceId())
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
