package io.statehouse.statemachine.storage;

import java.util.Locale;

/**
 * The tables of a store and their key layouts.
 *
 * <p>Strings are escaped and terminated so that keys sort in UTF-8 byte order and no two tuples collide. Numbers are
 * big-endian; {@code ~} marks a number that is stored inverted so that the newest sorts first.
 */
public enum Table {
    /**
     * {@code timeline · namespace · agent · key · ~commit_ts · ~version} → EntryRow: the value, or a reference to it in
     * the journal. Retention removes superseded rows, and an erasure replaces values with tombstones.
     */
    VERSIONS,
    /** {@code commit_ts} → JournalRow: the commit with all its values, except those that retention has removed. */
    JOURNAL,
    /** {@code timeline · namespace · agent · commit_ts} → nothing: the commits that touched an agent. */
    AGENT_EVENTS,
    /** {@code timeline · namespace · commit_ts} → nothing: the commits that touched a namespace. */
    NAMESPACE_EVENTS,
    /** {@code transaction id · ~commit_ts} → nothing: the commits made under an id, the newest first. */
    TRANSACTIONS,
    /**
     * {@code timeline · namespace · agent · key · version · commit_ts} → nothing: the commits that read a version. The
     * parts of large values and their use rows sort after these; see {@link
     * io.statehouse.statemachine.codec.PartCodec}.
     */
    READERS,
    /** {@code timeline · namespace · agent · key} → commit_ts of its first version. Written once. */
    KEYS,
    /** {@code timeline · namespace · agent · key} → HeadRow: the key's newest version. Updated by every write. */
    HEADS,
    /** {@code timeline · namespace · agent} → commit_ts of its first key. Written once. */
    AGENTS,
    /** {@code timeline · namespace} → commit_ts of its first agent. Written once. */
    NAMESPACES,
    /** {@code transaction id} → LedgerRow: the stored reply, until it expires in log time. */
    LEDGER,
    /** {@code refusal number} → log time · transaction id: the order in which non-commit replies expire. */
    REFUSALS,
    /** {@code wall time · timeline · namespace · agent · key} → nothing: key expirations, the earliest first. */
    DEADLINES,
    /** {@code timeline · namespace} → RetentionRow: a namespace's retention policy and progress. */
    RETENTION,
    /** {@code name} → LoggedToken: an access token's secret hash and permissions. */
    TOKENS,
    /**
     * {@code "applied"} → AppliedRow: the apply progress, written with every unit. {@code "quota " · timeline ·
     * namespace} → QuotaRow: a namespace's quota and usage. Rows that begin with the bytes 0, 1 and 2 are the key
     * index, the holds of timelines and the versions that retention has yet to remove from the journal; see their
     * codecs and {@code ErasureCodec}.
     * Those that begin with 3 to 6 belong to {@code HorizonCodec}.
     */
    META;

    public String diskName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
