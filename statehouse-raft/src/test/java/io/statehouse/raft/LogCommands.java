package io.statehouse.raft;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Commands for tests. */
public final class LogCommands {
    static final Agent AGENT = new Agent("default", "ada");

    private LogCommands() {}

    public static Key key(String name) {
        return AGENT.key(name);
    }

    public static Command put(String txnId, String key, String json) {
        return new CommitTransaction(
                new TxnId(txnId),
                List.of(new KeyOperation.Put(key(key), JsonBytes.ofTrusted(json.getBytes(StandardCharsets.UTF_8)))),
                List.of(),
                List.of(),
                CommitOrigin.NONE);
    }

    /** Commits only onto that version of the key. */
    public static Command putOnto(String txnId, String key, long version) {
        return new CommitTransaction(
                new TxnId(txnId),
                List.of(new KeyOperation.Put(key(key), JsonBytes.ofTrusted("{}".getBytes(StandardCharsets.UTF_8)))),
                List.of(new CommitCondition.VersionEquals(key(key), version)),
                List.of(),
                CommitOrigin.NONE);
    }
}
