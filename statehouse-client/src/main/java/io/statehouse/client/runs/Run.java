package io.statehouse.client.runs;

import io.statehouse.client.Json;
import io.statehouse.client.RunHooks;
import io.statehouse.client.StatehouseException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request of an agent in a session. A framework binding passes each model call and tool call through it. */
public final class Run {
    final Settings settings;
    final Journal journal;
    final Lane lane;
    final @Nullable Replayer replayer;

    /** When resuming, the keys of the responses that this run has returned. Guarded by the journal. */
    final @Nullable Set<String> resumed;

    final Set<String> directTools = ConcurrentHashMap.newKeySet();

    Run(Settings settings, Journal journal, boolean isResumed) {
        this.settings = settings;
        this.journal = journal;
        this.resumed = isResumed ? new HashSet<>() : null;
        RunningTool tool = RunHooks.current() instanceof RunningTool running ? running : null;
        this.replayer = tool != null && tool.replayer() != null ? tool.replayer() : Rerun.active(journal.sessionId);
        boolean isNested = tool != null && tool.info().sessionId().equals(journal.sessionId);
        this.lane = new Lane(settings.agent(), tool != null && isNested ? tool.key() : null);
    }

    /**
     * Declares that a tool's result ends the turn without another model call.
     *
     * @param tool the tool's name
     */
    public void returnsDirectly(String tool) {
        directTools.add(tool);
    }

    /** {@return whether this run is part of a {@link Rerun}, in which no tool may run outside {@link #callTool}} */
    public boolean isRerun() {
        return replayer != null;
    }

    /**
     * {@return a model call that has not begun}
     *
     * @param request the request as it will be sent
     */
    public ModelCall modelCall(ModelRequest request) {
        return new ModelCall(this, request);
    }

    /**
     * Runs a tool, unless its guard or its recorded result prevents that.
     *
     * @param callId the ID that the model gave the call; empty if it gave none
     * @param tool the tool's name
     * @param arguments the arguments, as in the model's response
     * @param validator throws {@link IllegalArgumentException} if the tool would reject the arguments; used only for
     *     guarded tools, so that a call with invalid arguments is rejected before it is claimed
     * @param execute runs the tool and returns the value for the model
     * @return the tool's result, or a substitute
     * @throws RunPausedException if the call waits for an approval or its outcome is unknown
     * @throws StatehouseException if a guard cannot be enforced; the tool was not run
     * @throws Exception if an unguarded tool throws
     */
    public ToolResult callTool(
            String callId, String tool, Json arguments, Consumer<Json> validator, Callable<Json> execute)
            throws Exception {
        return new ToolCall(this, callId, tool, arguments).run(validator, execute);
    }
}
