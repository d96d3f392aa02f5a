package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.output.Output;
import io.statehouse.proto.agent.EventContract.EventInfo;

/** Prints the events of a session one by one. */
sealed interface EventPage permits EventPage.Array, EventTimeline {
    void add(Response<EventInfo> event);

    /** Prints whatever follows the last event. */
    void end();

    /** One JSON array, an event to a line. */
    final class Array implements EventPage {
        private final Output output;
        private String waiting = "[";

        Array(Output output) {
            this.output = output;
        }

        @Override
        public void add(Response<EventInfo> event) {
            // A line is written when it is known whether another follows.
            output.line(waiting.equals("[") ? waiting : waiting + ",");
            waiting = event.json();
        }

        @Override
        public void end() {
            if (waiting.equals("[")) {
                output.line("[]");
            } else {
                output.line(waiting);
                output.line("]");
            }
        }
    }
}
