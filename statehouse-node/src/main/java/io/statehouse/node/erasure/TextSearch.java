package io.statehouse.node.erasure;

import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.erasure.Origins;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.view.StateView;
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

    /** The place of a text that no erasure of the version removes. */
    private static final String PROTECTED = "protected";

    private final StateMachine machine;
    private final StateView present;
    private final String namespace;
    private final TextPattern pattern;
    private final List<Match> matches = new ArrayList<>();
    private long operations;
    private long bytes;

    TextSearch(PastViews past, String namespace, TextPattern pattern) {
        this.machine = past.machine();
        this.present = past.present();
        this.namespace = namespace;
        this.pattern = pattern;
    }

    /** The search continues on this timeline after this commit. */
    public record Position(int timeline, CommitTs after) {}

    /** A version that has the text in its value, its names, or its commit's labels or actor; the API lists the places. */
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
        KeyEvent first = null;
        // The version through which the commit's origin can be erased: one that matches anyway, or else the first.
        KeyEvent carrier = null;
        boolean isCarrierListed = false;
        for (KeyEvent event : commit.events()) {
            operations++;
            Agent agent = event.key().agent();
            if (!agent.timeline().equals(timeline) || !agent.namespace().equals(namespace)) {
                continue;
            }
            first = first == null ? event : first;
            if (searchVersion(event, commit)) {
                carrier = event;
                isCarrierListed = true;
            } else if (carrier == null && isErasable(event)) {
                carrier = event;
            }
        }
        if (first == null) {
            return;
        }
        CommitOrigin origin = commit.origin();
        boolean isInActor = pattern.isIn(origin.actor());
        boolean isInOrigin = isInActor || pattern.isIn(origin.traceId()) || isInLabels(origin, false);
        boolean isShared = isInOrigin
                && Origins.isNeededOutside(namespace, machine.journal().record(commit.commitTs()), isInActor);
        // Erasing any version removes the labels, but the actor only together with names.
        if (carrier != null && (isInActor || (isInOrigin && !isCarrierListed))) {
            add(carrier, commit, isInActor ? "actor" : "label");
        }
        if (isShared || (carrier == null && isInOrigin) || isInLabels(origin, true)) {
            add(first, commit, PROTECTED);
        }
    }

    /** Adds the matches in the names and the value of a version, and returns whether one of them can be erased. */
    private boolean searchVersion(KeyEvent event, CommittedTransaction commit) {
        String agentId = event.key().agent().id();
        boolean isInAgent = pattern.isIn(agentId);
        boolean isInName = isInAgent || pattern.isIn(event.key().name());
        boolean isNameKept = isInAgent ? SharedAgents.IDS.contains(agentId) : ProtectedKeys.areIn(agentId);
        if (isInName && !isNameKept) {
            add(event, commit, isInAgent ? "agent" : "name");
            return true;
        }
        boolean isInValue = event instanceof KeyEvent.EntryPut put && isIn(put.value());
        boolean isListed = isInValue && isErasable(event);
        if (isListed) {
            add(event, commit, "value");
        }
        if (isInName || (isInValue && (!isListed || isInBlank(event)))) {
            add(event, commit, PROTECTED);
        }
        return isListed;
    }

    /** The current version of a protected key is erased only if it is part of a tool call that is not blank yet. */
    private boolean isErasable(KeyEvent event) {
        Key key = event.key();
        if (!ProtectedKeys.isCurrent(present, key, event.version())) {
            return true;
        }
        return ToolRecords.areIn(key.agent().id())
                && !(event instanceof KeyEvent.EntryPut put
                        && ToolRecords.blank(key, put.value()).equals(put.value()));
    }

    private boolean isInBlank(KeyEvent event) {
        return event instanceof KeyEvent.EntryPut put
                && ProtectedKeys.isCurrent(present, put.key(), put.version())
                && isIn(ToolRecords.blank(put.key(), put.value()));
    }

    private void add(KeyEvent event, CommittedTransaction commit, String place) {
        matches.add(new Match(event.key(), event.version(), commit.commitTs(), place));
    }

    /** Searches either the labels that an erasure keeps, or the others. */
    private boolean isInLabels(CommitOrigin origin, boolean areKept) {
        return origin.labels().stream()
                .filter(label -> Origins.keepsLabel(label.name()) == areKept)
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
