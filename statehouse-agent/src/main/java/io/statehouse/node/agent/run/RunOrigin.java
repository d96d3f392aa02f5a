package io.statehouse.node.agent.run;

import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The values by which application code can tell for whom a run acts. */
public record RunOrigin(
        @Nullable String entry,
        Map<String, String> labels,
        @Nullable JsonBytes context) {
    public static RunOrigin of(SessionChange state, StoredRun run) {
        StoredEntry context = state.view().find(RunViews.contextKey(state.keys(), run));
        return new RunOrigin(run.entry(), run.labels(), context == null ? null : context.value());
    }
}
