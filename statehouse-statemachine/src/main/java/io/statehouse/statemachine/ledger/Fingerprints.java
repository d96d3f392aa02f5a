package io.statehouse.statemachine.ledger;

import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.ByteWriter;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.LogCodec;
import io.statehouse.statemachine.codec.TransactionCodec;
import io.statehouse.statemachine.command.ClientCommand;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.CreateToken;
import io.statehouse.statemachine.command.Erase;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.command.ResolveTransaction;
import io.statehouse.statemachine.command.RevokeToken;
import io.statehouse.statemachine.command.SetQuota;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.command.SettingCommand;
import io.statehouse.statemachine.state.Fingerprint;
import java.util.Arrays;

/**
 * Computes the fingerprint of a request's contents. The origin is excluded, because a retry may carry another trace.
 */
public final class Fingerprints {
    private static final int BYTES = 16;
    private static final byte PUT = 1;
    private static final byte DELETE = 2;
    private static final byte VERSION_EQUALS = 3;
    private static final byte EXISTS = 4;
    private static final byte ABSENT = 5;
    private static final byte UNCHANGED_SINCE = 6;
    private static final byte READ = 7;
    private static final byte PUT_FOR_A_TIME = 8;
    private static final byte SET_RETENTION = 9;
    private static final byte AGENT_UNCHANGED_SINCE = 10;
    private static final byte PUT_UNTIL = 11;
    private static final byte CREATE_TOKEN = 12;
    private static final byte REVOKE_TOKEN = 13;
    private static final byte SET_QUOTA = 14;
    private static final byte APPEND = 15;
    private static final byte ADD = 16;
    private static final byte MERGE_PATCH = 17;
    private static final byte JSON_PATCH = 18;

    /** Later operations and commands are hashed as the log stores them, so a new one needs no tag. */
    private static final byte AS_LOGGED = 19;

    private static final byte COMMAND_AS_LOGGED = 20;

    private static final byte ERASE = 21;
    private static final byte SUM_AT_MOST = 22;

    private Fingerprints() {}

    /**
     * Returns a command's fingerprint. Each field is terminated or has a length fixed by its tag, so the encoding is
     * unambiguous.
     */
    public static Fingerprint of(ClientCommand command) {
        return switch (command) {
            case ResolveTransaction resolve -> Fingerprint.NO_REQUEST;
            case CommitTransaction commit -> of(add(ByteWriter.begin(), commit));
            case SettingCommand setting -> of(add(ByteWriter.begin(), setting));
        };
    }

    private static Fingerprint of(ByteWriter requested) {
        return Fingerprint.ofBytes(Arrays.copyOf(requested.toSha256(), BYTES));
    }

    private static ByteWriter add(ByteWriter out, SettingCommand setting) {
        return switch (setting) {
            case SetRetention set
            when set.policy().idleMillis() != 0 -> out.put(COMMAND_AS_LOGGED).put(LogCodec.encodeRequest(set));
            case SetRetention set ->
                out.put(SET_RETENTION)
                        .put(KeyCodec.ofNamespace(TimelineId.MAIN, set.namespace()))
                        .putLong(set.policy().maxAgeMillis())
                        .putLong(set.policy().maxCommits())
                        .putLong(set.policy().keepVersions());
            case SetQuota set ->
                out.put(SET_QUOTA)
                        .put(KeyCodec.ofNamespace(TimelineId.MAIN, set.namespace()))
                        .putLong(set.quota().bytesMax())
                        .putLong(set.quota().agentsMax())
                        .putLong(set.quota().operationsPerSecondMax());
            case CreateToken create -> add(out, create.token());
            // Omit the secret's hash: the proposing node adds it, and a retry may find another token or none.
            case RevokeToken revoke -> KeyCodec.write(out.put(REVOKE_TOKEN), revoke.name());
            // Leaves out the targets: the ledger would otherwise confirm a guess of an erased name.
            case Erase erase ->
                KeyCodec.write(KeyCodec.write(out.put(ERASE), erase.scope().namespace()), erase.reason());
            case SettingCommand later -> out.put(COMMAND_AS_LOGGED).put(LogCodec.encodeRequest(later));
        };
    }

    private static ByteWriter add(ByteWriter out, CommitTransaction commit) {
        for (KeyOperation operation : commit.operations()) {
            add(out, operation);
        }
        for (CommitCondition condition : commit.conditions()) {
            Key key = condition.key();
            switch (condition) {
                case CommitCondition.VersionEquals wanted ->
                    add(out, VERSION_EQUALS, key).putLong(wanted.version());
                case CommitCondition.Exists exists -> add(out, EXISTS, key);
                case CommitCondition.Absent absent -> add(out, ABSENT, key);
                case CommitCondition.UnchangedSince since ->
                    add(out, UNCHANGED_SINCE, key).putLong(since.commitTs().value());
                case CommitCondition.SumAtMost bound -> {
                    KeyCodec.write(add(out, SUM_AT_MOST, key), bound.max())
                            .putLong(bound.fields().size());
                    bound.fields().forEach(field -> KeyCodec.write(out, field));
                }
                case CommitCondition.AgentUnchangedSince since ->
                    add(out, AGENT_UNCHANGED_SINCE, key)
                            .putLong(since.commitTs().value());
            }
        }
        for (RecordedRead read : commit.readSet()) {
            add(out, READ, read.key()).putLong(read.version());
        }
        return out;
    }

    private static void add(ByteWriter out, KeyOperation operation) {
        switch (operation) {
            case KeyOperation.Put put -> {
                add(out, tag(put.lifetime()), put.key()).put(put.value().sha256());
                if (!(put.lifetime() instanceof Lifetime.Unbounded)) {
                    out.putLong(millis(put.lifetime()));
                }
            }
            case KeyOperation.Append append ->
                add(out, APPEND, append.key())
                        .put(append.value().sha256())
                        .put(tag(append.lifetime()))
                        .putLong(millis(append.lifetime()));
            case KeyOperation.Edit edit ->
                add(out, tag(edit.change()), edit.key()).put(edit.argument().sha256());
            case KeyOperation.Computed later -> out.put(AS_LOGGED).put(Sha256.of(TransactionCodec.encode(later)));
            case KeyOperation.Delete delete -> add(out, DELETE, delete.key());
        }
    }

    private static ByteWriter add(ByteWriter out, byte tag, Key key) {
        return KeyCodec.write(out.put(tag), key);
    }

    private static byte tag(KeyOperation.Change change) {
        return switch (change) {
            case ADD -> ADD;
            case MERGE_PATCH -> MERGE_PATCH;
            case JSON_PATCH -> JSON_PATCH;
        };
    }

    private static byte tag(Lifetime lifetime) {
        return switch (lifetime) {
            case Lifetime.Unbounded unbounded -> PUT;
            case Lifetime.Lasting lasting -> PUT_FOR_A_TIME;
            case Lifetime.Until until -> PUT_UNTIL;
        };
    }

    private static long millis(Lifetime lifetime) {
        return switch (lifetime) {
            case Lifetime.Unbounded unbounded -> 0;
            case Lifetime.Lasting lasting -> lasting.millis();
            case Lifetime.Until until -> until.wallMillis();
        };
    }

    private static ByteWriter add(ByteWriter out, AccessToken token) {
        KeyCodec.write(out.put(CREATE_TOKEN), token.name());
        KeyCodec.write(out, token.secretSha256());
        for (Grant grant : token.grants()) {
            KeyCodec.write(out, grant.role().name());
            KeyCodec.write(out, grant.namespace());
        }
        return token.expiresMillis() == 0 ? out : out.putLong(token.expiresMillis());
    }
}
