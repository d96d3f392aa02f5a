package io.statehouse.statemachine.command;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The data that one erasure removes. Immutable. */
public final class ErasureScope {
    private final String namespace;
    private final List<ErasureTarget> targets;
    private final boolean withNames;

    /** Positions of the targets, by agent and key. Those that cover many keys are under the empty key, a namespace under the empty agent. */
    private final Map<String, Map<String, List<Integer>>> index = new LinkedHashMap<>();

    /** Creates a scope; {@code withNames} also removes the names of the keys and agents whose whole history it covers. */
    public ErasureScope(String namespace, List<ErasureTarget> targets, boolean withNames) {
        this.namespace = namespace;
        this.targets = List.copyOf(targets);
        this.withNames = withNames;
        for (int position = 0; position < targets.size(); position++) {
            ErasureTarget target = targets.get(position);
            index.computeIfAbsent(target.agent(), agent -> new LinkedHashMap<>())
                    .computeIfAbsent(
                            target.kind() == ErasureTarget.Kind.PREFIX ? "" : target.name(), name -> new ArrayList<>())
                    .add(position);
        }
    }

    public String namespace() {
        return namespace;
    }

    public List<ErasureTarget> targets() {
        return targets;
    }

    public boolean withNames() {
        return withNames;
    }

    /** Returns the positions of the targets that cover a version of a key. */
    public List<Integer> covering(Key key, long version) {
        return candidates(key)
                .filter(position -> targets.get(position).covers(key, version))
                .toList();
    }

    /** Whether a version of a key is erased. */
    public boolean covers(Key key, long version) {
        return candidates(key).anyMatch(position -> targets.get(position).covers(key, version));
    }

    /** Whether the name of a key is erased. */
    public boolean coversName(Key key) {
        return withNames
                && candidates(key)
                        .map(targets::get)
                        .anyMatch(target -> target.isWholeHistory() && target.covers(key, 0));
    }

    /** Returns the key that replaces one whose name is erased. It keeps the agent id unless the whole agent is erased. */
    public Key placeholderOf(Key key) {
        Agent agent = key.agent();
        boolean isWhole = candidates(key).map(targets::get).anyMatch(target -> target.coversAll(agent.id()));
        return new Agent(agent.timeline(), namespace, isWhole ? "" : agent.id()).key("");
    }

    /** Returns the distinct agent ids in the order of the targets; a single empty id stands for the whole namespace. */
    public List<String> agents() {
        return index.containsKey("") ? List.of("") : List.copyOf(index.keySet());
    }

    /** Returns the targets that name an agent. */
    public List<ErasureTarget> targetsOf(String agent) {
        return index.getOrDefault(agent, Map.of()).values().stream()
                .flatMap(List::stream)
                .map(targets::get)
                .toList();
    }

    /** Validates the scope against the rules. */
    public void check(FieldRules rules) {
        rules.id("namespace", namespace);
        rules.require(!targets.isEmpty(), "targets", "is empty");
        rules.atMost("erasureTargetsMax", Limits.ERASURE_TARGETS_MAX, targets.size());
        rules.atMost("erasureBytesMax", Limits.ERASURE_BYTES_MAX, bytes());
        long wide = targets.stream()
                .filter(target -> target.kind() == ErasureTarget.Kind.PREFIX
                        || target.name().isEmpty())
                .count();
        rules.atMost("erasureRangesMax", Limits.ERASURE_RANGES_MAX, wide);
        targets.forEach(target -> target.check(rules));
    }

    /** Returns an upper bound of the scope's size in a log entry. */
    long bytes() {
        return Sizes.of(namespace)
                + targets.stream()
                        .mapToLong(target -> Sizes.PART + Sizes.of(target.agent()) + Sizes.of(target.name()))
                        .sum();
    }

    private Stream<Integer> candidates(Key key) {
        if (!key.agent().namespace().equals(namespace)) {
            return Stream.empty();
        }
        String agent = key.agent().id();
        String list = KeyOperation.Append.listOf(key.name());
        return Stream.of(
                        listed("", ""),
                        listed(agent, ""),
                        listed(agent, key.name()),
                        list == null ? List.<Integer>of() : listed(agent, list))
                .flatMap(List::stream);
    }

    private List<Integer> listed(String agent, String name) {
        return index.getOrDefault(agent, Map.of()).getOrDefault(name, List.of());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ErasureScope scope
                && namespace.equals(scope.namespace)
                && targets.equals(scope.targets)
                && withNames == scope.withNames;
    }

    @Override
    public int hashCode() {
        return Objects.hash(namespace, targets, withNames);
    }

    /** Leaves out the targets, so that no log line can hold an erased name. */
    @Override
    public String toString() {
        return targets.size() + " targets in " + namespace;
    }
}
