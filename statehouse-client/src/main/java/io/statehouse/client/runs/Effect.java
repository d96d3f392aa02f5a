package io.statehouse.client.runs;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * The identity of one guarded call in the tool ledger and among the approvals.
 *
 * @param key the key in the ledger
 * @param input the masked arguments
 */
record Effect(
        Guard guard, ToolArguments arguments, String key, String approvalId, JsonObject input, boolean needsApproval) {
    /** @param call the digest of the session and the call's key */
    static Effect of(Settings settings, Guard guard, String tool, ToolArguments arguments, String call) {
        JsonElement real = Trees.of(arguments.json());
        JsonObject input = settings.masked(arguments.json()).getAsJsonObject();
        if (!input.equals(real)) {
            // The digest binds the approval and the key to the real arguments.
            input.addProperty("@digest", Digests.of(real));
        }
        String approvalId = tool + "@" + call;
        String key = guard.key == null ? approvalId : businessKey(settings, tool, guard.key.apply(arguments));
        return new Effect(guard, arguments, key, approvalId, input, guard.approval.test(arguments));
    }

    private static String businessKey(Settings settings, String tool, @Nullable String key) {
        if (key == null || key.isEmpty()) {
            throw new GuardException("the key of " + tool + " is null or empty; its guard must return a non-empty key");
        }
        String shown = settings.maskedText(key);
        return tool + "/" + shown + (shown.equals(key) ? "" : "#" + Digests.of(Trees.of(key)));
    }
}
