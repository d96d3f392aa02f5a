package io.statehouse.proto.agent;

import io.statehouse.proto.agent.AgentMethod.Access;
import io.statehouse.proto.agent.AgentMethod.None;
import io.statehouse.proto.agent.LeaseContract.Fence;
import io.statehouse.proto.agent.Wire.Inline;
import io.statehouse.proto.agent.Wire.Max;
import io.statehouse.proto.agent.Wire.NotEmpty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Shared documents and the guilds that own them. Timestamps here are milliseconds since 1970. */
public final class DocumentContract {
    public static final AgentMethod<FetchDocument, FetchedDocument> FETCH =
            AgentMethod.of("state.fetch", Access.READER, FetchDocument.class, FetchedDocument.class);
    public static final AgentMethod<UpdateDocument, DocumentInfo> UPDATE =
            AgentMethod.of("state.update", Access.WRITER, UpdateDocument.class, DocumentInfo.class);
    public static final AgentMethod<LoadDocument, DocumentInfo> LOAD =
            AgentMethod.of("state.load", Access.WRITER, LoadDocument.class, DocumentInfo.class);
    public static final AgentMethod<DocumentRef, None> REMOVE =
            AgentMethod.of("state.remove", Access.WRITER, DocumentRef.class, None.class);
    public static final AgentMethod<GuildRef, None> PAUSE =
            AgentMethod.of("guild.pause", Access.WRITER, GuildRef.class, None.class);
    public static final AgentMethod<GuildRef, None> RESUME =
            AgentMethod.of("guild.resume", Access.WRITER, GuildRef.class, None.class);
    public static final AgentMethod<GuildRef, List<String>> NAMES =
            AgentMethod.ofList("guild.documents", Access.READER, GuildRef.class, String.class);
    public static final AgentMethod<CheckpointRef, CheckpointInfo> CHECKPOINT =
            AgentMethod.of("guild.checkpoint", Access.WRITER, CheckpointRef.class, CheckpointInfo.class);
    public static final AgentMethod<CheckpointRef, None> RESTORE =
            AgentMethod.of("guild.restore", Access.WRITER, CheckpointRef.class, None.class);

    private DocumentContract() {}

    /** The kind of owner of a document. */
    public enum StateOwner implements Word {
        AGENT,
        GUILD,
        GLOBAL
    }

    /** The format of an update: RFC 7396 or RFC 6902. */
    public enum UpdateFormat implements Word {
        JSON_MERGE_PATCH,
        JSON_PATCH;

        @Override
        public String word() {
            return Word.super.word().replace('_', '-');
        }
    }

    /** Names a document; by default that of a guild. */
    public record DocumentRef(
            @Nullable StateOwner stateOwner,
            @Nullable String guildId,
            @Nullable String agentId) {}

    /** Reads a document or a path in it: now, at a version, or at a time. */
    public record FetchDocument(
            @Inline DocumentRef document,
            @Nullable String statePath,
            @Nullable Long version,
            @Nullable Long timestamp) {}

    /** Patches a document. A JSON Patch goes in the member {@code operations} of {@code state_update}. */
    public record UpdateDocument(
            @Inline DocumentRef document,
            @Nullable UpdateFormat updateFormat,
            Map<String, RawJson> stateUpdate,
            @Nullable String updatePath,
            @Nullable Long updateVersion,
            @Nullable Long updateTimestamp,
            @Nullable List<Fence> fences) {}

    /** Replaces a document and sets its version. */
    public record LoadDocument(
            @Inline DocumentRef document,
            Map<String, RawJson> state,
            @Max(Long.MAX_VALUE - 1) @Nullable Long version) {}

    /** Names a guild. */
    public record GuildRef(@NotEmpty String guildId) {}

    /** Names a checkpoint of all documents of a guild. */
    public record CheckpointRef(
            @NotEmpty String guildId, @NotEmpty String name) {}

    /** A version of a document. One that was never written is empty, with version and timestamp 0. */
    public record DocumentInfo(
            StateOwner stateOwner,
            @Nullable String guildId,
            @Nullable String agentId,
            Map<String, RawJson> state,
            long version,
            long timestamp) {}

    /** A document as it was read. */
    public record FetchedDocument(
            @Inline DocumentInfo document, @Nullable String statePath, long fetchTimestamp, boolean isLatest) {}

    /** A checkpoint of a guild. */
    public record CheckpointInfo(String name, long timestamp) {}
}
