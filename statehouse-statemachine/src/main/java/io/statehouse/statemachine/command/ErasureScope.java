package io.statehouse.statemachine.command;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import java.util.List;

/**
 * The data that one erasure removes.
 *
 * @param withNames also removes the names of the keys and of whole agents, except for targets that spare a version
 */
public record ErasureScope(String namespace, List<ErasureTarget> targets, boolean withNames) {
    public ErasureScope {
        targets = List.copyOf(targets);
    }

    /** Whether a version of a key is erased. */
    public boolean covers(Key key, long version) {
        return key.agent().namespace().equals(namespace)
                && targets.stream().anyMatch(target -> target.covers(key, version));
    }

    /** Whether the name of a key is erased. */
    public boolean coversName(Key key) {
        return withNames
                && key.agent().namespace().equals(namespace)
                && targets.stream()
                        .anyMatch(target -> target.kind() != ErasureTarget.Kind.PAST && target.covers(key, 0));
    }

    /** Returns the key that replaces one whose name is erased. It keeps the agent id unless the whole agent is erased. */
    public Key placeholderOf(Key key) {
        Agent agent = key.agent();
        boolean isWhole = targets.stream().anyMatch(target -> target.coversAll(agent.id()));
        return new Agent(agent.timeline(), namespace, isWhole ? "" : agent.id()).key("");
    }

    /** Returns the distinct agent ids in the order of the targets; a single empty id stands for the whole namespace. */
    public List<String> agents() {
        return targets.stream().anyMatch(target -> target.kind() == ErasureTarget.Kind.NAMESPACE)
                ? List.of("")
                : targets.stream().map(ErasureTarget::agent).distinct().toList();
    }

    /** States the rules that the scope must meet. */
    public void check(FieldRules rules) {
        rules.id("namespace", namespace);
        rules.require(!targets.isEmpty(), "targets", "is empty");
        rules.atMost("erasureTargetsMax", Limits.ERASURE_TARGETS_MAX, targets.size());
        targets.forEach(target -> target.check(rules));
    }
}
