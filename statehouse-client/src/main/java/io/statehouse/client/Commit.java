package io.statehouse.client;

import com.google.protobuf.ByteString;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.v1.DeleteKey;
import io.statehouse.proto.v1.DeletePrefix;
import io.statehouse.proto.v1.PutIfAbsent;
import io.statehouse.proto.v1.TouchKey;
import io.statehouse.proto.v1.TransactionOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of operations and conditions that is sent together and applied atomically. Create one with
 * {@link #builder()} and pass it to {@link StatehouseClient#commit}.
 *
 * <p>A commit can hold 50,000 operations, 50,000 conditions, 50,000 recorded reads and about 400 MiB of values. A large
 * commit, such as one with more than 1,000 operations, is uploaded in parts first, which needs feature level 10.
 */
public final class Commit {
    private final @Nullable String id;
    private final List<Change> changes;
    private final List<Condition> conditions;
    private final List<ReadRecord> readSet;
    private final Origin origin;

    private Commit(Builder builder) {
        this.id = builder.id;
        this.changes = List.copyOf(builder.changes);
        // Most transactions have neither.
        this.conditions = builder.conditions.isEmpty() ? List.of() : List.copyOf(builder.conditions);
        this.readSet = builder.readSet.isEmpty() ? List.of() : List.copyOf(builder.readSet);
        this.origin = new Origin(builder.actor, builder.traceId, builder.labels);
    }

    /** An operation on one key. A null time to live means no expiry. */
    record Change(StateKey key, @Nullable Duration timeToLive, Consumer<TransactionOperation.Builder> action) {}

    /** {@return a new, empty builder} */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * {@return the transaction ID chosen by the caller, or null if there is none} Without an ID, each submission of
     * this object is a new transaction.
     */
    public @Nullable String id() {
        return id;
    }

    /** {@return the number of operations} */
    public int size() {
        return changes.size();
    }

    List<Change> changes() {
        return changes;
    }

    List<Condition> conditions() {
        return conditions;
    }

    List<ReadRecord> readSet() {
        return readSet;
    }

    Origin origin() {
        return origin;
    }

    /** A builder of {@link Commit} instances. It is not thread-safe. */
    public static final class Builder {
        private @Nullable String id;
        private final List<Change> changes = new ArrayList<>();
        private final List<Condition> conditions = new ArrayList<>();
        private final List<ReadRecord> readSet = new ArrayList<>();
        private final Map<String, String> labels = new LinkedHashMap<>();
        private String actor = "";
        private String traceId = "";

        private Builder() {}

        /**
         * Sets the transaction ID, which acts as an idempotency key. Committing the same contents again with this ID
         * returns the original result and applies nothing twice, for as long as the server retains IDs (24 hours by
         * default).
         *
         * @param transactionId the ID, preferably from {@link StatehouseClient#newTransactionId()} and saved before
         *     committing
         * @return this builder
         */
        public Builder id(String transactionId) {
            this.id = transactionId;
            return this;
        }

        private Builder change(
                StateKey key, @Nullable Duration timeToLive, Consumer<TransactionOperation.Builder> action) {
            changes.add(new Change(key, timeToLive, action));
            return this;
        }

        /**
         * Encodes a value. A null from a caller that ignores nullness is sent as empty text, which the server refuses.
         */
        private static ByteString utf8(@Nullable Json value) {
            return ByteString.copyFromUtf8(value == null ? "" : value.text());
        }

        /**
         * Sets the value of a key.
         *
         * @param key the key
         * @param value the new value
         * @return this builder
         */
        public Builder put(StateKey key, Json value) {
            return change(key, null, to -> to.setJson(utf8(value)));
        }

        /**
         * Sets the value of a key, with an expiry.
         *
         * @param key the key
         * @param value the new value
         * @param timeToLive the time to live, measured from the commit's timestamp
         * @return this builder
         * @throws IllegalArgumentException if the time to live is less than 1 ms
         */
        public Builder put(StateKey key, Json value, Duration timeToLive) {
            return change(key, required(timeToLive), to -> to.setJson(utf8(value)));
        }

        private static Duration required(Duration timeToLive) {
            if (timeToLive.toMillis() < 1) {
                throw new IllegalArgumentException("timeToLive is " + timeToLive + "; it must be 1 ms or more");
            }
            return timeToLive;
        }

        /**
         * Appends an item to a list. Items are numbered consecutively from 1. {@link CommitResult#versions} reports the
         * item's number, and {@link StateKey#item} gives the key from which to read it.
         *
         * @param list the key of the list
         * @param item the item
         * @return this builder
         */
        public Builder append(StateKey list, Json item) {
            return change(list, null, to -> to.setAppend(utf8(item)));
        }

        /**
         * Appends an item that expires; see {@link #append(StateKey, Json)}.
         *
         * @param list the key of the list
         * @param item the item
         * @param timeToLive the time to live, measured from the commit's timestamp
         * @return this builder
         * @throws IllegalArgumentException if the time to live is less than 1 ms
         */
        public Builder append(StateKey list, Json item, Duration timeToLive) {
            return change(list, required(timeToLive), to -> to.setAppend(utf8(item)));
        }

        /**
         * Increments a value on the server, using exact arithmetic and without a prior read. A missing value or field
         * counts as zero.
         *
         * @param key the key
         * @param amounts a number to add, or an object whose numbers, at any depth, are added to the corresponding
         *     fields
         * @return this builder
         */
        public Builder add(StateKey key, Json amounts) {
            return change(key, null, to -> to.setAdd(utf8(amounts)));
        }

        /**
         * Applies a JSON Merge Patch (RFC 7396) to a value. A missing value is treated as an empty object.
         *
         * @param key the key
         * @param patch the patch document
         * @return this builder
         */
        public Builder mergePatch(StateKey key, Json patch) {
            return change(key, null, to -> to.setMergePatch(utf8(patch)));
        }

        /**
         * Applies a JSON Patch (RFC 6902) to a value. A missing value is treated as an empty object. If any step fails,
         * including a {@code test}, the whole commit is refused with {@code NOT_APPLICABLE}.
         *
         * @param key the key
         * @param patch the patch document
         * @return this builder
         */
        public Builder jsonPatch(StateKey key, Json patch) {
            return change(key, null, to -> to.setJsonPatch(utf8(patch)));
        }

        /**
         * Sets the value of a key in the client's namespace.
         *
         * @param agentId the agent ID
         * @param key the key
         * @param value the new value
         * @return this builder
         */
        public Builder put(String agentId, String key, Json value) {
            return put(StateKey.of(agentId, key), value);
        }

        /**
         * Sets the value of a key only if it has none. Otherwise this operation is skipped and reports version 0, and
         * the rest of the commit still applies.
         *
         * @param key the key
         * @param value the new value
         * @return this builder
         */
        public Builder putIfAbsent(StateKey key, Json value) {
            return change(
                    key, null, to -> to.setPutIfAbsent(PutIfAbsent.newBuilder().setJson(utf8(value))));
        }

        /**
         * Sets an expiring value only if the key has none; see {@link #putIfAbsent(StateKey, Json)}.
         *
         * @param key the key
         * @param value the new value
         * @param timeToLive the time to live, measured from the commit's timestamp
         * @return this builder
         * @throws IllegalArgumentException if the time to live is less than 1 ms
         */
        public Builder putIfAbsent(StateKey key, Json value, Duration timeToLive) {
            return change(
                    key,
                    required(timeToLive),
                    to -> to.setPutIfAbsent(PutIfAbsent.newBuilder().setJson(utf8(value))));
        }

        /**
         * Changes the time to live of a key without resending its value. If the key has no value, this operation is
         * skipped and reports version 0.
         *
         * @param key the key
         * @param timeToLive the time to live, measured from the commit's timestamp, or null to remove the expiry
         * @return this builder
         * @throws IllegalArgumentException if the time to live is less than 1 ms
         */
        public Builder touch(StateKey key, @Nullable Duration timeToLive) {
            Duration checked = timeToLive == null ? null : required(timeToLive);
            return change(key, checked, to -> to.setTouch(TouchKey.getDefaultInstance()));
        }

        /**
         * Deletes a key. This creates a new version even if the key has no value.
         *
         * @param key the key
         * @return this builder
         */
        public Builder delete(StateKey key) {
            return change(key, null, to -> to.setDelete(DeleteKey.getDefaultInstance()));
        }

        /**
         * Deletes a key in the client's namespace; see {@link #delete(StateKey)}.
         *
         * @param agentId the agent ID
         * @param key the key
         * @return this builder
         */
        public Builder delete(String agentId, String key) {
            return delete(StateKey.of(agentId, key));
        }

        /**
         * Deletes all of an agent's keys that start with a prefix. {@link CommitResult#deleted} lists them. One
         * transaction can delete up to 10,000 keys this way.
         *
         * @param prefix the agent and the key prefix; an empty key matches all of the agent's keys
         * @return this builder
         */
        public Builder deletePrefix(StateKey prefix) {
            return change(prefix, null, to -> to.setDeletePrefix(DeletePrefix.getDefaultInstance()));
        }

        /**
         * Deletes keys by prefix in the client's namespace; see {@link #deletePrefix(StateKey)}.
         *
         * @param agentId the agent ID
         * @param prefix the key prefix, or empty for all of the agent's keys
         * @return this builder
         */
        public Builder deletePrefix(String agentId, String prefix) {
            return deletePrefix(StateKey.of(agentId, prefix));
        }

        /**
         * Adds a precondition. If it does not hold at commit time, the whole commit is refused with {@code CONFLICT}.
         *
         * @param condition the precondition
         * @return this builder
         */
        public Builder require(Condition condition) {
            conditions.add(condition);
            return this;
        }

        /**
         * Makes the commit conditional on a lease. If the lease was taken over or has expired by the cluster's clock,
         * the whole commit is refused with {@code FENCED}.
         *
         * @param lease the lease that must still be held
         * @return this builder
         */
        public Builder fence(Lease lease) {
            lease.tokens().forEach((resource, token) -> {
                require(Condition.versionEquals(
                        StateKey.of(ReservedKeys.LEASES, ReservedKeys.LEASE_TOKEN + resource), token));
                require(Condition.exists(StateKey.of(ReservedKeys.LEASES, ReservedKeys.LEASE_HELD + resource)));
            });
            return this;
        }

        /**
         * Consumes an approval atomically with the commit. If the approval was already used or has expired, the whole
         * commit is refused with {@code FENCED}. This counts as one operation.
         *
         * @param approval the result of {@link Approvals#require} for the action that this commit performs
         * @return this builder
         */
        public Builder use(Approval approval) {
            return delete(approval.grant()).require(Condition.exists(approval.grant()));
        }

        /**
         * Records that this commit was based on a version of a key, for {@link HistoryClient#explain(String, boolean)}.
         * The version is not validated; use {@link #require} for that.
         *
         * @param key the key
         * @param version the version that was read
         * @return this builder
         */
        public Builder read(StateKey key, long version) {
            readSet.add(new ReadRecord(key, version));
            return this;
        }

        /**
         * Sets a label on the commit's event, replacing any label with the same name.
         *
         * @param name the label's name
         * @param value the label's value
         * @return this builder
         */
        public Builder label(String name, String value) {
            labels.put(name, value);
            return this;
        }

        /**
         * Sets the actor recorded with the commit. The default is {@link ClientOptions#actor()}.
         *
         * @param name the actor's name
         * @return this builder
         */
        public Builder actor(String name) {
            this.actor = name;
            return this;
        }

        /**
         * Sets the trace ID recorded with the commit.
         *
         * @param trace the trace ID
         * @return this builder
         */
        public Builder traceId(String trace) {
            this.traceId = trace;
            return this;
        }

        /** {@return an immutable commit with the current contents of this builder} */
        public Commit build() {
            return new Commit(this);
        }
    }
}
