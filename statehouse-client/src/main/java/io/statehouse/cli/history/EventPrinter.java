package io.statehouse.cli.history;

import io.statehouse.cli.command.CommandContext;
import io.statehouse.cli.output.EventLines;
import io.statehouse.client.Event;

/** Prints events in the selected format, and counts them. */
final class EventPrinter {
    private final CommandContext session;
    private final boolean isVerbose;
    private long printed;

    EventPrinter(CommandContext session, boolean isVerbose) {
        this.session = session;
        this.isVerbose = isVerbose;
    }

    void print(Event event) {
        var output = session.output();
        if (session.isJson()) {
            output.line(isVerbose ? EventLines.jsonInFull(event) : EventLines.json(event));
        } else {
            output.lines(isVerbose ? EventLines.verbose(event, printed) : EventLines.brief(event));
        }
        printed++;
    }

    long printed() {
        return printed;
    }

    /** Prints a message if there were no events, except in JSON mode, where the output stays empty. */
    void end(String agent) {
        if (printed == 0 && !session.isJson()) {
            String whose = agent.isEmpty() ? "namespace '" + session.namespace() + "'" : "agent '" + agent + "'";
            session.output().line("No events found for " + whose);
        }
    }
}
