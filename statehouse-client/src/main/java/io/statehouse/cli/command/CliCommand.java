package io.statehouse.cli.command;

import io.statehouse.cli.output.Columns;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.Event;
import io.statehouse.client.Replay;
import io.statehouse.client.ReplayQuery;
import io.statehouse.proto.text.Printable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;

/** Base class of the commands, with access to the shared context and helpers for output. */
public abstract class CliCommand implements Callable<Integer> {
    // Statehousectl sets it before the command runs.
    @SuppressWarnings("NullAway.Init")
    public CommandContext session;

    /** The exit code, unless the command throws. */
    public CommandExit exit = CommandExit.OK;

    public abstract void run() throws IOException, InterruptedException;

    /** Prints a result as JSON or as a sentence, depending on {@code --json}. */
    public final void printResult(Object json, String sentence) {
        if (session.isJson()) {
            session.output().line(json);
        } else {
            session.output().success(sentence);
        }
    }

    /** Prints items as JSON Lines with {@code --json}; otherwise as a table, or {@code ifNone} if there are none. */
    public final <T> void list(
            List<T> found,
            Function<T, Object> json,
            String ifNone,
            List<String> columns,
            Function<T, List<String>> row) {
        if (session.isJson()) {
            found.forEach(each -> session.output().line(json.apply(each)));
        } else if (found.isEmpty()) {
            session.output().line(ifNone);
        } else {
            session.output().lines(Columns.of(columns, found, row));
        }
    }

    /** Prints names: added to the object {@code json} with {@code --json}, otherwise as a list with a total. */
    public final void names(JsonLine json, String kind, Iterable<String> names, String heading, String ifNone) {
        if (session.isJson()) {
            List<String> all = new ArrayList<>();
            names.forEach(all::add);
            session.output().line(json.texts(kind, all).number("total", all.size()));
            return;
        }
        long total = 0;
        for (String name : names) {
            if (total++ == 0) {
                session.output().line(heading);
            }
            session.output().line("  - " + Printable.name(name));
        }
        session.output().line(total == 0 ? ifNone : "Total: " + total);
    }

    /** Returns the last events of a query, oldest first. They are buffered because they arrive newest first. */
    public final Deque<Event> lastEvents(ReplayQuery query, long eventsMax) {
        Deque<Event> oldestFirst = new ArrayDeque<>();
        try (Replay replay = session.client().replay(query.newest(eventsMax))) {
            replay.forEachRemaining(oldestFirst::addFirst);
        }
        return oldestFirst;
    }

    @Override
    public final Integer call() throws IOException, InterruptedException {
        run();
        return exit.number();
    }
}
