package io.statehouse.client.runs;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.statehouse.proto.file.Checksums;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The identity of one guarded call in the tool ledger and among the approvals.
 *
 * @param step the call's key in the session's log
 */
record Effect(Run run, Guard guard, String tool, Arguments arguments, String step) {
    /** Applies the guard's functions, and returns the members of {@code guard.begin} that state identity and policy. */
    JsonObject fields() {
        RunInfo info = run.ownership().info();
        var values = new ToolArguments(arguments.json());
        JsonObject fields = Trees.with(arguments.fields(), "id", tool + "@" + Digests.ofList(info.sessionId(), step));
        if (guard.key != null) {
            fields.add("key", businessKey(guard.key.apply(values, info)));
        }
        Trees.with(fields, "approval", guard.approval.test(values));
        Trees.with(fields, "approval_ttl_ms", guard.approvalTimeToLive.toMillis());
        Trees.with(fields, "claim_ms", guard.claim.toMillis(), "keep_ms", guard.keep.toMillis());
        return Trees.with(
                fields, "settle_after_ms", guard.settleAfter.toMillis(), "can_reconcile", guard.reconcile != null);
    }

    /** Returns the key's masked name, and the hash by which it is found under any mask. */
    private JsonObject businessKey(@Nullable String key) {
        if (key == null || key.isEmpty()) {
            throw new GuardException("the key of " + tool + " is null or empty; its guard must return a non-empty key");
        }
        JsonElement masked = run.settings.mask().shallow(key);
        if (!Trees.isText(masked) || Placeholders.occurIn(masked)) {
            throw new GuardException("the mask failed on the key of " + tool + ", so the tool was not run: " + masked);
        }
        String shown = masked.getAsString();
        String name = tool + "/" + shown + (shown.equals(key) ? "" : "#" + Digests.of(Trees.of(key)));
        byte[] hash = Checksums.sha256().digest((tool + "/" + key).getBytes(StandardCharsets.UTF_8));
        return Trees.object("name", name, "sha256", HexFormat.of().formatHex(hash));
    }
}
