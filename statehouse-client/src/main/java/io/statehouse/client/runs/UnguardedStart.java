package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.StatehouseException.OutcomeUnknown;
import io.statehouse.client.StatehouseException.Refused;
import io.statehouse.client.StatehouseException.Unavailable;
import org.jspecify.annotations.Nullable;

/** Records the beginning of an unguarded tool call, which the server refuses during a hold and after a stop. */
final class UnguardedStart {
    private UnguardedStart() {}

    /** Returns the scope of the hold that stops the call, or null. During an outage, the call is not checked. */
    static @Nullable String record(Run run, String tool, Write write) {
        Journal journal = run.ownership().journal;
        JsonObject caller = Trees.with(run.ownership().fence(), "agent", run.lane.agent(), "tool", tool);
        if (run.isInGuardedCall()) {
            caller.addProperty("is_in_guarded_call", true);
        }
        write.options.add("run", caller);
        synchronized (journal) {
            try {
                if (run.settings.isStrict() || !journal.owner.isDown()) {
                    journal.commit(write);
                    return null;
                }
            } catch (Refused refusal) {
                if (Ownership.hasReason(refusal, "run_lost")) {
                    throw new RunCancelledException(run.ownership().info().id(), journal.sessionId, true);
                }
                if (Ownership.hasReason(refusal, "held")) {
                    String scope = refusal.details().get("scope");
                    caller.addProperty("held_by", scope);
                    journal.commit(write);
                    return scope;
                }
            } catch (Unavailable | OutcomeUnknown failure) {
                if (run.settings.isStrict()) {
                    throw failure;
                }
                journal.owner.defer(journal, 0);
            }
            write.options.remove("run");
            journal.append(write);
            return null;
        }
    }
}
