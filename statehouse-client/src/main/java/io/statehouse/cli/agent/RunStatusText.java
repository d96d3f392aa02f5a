package io.statehouse.cli.agent;

import io.statehouse.proto.agent.RunLifecycleContract.RunInfo;

/** Names a run's status for people. On the wire, a queued run is paused and a stopped one is cancelled. */
final class RunStatusText {
    private RunStatusText() {}

    static String of(RunInfo run) {
        if (Boolean.TRUE.equals(run.isQueued())) {
            return "queued";
        }
        return isStopped(run) ? "stopped" : run.status().word();
    }

    static boolean isStopped(RunInfo run) {
        return run.cancellation() != null
                && Boolean.TRUE.equals(run.cancellation().isStop());
    }
}
