package io.statehouse.memory;

import java.util.HexFormat;

/**
 * Maps a framework's conversation and thread IDs to agent IDs. A leading {@code @} is reserved for system agents, so a
 * leading {@code @} or {@code %} is percent-encoded.
 */
public final class AgentNames {
    private AgentNames() {}

    /**
     * {@return the agent ID for a conversation or thread}
     *
     * @param id the framework's ID
     */
    public static String of(String id) {
        return id.startsWith("@") || id.startsWith("%")
                ? "%" + HexFormat.of().withUpperCase().toHexDigits((byte) id.charAt(0)) + id.substring(1)
                : id;
    }

    /**
     * {@return the framework's ID for an agent, reversing {@link #of}}
     *
     * @param agent the agent ID
     */
    public static String idOf(String agent) {
        return agent.startsWith("%") ? (char) HexFormat.fromHexDigits(agent, 1, 3) + agent.substring(3) : agent;
    }
}
