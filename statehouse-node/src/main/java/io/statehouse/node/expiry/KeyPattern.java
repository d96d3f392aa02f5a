package io.statehouse.node.expiry;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A pattern with which a thread marker names keys, split at its slashes.
 *
 * <p>The segment {@code *} matches any one segment, {@code #} the number of a list item, and a final {@code **} one or more segments.
 */
record KeyPattern(List<String> segments) {
    /** No pattern matches the markers or the sweep's own key. */
    private static final String OWN_KEYS = "0/statehouse-";

    private static final String REST = "**";
    private static final Set<String> WILDCARDS = Set.of("*", "#", REST);
    private static final Pattern ITEM_NUMBER = Pattern.compile("\\d{19}");

    static KeyPattern of(String text) {
        return new KeyPattern(List.of(text.split("/", -1)));
    }

    boolean matches(String name) {
        boolean isOpen = segments.getLast().equals(REST);
        String[] parts = name.split("/", isOpen ? segments.size() : -1);
        if (parts.length != segments.size() || name.startsWith(OWN_KEYS)) {
            return false;
        }
        for (int index = 0; index < parts.length; index++) {
            String part = parts[index];
            boolean fits = switch (segments.get(index)) {
                case "*", REST -> true;
                case "#" -> ITEM_NUMBER.matcher(part).matches();
                default -> segments.get(index).equals(part);
            };
            if (!fits) {
                return false;
            }
        }
        return true;
    }

    /** Returns the matching keys that have a value. */
    Stream<Key> find(IdleState state, Agent agent) {
        List<String> literal =
                segments.stream().takeWhile(one -> !WILDCARDS.contains(one)).toList();
        String start = String.join("/", literal);
        Stream<Key> candidates = literal.size() == segments.size()
                ? Stream.of(agent.key(start)).filter(state::has)
                : state.keys(agent, literal.isEmpty() ? "" : start + "/");
        return candidates.filter(key -> matches(key.name()));
    }
}
