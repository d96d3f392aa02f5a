package io.statehouse.node.agent.approval;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.proto.agent.GuardContract.BeginGuard;
import io.statehouse.proto.agent.GuardContract.BusinessKey;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.ToolContract;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Marks the business keys for which a person has refused a call, so that a strict guard cannot pass with a smaller amount.
 *
 * <p>A marker is a key of the ledger, so it outlives its session, all timelines share it, and a restore carries it. Like an erased
 * record, it holds only the hash of the business key. It expires after the guard's {@code keep}.
 */
public final class RefusedKeys {
    private static final String PREFIX = "refused/";

    /** The members of an approval's request from which its refusal makes the marker. */
    private static final String KEY = "key_sha256";

    private static final String KEEP = "keep_ms";

    private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

    private RefusedKeys() {}

    /** Adds a call's business key, if it has one, to the request for its approval. */
    public static DocumentBuilder addTo(DocumentBuilder approvalRequest, BeginGuard call) {
        BusinessKey key = call.key();
        return key == null
                ? approvalRequest
                : approvalRequest
                        .with("key", key.name())
                        .with(KEY, key.sha256())
                        .with(KEEP, call.policy().keepMs());
    }

    /** Returns whether an approval was requested for another business key than the call's. Those of release 0.4 name none. */
    public static boolean isForOtherKey(StoredApproval approval, BeginGuard call) {
        String shown = DocumentBuilder.of(approval.request().document()).optionalText(KEY);
        return shown != null && call.key() != null && !shown.equals(call.key().sha256());
    }

    /** Returns whether a call's key is marked, and makes the change conditional on that. */
    public static boolean isRefused(SessionChange change, BeginGuard call) {
        BusinessKey key = call.key();
        return key != null && Keys.document(change.watch(marker(change.call(), key.sha256()))) != null;
    }

    /** Marks the key of a call that meets its refusal, if release 0.4 has stored the request without it. */
    public static void markLate(SessionChange change, StoredApproval refused, BeginGuard call) {
        if (!DocumentBuilder.of(refused.request().document()).has(KEY) && !isRefused(change, call)) {
            writes(change.call(), addTo(DocumentBuilder.empty(), call)).forEach(change::write);
        }
    }

    /** Returns the writes that accompany the refusal of a request. An operator can put anything in a request. */
    static List<KeyOperation> writes(Keyspace call, DocumentBuilder approvalRequest) {
        String sha256 = approvalRequest.text(KEY);
        if (!SHA256.matcher(sha256).matches()) {
            return List.of();
        }
        long keepMillis = Math.clamp(approvalRequest.decimal(KEEP).longValue(), 1, ToolContract.KEEP_MAX_MS);
        return List.of(new KeyOperation.Put(
                marker(call, sha256), DocumentBuilder.empty().toJson(), keepMillis));
    }

    private static Key marker(Keyspace call, String sha256) {
        return call.agent(ReservedKeys.TOOLS).key(PREFIX + sha256);
    }
}
