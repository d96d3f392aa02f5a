package io.statehouse.statemachine.command;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TimelineId;

/**
 * A set of keys that an erasure covers, within a namespace. All kinds but {@link Kind#VERSION} cover every timeline.
 *
 * @param agent empty for {@link Kind#NAMESPACE}
 * @param name the key or prefix; empty for a namespace or an agent
 * @param version for {@link Kind#VERSION}, its number; for {@link Kind#PAST}, the first version on main that stays, or 0 for the
 *     current one when the erasure begins
 * @param timeline for {@link Kind#VERSION}, where it was written
 * @param commitTs for {@link Kind#VERSION}, the commit that wrote it
 */
public record ErasureTarget(
        Kind kind, String agent, String name, long version, TimelineId timeline, CommitTs commitTs) {
    /** Stored by ordinal, so new kinds go at the end. */
    public enum Kind {
        NAMESPACE,
        AGENT,
        PREFIX,
        KEY,
        /** All versions of a key, except the current and later ones on main. */
        PAST,
        /** One version on one timeline. Finding it does not require a walk over the agent's history. */
        VERSION,
        /** A key, and the keys that are its items if it is a list. */
        LIST
    }

    private ErasureTarget(Kind kind, String agent, String name, long version) {
        this(kind, agent, name, version, TimelineId.MAIN, CommitTs.ZERO);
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

    public static ErasureTarget list(String agent, String key) {
        return new ErasureTarget(Kind.LIST, agent, key, 0);
    }

    public static ErasureTarget past(String agent, String key) {
        return new ErasureTarget(Kind.PAST, agent, key, 0);
    }

    public static ErasureTarget version(Key key, long version, CommitTs commitTs) {
        return new ErasureTarget(
                Kind.VERSION, key.agent().id(), key.name(), version, key.agent().timeline(), commitTs);
    }

    /** Whether the target covers all versions of its keys, so that their names can go too. */
    public boolean isWholeHistory() {
        return kind != Kind.PAST && kind != Kind.VERSION;
    }

    public ErasureTarget sparing(long version) {
        return new ErasureTarget(kind, agent, name, version);
    }

    public boolean isOneKey() {
        return kind == Kind.KEY || kind == Kind.PAST || kind == Kind.VERSION;
    }

    /** Whether the target covers a version of a key in its namespace. */
    public boolean covers(Key key, long number) {
        if (kind != Kind.NAMESPACE && !agent.equals(key.agent().id())) {
            return false;
        }
        return switch (kind) {
            case NAMESPACE, AGENT -> true;
            case PREFIX -> key.name().startsWith(name);
            case KEY -> key.name().equals(name);
            case LIST -> key.name().equals(name) || name.equals(KeyOperation.Append.listOf(key.name()));
            case VERSION ->
                key.name().equals(name)
                        && number == version
                        && key.agent().timeline().equals(timeline);
            case PAST ->
                key.name().equals(name)
                        && (number < version || !key.agent().timeline().equals(TimelineId.MAIN));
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
