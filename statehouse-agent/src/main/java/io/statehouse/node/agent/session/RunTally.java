package io.statehouse.node.agent.session;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.totals.Sums;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.Set;

/**
 * The sums of one run's calls, and the tools that it called. Commits add to it without a condition.
 *
 * @param lastCallMillis the time of the last change; 0 if there was none
 */
public record RunTally(Sums sums, Set<String> tools, long lastCallMillis) {
    private static final int TOOLS_MAX = 256;

    public static RunTally read(StateView view, EventKeys keys, String runHash) {
        StoredEntry entry = view.find(keys.runTally(runHash));
        DocumentBuilder stored = Keys.document(entry);
        return entry == null || stored == null
                ? new RunTally(new Sums(), Set.of(), 0)
                : new RunTally(
                        Sums.parse(stored.toNode()),
                        stored.object("tools").toNode().members().keySet(),
                        entry.wallMillis());
    }

    /** Returns the write that adds calls and tools, or none if they change nothing. */
    List<KeyOperation> add(Key key, Sums added, Set<String> called) {
        List<String> newTools = called.stream()
                .filter(tool -> !tools.contains(tool))
                .limit(Math.max(0, TOOLS_MAX - tools.size()))
                .toList();
        DocumentBuilder amounts = added.toDocument();
        if (!newTools.isEmpty()) {
            DocumentBuilder names = DocumentBuilder.empty();
            newTools.forEach(tool -> names.with(tool, 1));
            amounts.with("tools", names);
        }
        return added.isZero() && newTools.isEmpty()
                ? List.of()
                : List.of(new KeyOperation.Edit(key, KeyOperation.Change.ADD, amounts.toJson()));
    }
}
