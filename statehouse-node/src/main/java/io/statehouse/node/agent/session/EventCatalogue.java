package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.IdLists;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.error.Refusals;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Lists event sessions: the newest ones for people, and all of them for exports. */
public final class EventCatalogue {
    private static final int LISTED = 100;
    private static final int LISTED_MAX = 1_000;

    private EventCatalogue() {}

    public static Map<String, Method> all() {
        return Map.of(
                "events.list_sessions",
                new Method(false, List.of("limit", "offset", "labels", "from_time", "to_time"), EventCatalogue::list),
                "events.session_ids",
                new Method(false, List.of("from", "limit"), EventCatalogue::ids));
    }

    /** Lists the sessions that match, newest first; offset and limit apply to the matches. */
    private static JsonNode list(MethodCall ask, Params params) {
        long limit = params.whole("limit", LISTED, LISTED_MAX);
        long offset = params.whole("offset", 0, Integer.MAX_VALUE);
        JsonObject labels = params.optionalObject("labels");
        Filter filter = new Filter(
                labels == null ? JsonObject.EMPTY : labels,
                EventReads.time(params, "from_time", Long.MIN_VALUE),
                EventReads.time(params, "to_time", Long.MAX_VALUE));
        return ask.read(view -> DocumentBuilder.list(matching(ask, view, filter, offset + limit)
                .skip(offset)
                .limit(limit)
                .map(match -> EventKeys.of(ask, match.listed().id()))
                .map(keys -> EventMethods.shown(view, keys, Objects.requireNonNull(ask.find(view, keys.session()))))
                .toList()));
    }

    /** Labels that a session must have, and the span in which it was created, both ends included. */
    private record Filter(JsonObject labels, long fromMillis, long toMillis) {
        boolean holds(DocumentBuilder session) {
            long created = SessionIndex.createdMillis(session);
            return created >= fromMillis
                    && created <= toMillis
                    && session.object("labels")
                            .toNode()
                            .members()
                            .entrySet()
                            .containsAll(labels.members().entrySet());
        }
    }

    private record Match(SessionIndex.Listed listed, long createdMillis) {}

    /** Returns at least the first {@code wanted} matches, in commit order, or by creation time if that is the only filter. */
    private static Stream<Match> matching(MethodCall ask, StateView view, Filter filter, long wanted) {
        SessionIndex index = new SessionIndex(view, EventKeys.catalogue(ask));
        // Merges of earlier releases may have listed an id twice.
        Set<String> seen = new HashSet<>();
        Function<SessionIndex.Listed, Stream<Match>> match = listed -> {
            if (ask.caller().isLate()) {
                throw Refusals.notReady("the search for sessions did not end in time; allow a longer timeout");
            }
            DocumentBuilder session =
                    Keys.document(view, EventKeys.of(ask, listed.id()).session());
            return session != null && filter.holds(session) && seen.add(listed.id())
                    ? Stream.of(new Match(listed, SessionIndex.createdMillis(session)))
                    : Stream.empty();
        };
        if (!filter.labels().members().isEmpty()) {
            return Stream.of(index.unindexed(), index.labelled(filter.labels()))
                    .flatMap(half -> half)
                    .flatMap(match);
        }
        if (filter.fromMillis() == Long.MIN_VALUE && filter.toMillis() == Long.MAX_VALUE) {
            return index.all().flatMap(match);
        }
        List<Match> found = new ArrayList<>(index.unindexed().flatMap(match).toList());
        index.created(filter.fromMillis(), filter.toMillis())
                .flatMap(match)
                .limit(wanted)
                .forEach(found::add);
        return found.stream()
                .sorted(Comparator.comparingLong(Match::createdMillis)
                        .thenComparingLong(one -> one.listed().number())
                        .reversed());
    }

    /**
     * The ids of sessions that are there, the oldest first. Pages go by a number that a session keeps, so none is left out when
     * others are begun or deleted meanwhile; one may be empty and not be the last.
     */
    private static JsonNode ids(MethodCall ask, Params params) {
        long first = Math.max(1, params.whole("from", 0, Long.MAX_VALUE));
        long limit = params.limit(LISTED_MAX, LISTED_MAX);
        return ask.read(view -> {
            long newest = Keys.version(view, EventKeys.catalogue(ask));
            long last = Math.min(newest, first + limit - 1);
            List<String> ids = IdLists.ids(view, EventKeys.catalogue(ask), LongStream.rangeClosed(first, last))
                    .distinct()
                    .filter(id -> Keys.hasValue(view, EventKeys.of(ask, id).session()))
                    .toList();
            return DocumentBuilder.empty()
                    .with("ids", DocumentBuilder.strings(ids))
                    .with("next", last < newest ? new JsonNumber(Long.toString(last + 1)) : null)
                    .toNode();
        });
    }
}
