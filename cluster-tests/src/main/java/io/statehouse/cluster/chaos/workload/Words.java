package io.statehouse.cluster.chaos.workload;

import io.statehouse.client.Read;
import io.statehouse.client.StateKey;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.ReplayedCommit;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.RequestedPoint;
import io.statehouse.proto.v1.ReplayEvent;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.event.KeyEvent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts between the history's types and those of the client and the wire protocol. */
final class Words {
    /** The label that names a commit's workload. */
    static final String LOAD_LABEL = "load";

    private Words() {}

    static JsonBytes json(String text) {
        return JsonBytes.ofTrusted(text.getBytes(StandardCharsets.UTF_8));
    }

    static KeyOperation put(Key key, long value) {
        return new KeyOperation.Put(key, json(Long.toString(value)));
    }

    static Agent agent(String id) {
        return new Agent(Agent.DEFAULT_NAMESPACE, id);
    }

    static @Nullable JsonBytes json(io.statehouse.client.@Nullable Json value) {
        return value == null ? null : known(value);
    }

    static JsonBytes known(io.statehouse.client.Json value) {
        return json(value.text());
    }

    static StateKey client(Key key) {
        return new StateKey(key.agent().namespace(), key.agent().id(), key.name());
    }

    static io.statehouse.client.Json client(JsonBytes value) {
        return io.statehouse.client.Json.parse(value.toString());
    }

    static Read client(RequestedPoint at) {
        return switch (at) {
            case RequestedPoint.Latest latest -> Read.linearizable();
            case RequestedPoint.AtLeast least -> Read.atLeast(least.commitTs().value());
            case RequestedPoint.Local local -> Read.local();
            case RequestedPoint.AtCommit past ->
                Read.atLeast(past.commitTs().value()).asOf(past.commitTs().value());
        };
    }

    /**
     * @param load the commit's workload, which is added as a label for watches by label
     */
    static io.statehouse.client.Commit client(
            Load load, TxnId id, List<KeyOperation> operations, List<CommitCondition> conditions) {
        var commit = io.statehouse.client.Commit.builder().id(id.value()).label(LOAD_LABEL, load.name());
        for (KeyOperation operation : operations) {
            switch (operation) {
                case KeyOperation.Put put -> commit.put(client(put.key()), client(put.value()));
                case KeyOperation.Append append -> commit.append(client(append.key()), client(append.value()));
                case KeyOperation.Computed computed -> throw Request.unknown(computed);
                case KeyOperation.Delete delete -> commit.delete(client(delete.key()));
            }
        }
        conditions.forEach(condition -> commit.require(client(condition)));
        return commit.build();
    }

    private static io.statehouse.client.Condition client(CommitCondition condition) {
        StateKey key = client(condition.key());
        return switch (condition) {
            case CommitCondition.VersionEquals equals ->
                io.statehouse.client.Condition.versionEquals(key, equals.version());
            case CommitCondition.Exists exists -> io.statehouse.client.Condition.exists(key);
            case CommitCondition.Absent absent -> io.statehouse.client.Condition.absent(key);
            case CommitCondition.UnchangedSince since ->
                io.statehouse.client.Condition.unchangedSince(
                        key, since.commitTs().value());
            case CommitCondition.SumAtMost bound ->
                throw new IllegalArgumentException("the client cannot send " + bound);
            case CommitCondition.AgentUnchangedSince since ->
                throw new IllegalArgumentException("the client cannot ask for " + since);
        };
    }

    static ReplayedCommit commit(io.statehouse.client.Event event) {
        List<KeyEvent> events = new ArrayList<>();
        for (io.statehouse.client.Operation operation : event.operations()) {
            StateKey at = operation.key();
            Key key = new Agent(at.namespace(), at.agentId()).key(at.key());
            events.add(event(key, operation.version(), json(operation.value())));
        }
        return new ReplayedCommit(
                new CommitTs(event.commitTs()),
                event.committedAt().toEpochMilli(),
                new TxnId(event.transactionId()),
                events);
    }

    static ReplayedCommit commit(ReplayEvent event) {
        List<KeyEvent> events = new ArrayList<>();
        for (io.statehouse.proto.v1.Operation operation : event.getOperationsList()) {
            // An operation names its namespace only in a stream that spans agents.
            String namespace = operation.getNamespace().isEmpty() ? event.getNamespace() : operation.getNamespace();
            String agent = operation.getAgentId().isEmpty() ? event.getAgentId() : operation.getAgentId();
            Key key = new Agent(namespace, agent).key(operation.getKey());
            JsonBytes value = operation.hasJson()
                    ? JsonBytes.ofTrusted(operation.getJson().toByteArray())
                    : null;
            events.add(event(key, operation.getVersion(), value));
        }
        return new ReplayedCommit(
                new CommitTs(event.getCommitTs()), event.getWallTimeMs(), new TxnId(event.getTxnId()), events);
    }

    private static KeyEvent event(Key key, long version, @Nullable JsonBytes value) {
        return value == null ? new KeyEvent.EntryDeleted(key, version) : new KeyEvent.EntryPut(key, version, value);
    }
}
