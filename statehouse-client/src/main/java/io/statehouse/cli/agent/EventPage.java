package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.output.Output;
import io.statehouse.proto.agent.EventContract.EventInfo;

/** Prints the events of a session one by one. */
sealed interface EventPage permits EventPage.Array, EventTimeline {
    void add(Response<EventInfo> event);

    /** Prints whatever follows the last event. */
    void end();

    /** Prints one JSON array, with one event per line. */
    final class Array implements EventPage {
        private final Output output;
        private String waiting = "[";

        Array(Output output) {
            this.output = output;
        }

        @Override
        public void add(Response<EventInfo> event) {
            // Each line is held back until it is known whether it needs a trailing comma.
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
