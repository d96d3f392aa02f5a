package io.statehouse.cli.history;

import io.statehouse.cli.command.CommandContext;
import io.statehouse.client.Event;
import io.statehouse.client.StatehouseException.Unavailable;
import io.statehouse.client.Watch;
import io.statehouse.client.WatchQuery;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Prints commits as they happen until its output is closed, and survives the loss of nodes. */
final class LiveTail {
    /** Interval between checks for a closed stdout while no events arrive. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final CommandContext session;
    private final EventPrinter printer;
    private final long eventsMax;
    private boolean isConnected = true;

    /** Creates a tail that stops after {@code eventsMax} events. */
    LiveTail(CommandContext session, EventPrinter printer, long eventsMax) {
        this.session = session;
        this.printer = printer;
        this.eventsMax = eventsMax;
    }

    void follow(WatchQuery query) {
        WatchQuery rest = query;
        while (isWanted()) {
            try (Watch watch = session.client().watch(rest)) {
                try {
                    print(watch);
                } finally {
                    rest = watch.resumeTs() > 0 ? rest.from(watch.resumeTs()) : rest;
                }
            } catch (Unavailable e) {
                if (isConnected) {
                    session.output().remark("the cluster is not responding (" + e.getMessage() + "); still trying");
                }
                isConnected = false;
            }
        }
    }

    private void print(Watch watch) {
        while (isWanted()) {
            @Nullable Event event = watch.poll(POLL_INTERVAL);
            if (event != null) {
                isConnected = true;
                printer.print(event);
            }
        }
    }

    private boolean isWanted() {
        return printer.printed() < eventsMax
                && !session.output().isAbandoned()
                && !Thread.currentThread().isInterrupted();
    }
}
