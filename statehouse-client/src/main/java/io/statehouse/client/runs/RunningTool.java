package io.statehouse.client.runs;

import io.statehouse.client.RunHooks;
import io.statehouse.client.StatehouseClient;
import org.jspecify.annotations.Nullable;

/**
 * The scope of a tool while it runs: collects its reads, or redirects its calls during a rerun.
 *
 * @param ledgerKey the call's key in the tool ledger, if it is guarded
 */
record RunningTool(
        Run run, String key, CallInfo info, @Nullable String ledgerKey, StepReads reads) implements RunHooks.Scope {
    static @Nullable RunningTool current() {
        return RunHooks.current() instanceof RunningTool tool ? tool : null;
    }

    boolean isGuardedCallOf(String tool) {
        return ledgerKey != null && info.tool().equals(tool);
    }

    Ownership ownership() {
        return run.ownership();
    }

    @Override
    public void observe(RunHooks.ObservedRead read) {
        reads.observe(read);
    }

    @Override
    public StatehouseClient redirect(StatehouseClient origin) {
        return run.rerun == null ? origin : run.rerun.forkOfTool(origin, key);
    }
}
