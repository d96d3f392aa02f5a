package io.statehouse.statemachine.ledger;

import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.codec.LogCodec;
import io.statehouse.statemachine.codec.TransactionCodec;
import io.statehouse.statemachine.command.ClientCommand;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.CreateToken;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.command.RecordedRead;
import io.statehouse.statemachine.command.ResolveTransaction;
import io.statehouse.statemachine.command.RevokeToken;
import io.statehouse.statemachine.command.SetQuota;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.command.SettingCommand;
import io.statehouse.statemachine.state.Fingerprint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** Makes the fingerprint of what a command asks for. Where it comes from does not count: a retry may carry another trace. */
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

    private Fingerprints() {}

    /** Every part is ended or has a fixed length by its tag, so that no two requests lay out the same bytes. */
    public static Fingerprint of(ClientCommand command) {
        List<byte[]> parts = new ArrayList<>();
        switch (command) {
            case CommitTransaction commit -> add(parts, commit);
            case ResolveTransaction resolve -> {
                return Fingerprint.NOTHING_ASKED;
            }
            case SetRetention set ->
                add(
                        parts,
                        SET_RETENTION,
                        KeyCodec.ofNamespace(TimelineId.MAIN, set.namespace()),
                        KeyCodec.ofNumber(set.policy().maxAgeMillis()),
                        KeyCodec.ofNumber(set.policy().maxCommits()),
                        KeyCodec.ofNumber(set.policy().keepVersions()));
            case SetQuota set ->
                add(
                        parts,
                        SET_QUOTA,
                        KeyCodec.ofNamespace(TimelineId.MAIN, set.namespace()),
                        KeyCodec.ofNumber(set.quota().bytesMax()),
                        KeyCodec.ofNumber(set.quota().agentsMax()),
                        KeyCodec.ofNumber(set.quota().operationsPerSecondMax()));
            case CreateToken create -> add(parts, create.token());
            // Which token has the name is what the node adds that logs it; a repetition may find another one, or none.
            case RevokeToken revoke -> add(parts, REVOKE_TOKEN, text(revoke.name()));
            case SettingCommand later -> add(parts, COMMAND_AS_LOGGED, LogCodec.encodeRequest(later));
        }
        return Fingerprint.ofBytes(Arrays.copyOf(Sha256.of(parts.toArray(new byte[0][])), BYTES));
    }

    private static void add(List<byte[]> parts, CommitTransaction commit) {
        for (KeyOperation operation : commit.operations()) {
            add(parts, operation);
        }
        for (CommitCondition condition : commit.conditions()) {
            byte[] key = KeyCodec.ofKey(condition.key());
            switch (condition) {
                case CommitCondition.VersionEquals wanted ->
                    add(parts, VERSION_EQUALS, key, KeyCodec.ofNumber(wanted.version()));
                case CommitCondition.Exists exists -> add(parts, EXISTS, key);
                case CommitCondition.Absent absent -> add(parts, ABSENT, key);
                case CommitCondition.UnchangedSince since ->
                    add(parts, UNCHANGED_SINCE, key, commitTs(since.commitTs()));
                case CommitCondition.AgentUnchangedSince since ->
                    add(parts, AGENT_UNCHANGED_SINCE, key, commitTs(since.commitTs()));
            }
        }
        for (RecordedRead read : commit.readSet()) {
            add(parts, READ, KeyCodec.ofKey(read.key()), KeyCodec.ofNumber(read.version()));
        }
    }

    private static void add(List<byte[]> parts, KeyOperation operation) {
        switch (operation) {
            case KeyOperation.Put put ->
                add(
                        parts,
                        put.lifetime(),
                        KeyCodec.ofKey(put.key()),
                        put.value().sha256());
            case KeyOperation.Append append -> {
                add(parts, APPEND, KeyCodec.ofKey(append.key()), append.value().sha256());
                add(parts, append.lifetime());
                if (append.lifetime() instanceof Lifetime.Unbounded) {
                    parts.add(KeyCodec.ofNumber(0));
                }
            }
            case KeyOperation.Edit edit ->
                add(
                        parts,
                        tag(edit.change()),
                        KeyCodec.ofKey(edit.key()),
                        edit.argument().sha256());
            case KeyOperation.Computed later -> add(parts, AS_LOGGED, Sha256.of(TransactionCodec.encode(later)));
            case KeyOperation.Delete delete -> add(parts, DELETE, KeyCodec.ofKey(delete.key()));
        }
    }

    private static byte tag(KeyOperation.Change change) {
        return switch (change) {
            case ADD -> ADD;
            case MERGE_PATCH -> MERGE_PATCH;
            case JSON_PATCH -> JSON_PATCH;
        };
    }

    /** A put with what it puts, and the time that it holds. */
    private static void add(List<byte[]> parts, Lifetime lifetime, byte[]... put) {
        switch (lifetime) {
            case Lifetime.Unbounded unbounded -> add(parts, PUT, put);
            case Lifetime.Lasting lasting -> {
                add(parts, PUT_FOR_A_TIME, put);
                parts.add(KeyCodec.ofNumber(lasting.millis()));
            }
            case Lifetime.Until until -> {
                add(parts, PUT_UNTIL, put);
                parts.add(KeyCodec.ofNumber(until.wallMillis()));
            }
        }
    }

    private static void add(List<byte[]> parts, AccessToken token) {
        add(parts, CREATE_TOKEN, text(token.name()), text(token.secretSha256()));
        for (Grant grant : token.grants()) {
            parts.add(text(grant.role().name()));
            parts.add(text(grant.namespace()));
        }
        if (token.expiresMillis() != 0) {
            parts.add(KeyCodec.ofNumber(token.expiresMillis()));
        }
    }

    private static byte[] text(String text) {
        return KeyCodec.append(new byte[0], text);
    }

    private static byte[] commitTs(CommitTs at) {
        return KeyCodec.ofNumber(at.value());
    }

    private static void add(List<byte[]> parts, byte tag, byte[]... rest) {
        parts.add(new byte[] {tag});
        Collections.addAll(parts, rest);
    }
}
