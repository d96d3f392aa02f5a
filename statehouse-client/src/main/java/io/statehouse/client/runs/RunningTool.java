package io.statehouse.client.runs;

import io.statehouse.client.RunHooks;
import io.statehouse.client.StatehouseClient;
import org.jspecify.annotations.Nullable;

/** The scope of a tool while it runs: collects its reads, or redirects its calls during a rerun. */
record RunningTool(
        String key,
        CallInfo info,
        StepReads reads,
        @Nullable Replayer replayer) implements RunHooks.Scope {
    @Override
    public void observe(RunHooks.ObservedRead read) {
        reads.observe(read);
    }

    @Override
    public StatehouseClient redirect(StatehouseClient origin) {
        return replayer == null ? origin : replayer.forkOfTool(origin, key);
    }
}
