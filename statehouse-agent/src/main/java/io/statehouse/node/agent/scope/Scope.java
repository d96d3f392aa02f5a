package io.statehouse.node.agent.scope;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.proto.agent.DocumentContract.DocumentInfo;
import io.statehouse.proto.agent.DocumentContract.DocumentRef;
import io.statehouse.proto.agent.DocumentContract.StateOwner;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The owner of a document: an agent, a guild, or the whole namespace.
 *
 * @param home the agent that stores it. A guild's documents share one, so that the guild has one history
 */
record Scope(
        StateOwner owner,
        @Nullable String guildId,
        @Nullable String agentId,
        Agent home) {
    static Scope of(MethodCall call, DocumentRef ref) {
        StateOwner owner = Objects.requireNonNullElse(ref.stateOwner(), StateOwner.GUILD);
        if (owner == StateOwner.GLOBAL) {
            return new Scope(owner, null, null, call.agent(ReservedKeys.GLOBAL_DOCUMENT));
        }
        String guildId = requireName("guild_id", ref.guildId());
        String agentId = owner == StateOwner.AGENT ? requireName("agent_id", ref.agentId()) : null;
        return new Scope(owner, guildId, agentId, home(call, guildId));
    }

    private static String requireName(String parameter, @Nullable String value) {
        if (value == null || value.isEmpty()) {
            throw Refusals.invalid(parameter, value == null ? "missing" : "empty");
        }
        return value;
    }

    static Agent home(MethodCall call, String guildId) {
        return call.agent(ReservedKeys.GUILD + guildId);
    }

    Key key() {
        return home.key(LayerKeys.DOCUMENTS + (agentId == null ? owner.word() : "agent/" + agentId));
    }

    /** Returns the key that exists while a guild is paused. */
    static Key paused(Agent home) {
        return home.key("paused");
    }

    DocumentInfo describe(JsonObject state, long version, long wallMillis) {
        return new DocumentInfo(owner, guildId, agentId, ContractCodec.members(state), version, wallMillis);
    }
}
