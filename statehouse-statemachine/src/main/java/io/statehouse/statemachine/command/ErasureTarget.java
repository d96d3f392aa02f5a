package io.statehouse.statemachine.command;

import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;

/**
 * A set of keys that an erasure covers, on all timelines of a namespace.
 *
 * @param agent empty for {@link Kind#NAMESPACE}
 * @param name the key or prefix; empty for a namespace or an agent
 * @param sparedVersion for {@link Kind#PAST}, the first version on main that stays; 0 = the current one when the erasure begins
 */
public record ErasureTarget(Kind kind, String agent, String name, long sparedVersion) {
    /** Stored by ordinal, so new kinds go at the end. */
    public enum Kind {
        NAMESPACE,
        AGENT,
        PREFIX,
        KEY,
        /** All versions of a key, except the current and later ones on main. */
        PAST
    }

    public static ErasureTarget namespace() {
        return new ErasureTarget(Kind.NAMESPACE, "", "", 0);
    }

    public static ErasureTarget agent(String agent) {
        return new ErasureTarget(Kind.AGENT, agent, "", 0);
    }

    public static ErasureTarget prefix(String agent, String prefix) {
        return new ErasureTarget(Kind.PREFIX, agent, prefix, 0);
    }

    public static ErasureTarget key(String agent, String key) {
        return new ErasureTarget(Kind.KEY, agent, key, 0);
    }

    public static ErasureTarget past(String agent, String key) {
        return new ErasureTarget(Kind.PAST, agent, key, 0);
    }

    public ErasureTarget sparing(long version) {
        return new ErasureTarget(kind, agent, name, version);
    }

    /** Whether the target covers a version of a key in its namespace. */
    public boolean covers(Key key, long version) {
        if (kind != Kind.NAMESPACE && !agent.equals(key.agent().id())) {
            return false;
        }
        return switch (kind) {
            case NAMESPACE, AGENT -> true;
            case PREFIX -> key.name().startsWith(name);
            case KEY -> key.name().equals(name);
            case PAST ->
                key.name().equals(name)
                        && (version < sparedVersion || !key.agent().timeline().equals(TimelineId.MAIN));
        };
    }

    /** Whether the target covers all keys of an agent. */
    public boolean coversAll(String agentId) {
        return kind == Kind.NAMESPACE || (kind == Kind.AGENT && agent.equals(agentId));
    }

    void check(FieldRules rules) {
        if (kind != Kind.NAMESPACE) {
            rules.id("agent_id", agent);
        }
        if (kind != Kind.NAMESPACE && kind != Kind.AGENT) {
            rules.text(
                    kind == Kind.PREFIX ? "prefix" : "key",
                    name,
                    "keyBytesMax",
                    rules.limits().keyBytesMax());
        }
    }
}
