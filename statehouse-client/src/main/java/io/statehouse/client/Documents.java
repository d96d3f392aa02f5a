package io.statehouse.client;

import io.statehouse.proto.agent.DocumentContract;
import io.statehouse.proto.agent.DocumentContract.CheckpointRef;
import io.statehouse.proto.agent.DocumentContract.DocumentRef;
import io.statehouse.proto.agent.DocumentContract.GuildRef;
import io.statehouse.proto.agent.DocumentContract.StateOwner;
import java.time.Instant;

/**
 * Shared documents: one versioned JSON object per agent, per guild (a group of agents) and per namespace. Obtain an
 * instance from {@link StatehouseClient#documents()}.
 */
public final class Documents {
    private final AgentClient agents;

    Documents(AgentClient agents) {
        this.agents = agents;
    }

    /**
     * A version of a document.
     *
     * @param value the document; after a read of a path, the part at that path
     * @param version the version, which each change increases; 0 if the document does not exist
     * @param time the time of that change
     * @param isLatest whether this was the current version when it was read
     */
    public record Document(Json value, long version, Instant time, boolean isLatest) {}

    /**
     * {@return a handle to the document of an agent}
     *
     * @param guild the guild ID
     * @param agent the agent ID
     */
    public DocumentAccess agent(String guild, String agent) {
        return new DocumentAccess(agents, new DocumentRef(StateOwner.AGENT, guild, agent));
    }

    /**
     * {@return a handle to the shared document of a guild}
     *
     * @param guild the guild ID
     */
    public DocumentAccess guild(String guild) {
        return new DocumentAccess(agents, new DocumentRef(StateOwner.GUILD, guild, null));
    }

    /** {@return a handle to the global document of the namespace} */
    public DocumentAccess everyone() {
        return new DocumentAccess(agents, new DocumentRef(StateOwner.GLOBAL, null, null));
    }

    /**
     * Makes changes to a guild's documents fail with {@code RULE_BROKEN} until {@link #resume} is called.
     *
     * @param guild the guild ID
     */
    public void pause(String guild) {
        agents.call(DocumentContract.PAUSE, new GuildRef(guild));
    }

    /**
     * Allows changes to a paused guild's documents again.
     *
     * @param guild the guild ID
     */
    public void resume(String guild) {
        agents.call(DocumentContract.RESUME, new GuildRef(guild));
    }

    /**
     * Names the current state of all documents of a guild.
     *
     * @param guild the guild ID
     * @param name the checkpoint's name
     */
    public void checkpoint(String guild, String name) {
        agents.call(DocumentContract.CHECKPOINT, new CheckpointRef(guild, name));
    }

    /**
     * Atomically restores all documents of a guild to a checkpoint, as new versions.
     *
     * @param guild the guild ID
     * @param name the checkpoint's name
     * @throws StatehouseException.Refused with {@code KEY_NOT_FOUND} if there is no such checkpoint
     */
    public void restore(String guild, String name) {
        agents.call(DocumentContract.RESTORE, new CheckpointRef(guild, name));
    }
}
