package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.totals.CountedCall;
import io.statehouse.proto.agent.ReviewContract.CallKind;
import io.statehouse.proto.agent.RunContract;
import java.util.List;
import java.util.stream.Stream;

/**
 * Counts a model call whose event has the key of another worker's call for the same request.
 *
 * <p>The provider bills both, so the commit that drops the second event records its usage as {@code llm_duplicate}. A worker that
 * learns of the conflict then records its response under a longer key, and that copy is not counted again.
 */
final class DuplicateCalls {
    /** The keys of a step's events begin with this many common segments. */
    private static final int STEP_SEGMENTS = 3;

    private DuplicateCalls() {}

    /** Adds the usage of an event whose key is taken, unless the event is a retry of the stored one. */
    static void addIfDistinct(SessionChange change, String key, NewEvent event) {
        if (!key.startsWith(RunContract.MODEL_CALL_PREFIX)) {
            return;
        }
        DocumentBuilder sent = event.withReadablePayload(change);
        DocumentBuilder payload = sent.object("payload");
        if (CountedCall.kindOf(sent) != CallKind.MODEL
                || payload.text("run").isEmpty()
                || RunEvents.committedWith(change.view(), change.keys(), key)
                        .map(DocumentBuilder::toText)
                        .anyMatch(event.toDoc().toText()::equals)) {
            return;
        }
        String ownKey = duplicateKey(key, event);
        DocumentBuilder note = DocumentBuilder.empty()
                .with("v", 1)
                .with("key", ownKey)
                .with("agent", payload.text("agent"))
                .with("run", payload.text("run"));
        Stream.of("node", "subgraph").filter(payload::has).forEach(name -> note.with(name, payload.text(name)));
        change.addEvent(ownKey, new NewEvent(CountedCall.DUPLICATE, note.toNode(), null, event.metadata()));
    }

    /** Returns whether a new event is the copy of a response whose usage is recorded already. */
    static boolean isCounted(SessionChange change, String key, NewEvent event) {
        return key.startsWith(RunContract.MODEL_CALL_PREFIX)
                && key.contains("/response/")
                && change.hasEvent(duplicateKey(key, event));
    }

    /** A copy has another payload, so a call is identified by its metadata, which includes its duration. */
    private static String duplicateKey(String key, NewEvent event) {
        List<String> segments = List.of(key.split("/", -1));
        String step = String.join("/", segments.subList(0, Math.min(STEP_SEGMENTS, segments.size())));
        return step + "/duplicate/" + EventKeys.hash(event.metadata().toText());
    }
}
