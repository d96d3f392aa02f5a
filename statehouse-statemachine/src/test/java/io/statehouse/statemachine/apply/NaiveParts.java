package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.StorePart;
import io.statehouse.statemachine.event.KeyEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which parts of large values must be here: those that a version has had, and those that were sent lately. Of one namespace, which has no policy, and
 * for less time than parts stay whose timeline was deleted.
 */
final class NaiveParts {
    private static final long KEPT = Duration.ofMinutes(15).toMillis();

    private final Map<PartId, Long> waiting = new HashMap<>();
    private final Set<PartId> used = new HashSet<>();
    private final Limits limits;

    NaiveParts(Limits limits) {
        this.limits = limits;
    }

    void expire(long nowMillis) {
        waiting.values().removeIf(until -> until <= nowMillis || until > nowMillis + KEPT);
    }

    Reply store(StorePart part, long nowMillis) {
        if (part.namespace().isEmpty()) {
            return new Reply.Invalid("namespace", "is empty");
        }
        if (part.content().length == 0) {
            return new Reply.Invalid("content", "is empty");
        }
        if (part.content().length > limits.valueBytesMax() / 4) {
            return new Reply.LimitExceeded("partBytes", limits.valueBytesMax() / 4, part.content().length);
        }
        waiting.put(PartId.of(part.content()), nowMillis + KEPT);
        return new Reply.Done();
    }

    @Nullable
    Reply firstWithMissingPart(List<KeyEvent> events) {
        for (KeyEvent event : events) {
            for (PartId part : partsOf(event)) {
                if (!waiting.containsKey(part) && !used.contains(part)) {
                    return new Reply.PartsMissing(event.key());
                }
            }
        }
        return null;
    }

    void committed(List<KeyEvent> events) {
        for (KeyEvent event : events) {
            used.addAll(partsOf(event));
            partsOf(event).forEach(waiting::remove);
        }
    }

    private static List<PartId> partsOf(KeyEvent event) {
        return event instanceof KeyEvent.EntryPut put && put.value().isInParts()
                ? put.value().parts().parts()
                : List.of();
    }
}
