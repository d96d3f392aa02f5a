package io.statehouse.statemachine.decide;

import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.List;

/** The outcome of a command: its events and its reply. There are no events unless it commits. */
public record Decision(List<KeyEvent> events, Reply reply) {
    public Decision {
        events = List.copyOf(events);
    }

    public static Decision refused(Reply reply) {
        return new Decision(List.of(), reply);
    }
}
