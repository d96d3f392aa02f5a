package io.statehouse.client;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * An optimistic transaction, which commits atomically only if no key that it read has changed.
 *
 * <p>All reads see the snapshot of the first read. Writes are buffered locally until {@link #commit()}. Closing without
 * committing discards them. After a commit or close, reads and writes throw {@link IllegalStateException}. This class
 * is not thread-safe.
 */
public final class Transaction implements AutoCloseable {
    private enum State {
        OPEN,
        COMMITTED,
        CLOSED
    }

    private final StatehouseClient client;
    private final String id;
    private final Commit.Builder commit;
    private final Map<StateKey, Entry> reads = new LinkedHashMap<>();
    private final Map<StateKey, Entry> staged = new LinkedHashMap<>();
    private long readTs = -1;
    private State state = State.OPEN;

    Transaction(StatehouseClient client, String id) {
        this.client = client;
        this.id = id;
        this.commit = Commit.builder().id(id);
    }

    /** {@return the ID under which the transaction will be committed} */
    public String id() {
        return id;
    }

    /**
     * {@return the entry for a key in the client's namespace; see {@link #get(StateKey)}}
     *
     * @param agentId the agent ID
     * @param key the key
     * @throws StatehouseException if the read fails
     */
    public Entry get(String agentId, String key) {
        return get(StateKey.of(agentId, key));
    }

    /**
     * {@return this transaction's staged write to the key, or else the key's entry in the transaction's snapshot} A key
     * that is read from the snapshot is validated at commit time.
     *
     * @param key the key
     * @throws StatehouseException if the read fails
     */
    public Entry get(StateKey key) {
        requireOpen();
        StateKey full = key.in(client.options().namespace());
        Entry own = staged.get(full);
        if (own != null) {
            return own;
        }
        Entry known = reads.get(full);
        if (known == null) {
            known = fetch(full);
            reads.put(full, known);
        }
        return known;
    }

    private Entry fetch(StateKey key) {
        if (readTs == 0) {
            // The snapshot precedes the first commit, so no key exists in it.
            return new Entry(key.key(), null, 0, 0, java.time.Instant.EPOCH, 0);
        }
        Read how = readTs < 0 ? Read.linearizable() : Read.atLeast(readTs).asOf(readTs);
        Entry entry = client.get(key, how);
        readTs = readTs < 0 ? entry.readTs() : readTs;
        return entry;
    }

    /**
     * Stages a write to a key in the client's namespace.
     *
     * @param agentId the agent ID
     * @param key the key
     * @param value the new value
     * @return this transaction
     */
    public Transaction put(String agentId, String key, Json value) {
        return put(StateKey.of(agentId, key), value);
    }

    /**
     * Stages a write to a key.
     *
     * @param key the key
     * @param value the new value
     * @return this transaction
     */
    public Transaction put(StateKey key, Json value) {
        requireOpen();
        StateKey full = key.in(client.options().namespace());
        commit.put(full, value);
        staged.put(full, new Entry(full.key(), value, 0, 0, java.time.Instant.EPOCH, 0));
        return this;
    }

    /**
     * Stages the deletion of a key in the client's namespace.
     *
     * @param agentId the agent ID
     * @param key the key
     * @return this transaction
     */
    public Transaction delete(String agentId, String key) {
        return delete(StateKey.of(agentId, key));
    }

    /**
     * Stages the deletion of a key.
     *
     * @param key the key
     * @return this transaction
     */
    public Transaction delete(StateKey key) {
        requireOpen();
        StateKey full = key.in(client.options().namespace());
        commit.delete(full);
        staged.put(full, new Entry(full.key(), null, 0, 0, java.time.Instant.EPOCH, 0));
        return this;
    }

    /**
     * Adds a precondition that is checked at commit time.
     *
     * @param condition the precondition
     * @return this transaction
     */
    public Transaction require(Condition condition) {
        requireOpen();
        commit.require(condition);
        return this;
    }

    /**
     * Sets a label on the commit's event, replacing any label with the same name.
     *
     * @param name the label's name
     * @param value the label's value
     * @return this transaction
     */
    public Transaction label(String name, String value) {
        requireOpen();
        commit.label(name, value);
        return this;
    }

    /**
     * Sets the actor recorded with the commit. The default is {@link ClientOptions#actor()}.
     *
     * @param name the actor's name
     * @return this transaction
     */
    public Transaction actor(String name) {
        requireOpen();
        commit.actor(name);
        return this;
    }

    /**
     * Sets the trace ID recorded with the commit.
     *
     * @param trace the trace ID
     * @return this transaction
     */
    public Transaction traceId(String trace) {
        requireOpen();
        commit.traceId(trace);
        return this;
    }

    /**
     * Atomically applies the staged writes if every key that was read is unchanged. After
     * {@link StatehouseException.Unavailable} or {@link StatehouseException.OutcomeUnknown}, it is safe to call this
     * again: the ID is reused, so nothing is applied twice.
     *
     * @return the result of the commit
     * @throws StatehouseException.Refused with {@code CONFLICT} if a key that was read has changed or a precondition
     *     failed; nothing was applied
     * @throws StatehouseException.Unavailable if no node could serve the request before the call timeout; nothing was
     *     applied
     * @throws StatehouseException.OutcomeUnknown if the request was sent and no node reported its outcome
     * @throws IllegalStateException if the transaction is already committed or closed
     */
    public CommitResult commit() {
        requireOpen();
        CommitResult result = client.commit(toCommit());
        state = State.COMMITTED;
        return result;
    }

    private Commit toCommit() {
        reads.forEach((key, entry) -> {
            commit.require(Condition.versionEquals(key, entry.version()));
            commit.read(key, entry.version());
        });
        reads.clear();
        return commit.build();
    }

    /** Discards any uncommitted writes, without contacting the server. */
    @Override
    public void close() {
        if (state == State.OPEN) {
            state = State.CLOSED;
        }
    }

    private void requireOpen() {
        if (state != State.OPEN) {
            throw new IllegalStateException(
                    state == State.COMMITTED ? "the transaction is already committed" : "the transaction is closed");
        }
    }

    /** Runs a body, then commits the transaction unless the body already has. */
    static <T> T run(Transaction transaction, Function<Transaction, T> body) {
        try (transaction) {
            T result = body.apply(transaction);
            if (transaction.state != State.COMMITTED) {
                transaction.commit();
            }
            return result;
        }
    }
}
