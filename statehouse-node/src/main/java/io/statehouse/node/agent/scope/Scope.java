package io.statehouse.node.agent.scope;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The owner of a document: an agent, a guild, or all agents of the namespace. All documents of a guild are keys of one agent of the core, so
 * that the guild has one history.
 */
record Scope(
        String owner, @Nullable String guildId, @Nullable String agentId, Agent home) {
    private static final List<String> OWNERS = List.of("agent", "guild", "global");

    static Scope of(MethodCall ask, Params params) {
        String owner = params.word("state_owner", OWNERS, "guild");
        if (owner.equals("global")) {
            return new Scope(owner, null, null, ask.agent(LayerKeys.GLOBAL));
        }
        String guildId = params.name("guild_id");
        String agentId = owner.equals("agent") ? params.name("agent_id") : null;
        return new Scope(owner, guildId, agentId, home(ask, guildId));
    }

    /** The agent whose keys a guild's documents are. */
    static Agent home(MethodCall ask, String guildId) {
        return ask.agent(LayerKeys.GUILD + guildId);
    }

    Key key() {
        return home.key(LayerKeys.DOCUMENTS + (agentId == null ? owner : "agent/" + agentId));
    }

    /** There while the guild is paused. */
    static Key paused(Agent home) {
        return home.key("paused");
    }

    DocumentBuilder head() {
        return DocumentBuilder.empty()
                .with("state_owner", owner)
                .with("guild_id", guildId)
                .with("agent_id", agentId);
    }
}
