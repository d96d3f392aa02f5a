package io.statehouse.client.runs;

import io.statehouse.client.RunHooks;
import io.statehouse.client.StatehouseClient;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The scope of a tool while it runs: collects its reads, or redirects its calls during a rerun.
 *
 * @param ledgerKey the call's key in the tool ledger, if it is guarded
 * @param plan the key of the response that planned the call, or else of the one that planned an enclosing call
 * @param guards the guards that the call has passed
 */
record RunningTool(
        Run run,
        String key,
        CallInfo info,
        @Nullable String ledgerKey,
        StepReads reads,
        @Nullable String plan,
        List<OwnedGuard> guards,
        InnerCalls inner)
        implements RunHooks.Scope {
    static @Nullable RunningTool current() {
        return RunHooks.current() instanceof RunningTool tool ? tool : null;
    }

    /** Returns a tool and those inside which it runs, innermost first. */
    static List<RunningTool> outward(@Nullable RunningTool innermost) {
        List<RunningTool> tools = new ArrayList<>();
        for (RunningTool at = innermost; at != null; at = at.run.enclosing) {
            tools.add(at);
        }
        return tools;
    }

    /** Returns the guards that the recorders around a call have for its tool, up to an enclosing call that has passed them. */
    static List<OwnedGuard> guardsAround(@Nullable RunningTool innermost, String tool) {
        return outward(innermost).stream()
                .takeWhile(one -> !one.isGuardedCallOf(tool))
                .flatMap(one -> one.run.ownGuard(tool).stream())
                .toList();
    }

    boolean isGuardedCallOf(String tool) {
        return isClaiming() && info.tool().equals(tool);
    }

    /** Returns whether the call is guarded and has not ended. A thread that it started may outlive it. */
    boolean isClaiming() {
        return ledgerKey != null && !inner.isOver();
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
