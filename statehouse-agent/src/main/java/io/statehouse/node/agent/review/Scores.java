package io.statehouse.node.agent.review;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.run.RunListing;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.RunEvents;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.SessionDecision;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.agent.ReviewContract;
import io.statehouse.proto.agent.ReviewContract.RunScore;
import io.statehouse.proto.agent.ReviewContract.ScoreFilter;
import io.statehouse.proto.agent.ReviewContract.ScoreRun;
import io.statehouse.proto.agent.ReviewContract.ScoredRun;
import io.statehouse.proto.agent.RunContract.RecordEvents;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode.JsonNumber;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Appends score events, and keeps each run's current scores in one key for searches. */
final class Scores {
    private static final int PER_RUN_MAX = 32;
    private static final int NAME_CHARS_MAX = 256;
    private static final int COMMENT_CHARS_MAX = 4_096;

    private Scores() {}

    static List<RunScore> of(StateView view, EventKeys keys, String runHash) {
        return stored(view.find(keys.runScores(runHash)))
                .map(score -> new RunScore(
                        score.text("name"),
                        score.decimal("value"),
                        score.optionalText("comment"),
                        score.optionalText("author")))
                .toList();
    }

    static boolean matches(RunScore score, ScoreFilter filter) {
        return (filter.name() == null || filter.name().equals(score.name()))
                && (filter.min() == null || score.value().compareTo(filter.min()) >= 0)
                && (filter.max() == null || score.value().compareTo(filter.max()) <= 0);
    }

    static ScoredRun score(MethodCall call, ScoreRun request) {
        String sessionId = request.sessionId();
        String key = ReviewContract.SCORE_EVENT + "/" + call.newId();
        DocumentBuilder score = DocumentBuilder.empty();
        addText(score, "name", request.name(), NAME_CHARS_MAX);
        score.with("value", new JsonNumber(request.value().toPlainString()));
        addText(score, "comment", request.comment(), COMMENT_CHARS_MAX);
        addText(score, "author", call.rights().author("author", request.author()), NAME_CHARS_MAX);
        var decision = new SessionDecision(
                call, sessionId, new RecordEvents(sessionId, null, null, null, null, null, null, null));
        SessionDecision.Result<ScoredRun> result = decision.commit(
                change -> new ScoredRun(sessionId, decide(change, request.runId(), key, score), 0), (done, present) -> {
                    DocumentBuilder payload = RunEvents.payload(present, EventKeys.of(call, sessionId), key);
                    return new ScoredRun(
                            sessionId,
                            payload == null ? null : payload.optionalText("run"),
                            done.versions().getLast());
                });
        return result.events().isEmpty()
                ? result.answer()
                : new ScoredRun(
                        sessionId,
                        result.answer().runId(),
                        Objects.requireNonNull(result.recorded()).eventCount());
    }

    private static void addText(DocumentBuilder score, String name, @Nullable String text, int charsMax) {
        if (text == null || text.isEmpty()) {
            return;
        }
        int length = text.codePointCount(0, text.length());
        if (length > charsMax) {
            throw Refusals.invalid(name, length + " characters long; shorten it to " + charsMax);
        }
        score.with(name, text);
    }

    /** Returns the id of the scored run, or null if the session has none. */
    private static @Nullable String decide(
            SessionChange change, @Nullable String runId, String key, DocumentBuilder score) {
        StoredRun run = runId == null
                ? RunListing.latest(change.view(), change.keys())
                : StoredRun.find(change.view(), change.keys(), runId);
        if (run == null && runId != null) {
            throw MethodCall.notFound("run", runId);
        }
        DocumentBuilder payload =
                DocumentBuilder.empty().with("v", 1).with("key", key).with("agent", run == null ? "" : run.agent());
        if (run != null) {
            payload.with("run", run.id());
            replace(change, change.keys().runScores(run.hash()), score);
        }
        score.toNode().members().forEach(payload::with);
        change.addEvent(key, ReviewContract.SCORE_EVENT, payload);
        return run == null ? null : run.id();
    }

    private static void replace(SessionChange change, Key key, DocumentBuilder score) {
        List<DocumentBuilder> others = stored(change.watch(key))
                .filter(other -> !other.text("name").equals(score.text("name"))
                        || !other.text("author").equals(score.text("author")))
                .toList();
        Stream<DocumentBuilder> newest =
                Stream.concat(others.stream(), Stream.of(score)).skip(Math.max(0, others.size() + 1 - PER_RUN_MAX));
        change.put(
                key,
                DocumentBuilder.empty()
                        .with("scores", DocumentBuilder.list(newest))
                        .toNode());
    }

    private static Stream<DocumentBuilder> stored(@Nullable StoredEntry entry) {
        DocumentBuilder stored = Keys.document(entry);
        return stored == null ? Stream.of() : stored.items("scores").stream().map(DocumentBuilder::of);
    }
}
