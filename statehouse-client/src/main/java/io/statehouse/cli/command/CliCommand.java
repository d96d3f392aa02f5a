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

/** A command that does its work with the session of the program. */
public abstract class CliCommand implements Callable<Integer> {
    // Statehousectl sets it before the command runs.
    @SuppressWarnings("NullAway.Init")
    public CommandContext session;

    /** How the program ends unless an exception is thrown. */
    public CommandExit exit = CommandExit.OK;

    public abstract void run() throws IOException, InterruptedException;

    /** Says what was done: in JSON, or in a sentence for people. */
    public final void printResult(Object json, String sentence) {
        if (session.isJson()) {
            session.output().line(json);
        } else {
            session.output().success(sentence);
        }
    }

    /** Shows what was found: a line of JSON for each, or a table for people, or a sentence if it is nothing. */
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

    /** Shows names: one JSON object that begins as given, or a heading, a line for each and their number. */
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

    /** The last events that a query finds, the oldest first: held in memory, because they arrive newest first. */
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
