package io.statehouse.node.erasure;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.totals.ReviewKeys;
import io.statehouse.node.reserved.SessionIndexKeys;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Recognizes a label in a commit whose values retention has removed.
 *
 * <p>The commit that starts a run adds to the totals of its labels. Their key names end with the hashes of a label's name and value, and
 * retention keeps key names.
 */
final class LabelTraces {
    /** The value of the label to whose totals a commit has added. */
    enum Value {
        SAME,
        OTHER
    }

    private final String namePart;
    private final String ending;

    LabelTraces(RequestedTarget.Label label) {
        this.namePart = "/" + hash(label.name()) + "/";
        this.ending = namePart + hash(label.value());
    }

    /** Returns nothing for a commit of several sessions, such as an import, because its totals may be those of any of them. */
    Set<Value> in(CommittedTransaction commit) {
        if (!AgentCommits.isOfOneSession(commit)) {
            return Set.of();
        }
        return commit.events().stream()
                .map(KeyEvent::key)
                .filter(key -> ReviewKeys.isOfLabel(key) && key.name().contains(namePart))
                .map(key -> key.name().endsWith(ending) ? Value.SAME : Value.OTHER)
                .collect(Collectors.toSet());
    }

    private static String hash(String text) {
        return SessionIndexKeys.hash(DocumentBuilder.strings(List.of(text)));
    }
}
