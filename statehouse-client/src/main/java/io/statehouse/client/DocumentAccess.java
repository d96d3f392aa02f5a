package io.statehouse.client;

import io.statehouse.client.Documents.Document;
import io.statehouse.proto.agent.AgentJson;
import io.statehouse.proto.agent.DocumentContract;
import io.statehouse.proto.agent.DocumentContract.DocumentInfo;
import io.statehouse.proto.agent.DocumentContract.DocumentRef;
import io.statehouse.proto.agent.DocumentContract.FetchDocument;
import io.statehouse.proto.agent.DocumentContract.FetchedDocument;
import io.statehouse.proto.agent.DocumentContract.LoadDocument;
import io.statehouse.proto.agent.DocumentContract.UpdateDocument;
import io.statehouse.proto.agent.DocumentContract.UpdateFormat;
import io.statehouse.proto.agent.RawJson;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads and updates one shared document. Obtain an instance from {@link Documents}. Instances are immutable:
 * {@link #path}, {@link #ifVersion} and {@link #fence} return modified copies.
 */
public final class DocumentAccess {
    private final AgentClient agents;
    private final DocumentRef document;
    private final @Nullable String path;
    private final @Nullable Long expectedVersion;
    private final @Nullable Lease fence;

    DocumentAccess(AgentClient agents, DocumentRef document) {
        this(agents, document, null, null, null);
    }

    private DocumentAccess(
            AgentClient agents,
            DocumentRef document,
            @Nullable String path,
            @Nullable Long expectedVersion,
            @Nullable Lease fence) {
        this.agents = agents;
        this.document = document;
        this.path = path;
        this.expectedVersion = expectedVersion;
        this.fence = fence;
    }

    /**
     * {@return a handle whose reads and patches apply to a part of the document}
     *
     * @param selected a path such as {@code $.plan.steps[0]}
     */
    public DocumentAccess path(String selected) {
        return new DocumentAccess(agents, document, selected, expectedVersion, fence);
    }

    /**
     * {@return a handle whose patches are refused with {@code CONFLICT} unless the document has this version}
     *
     * @param version the expected version
     */
    public DocumentAccess ifVersion(long version) {
        return new DocumentAccess(agents, document, path, version, fence);
    }

    /**
     * {@return a handle whose patches are refused with {@code FENCED} unless the lease is still held}
     *
     * @param lease the lease
     */
    public DocumentAccess fence(Lease lease) {
        return new DocumentAccess(agents, document, path, expectedVersion, lease);
    }

    /** {@return the current version, which is an empty object if the document does not exist} */
    public Document get() {
        return fetch(null, null);
    }

    /**
     * {@return the document at the given version or, if there is no such version, at the latest earlier one}
     *
     * @param version the version
     */
    public Document get(long version) {
        return fetch(version, null);
    }

    /**
     * {@return the version that was current at a time}
     *
     * @param time the time
     */
    public Document get(Instant time) {
        return fetch(null, time.toEpochMilli());
    }

    /**
     * Applies a JSON Merge Patch (RFC 7396): the given members are replaced, and null removes a member.
     *
     * @param patch a map, a record or a {@link Json} object
     * @return the whole new document
     */
    public Document merge(Object patch) {
        return update(UpdateFormat.JSON_MERGE_PATCH, members(patch));
    }

    /**
     * Applies a JSON Patch (RFC 6902) atomically.
     *
     * @param operations a list of operations, or a {@link Json} array of them
     * @return the whole new document
     * @throws StatehouseException.Refused with {@code NOT_APPLICABLE} if an operation fails
     */
    public Document patch(Object operations) {
        return update(
                UpdateFormat.JSON_PATCH,
                Map.of("operations", Json.of(operations).raw()));
    }

    /**
     * Replaces the whole document and sets its version.
     *
     * @param value a map, a record or a {@link Json} object
     * @param version the version that the document gets
     * @return the new document
     * @throws IllegalStateException if this handle has a path, an expected version or a fence
     */
    public Document load(Object value, long version) {
        requireUnrestricted("load");
        return document(agents.call(DocumentContract.LOAD, new LoadDocument(document, members(value), version)), true);
    }

    /**
     * Deletes the document. Its versions remain in the history.
     *
     * @throws IllegalStateException if this handle has a path, an expected version or a fence
     */
    public void remove() {
        requireUnrestricted("remove");
        agents.call(DocumentContract.REMOVE, document);
    }

    private void requireUnrestricted(String call) {
        if (path != null || expectedVersion != null || fence != null) {
            throw new IllegalStateException(
                    call + " applies to the whole document and takes no conditions; use merge or patch");
        }
    }

    private Document fetch(@Nullable Long version, @Nullable Long timestamp) {
        FetchedDocument found =
                agents.call(DocumentContract.FETCH, new FetchDocument(document, path, version, timestamp));
        return document(found.document(), found.isLatest());
    }

    private Document update(UpdateFormat format, Map<String, RawJson> update) {
        var request = new UpdateDocument(
                document, format, update, path, expectedVersion, null, fence == null ? null : fence.fences());
        return document(agents.call(DocumentContract.UPDATE, request), true);
    }

    private static Map<String, RawJson> members(Object value) {
        String text = Json.of(value).text();
        if (!text.stripLeading().startsWith("{")) {
            throw new IllegalArgumentException("a document or a merge patch must be a JSON object");
        }
        return AgentJson.members(text);
    }

    private static Document document(DocumentInfo info, boolean isLatest) {
        return new Document(
                Json.ofResult(Json.of(info.state()).raw()),
                info.version(),
                Instant.ofEpochMilli(info.timestamp()),
                isLatest);
    }
}
