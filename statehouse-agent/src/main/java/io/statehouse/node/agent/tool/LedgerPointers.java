package io.statehouse.node.agent.tool;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.ToolCallKey;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Lifetime;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Points from the hash of a real business key to the record that is stored under its masked name.
 *
 * <p>A pointer takes the place that the record would have without a mask, so a call is found whatever the mask. It expires
 * with its record. {@code tools.claim} does not follow it, and refuses the key as one that was used for other input.
 */
public final class LedgerPointers {
    private LedgerPointers() {}

    /** Returns the key that holds either the record or the pointer, given the SHA-256 of the unmasked ledger key. */
    public static Key key(MethodCall call, String sha256) {
        return call.agent(ReservedKeys.TOOLS).key(sha256);
    }

    /** Returns the key of the record that an entry points to, or null if it holds no pointer. */
    public static @Nullable Key target(MethodCall call, @Nullable StoredEntry entry) {
        JsonBytes value = entry == null ? null : entry.value();
        return value != null
                        && !value.isInParts()
                        && DocumentBuilder.node(value) instanceof JsonObject pointer
                        && pointer.members().get(LayerKeys.POINTER_TARGET) instanceof JsonString name
                ? key(call, name.value())
                : null;
    }

    public static KeyOperation put(MethodCall call, String sha256, ToolRecord record, Lifetime lifetime) {
        JsonBytes pointer = DocumentBuilder.empty()
                .with(LayerKeys.POINTER_TARGET, ToolCallKey.recordName(record.key()))
                .toJson();
        return new KeyOperation.Put(key(call, sha256), pointer, lifetime);
    }

    /** Returns whether a failed record's business key has since been claimed under another mask. */
    public static boolean isReplaced(MethodCall call, StateView view, ToolRecord record) {
        String pointer = record.pointer();
        StoredEntry entry = pointer == null ? null : view.find(key(call, pointer));
        return entry != null
                && !entry.isTombstone()
                && !ToolRecord.ledgerKey(call, record.key()).equals(target(call, entry));
    }

    /** Returns the condition that the record's pointer is unchanged, if it has one. */
    public static List<CommitCondition> unchanged(MethodCall call, StateView view, ToolRecord record) {
        String pointer = record.pointer();
        return pointer == null ? List.of() : List.of(Keys.unchanged(key(call, pointer), view.find(key(call, pointer))));
    }
}
