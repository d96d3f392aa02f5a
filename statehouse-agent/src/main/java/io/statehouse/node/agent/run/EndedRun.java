package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import org.jspecify.annotations.Nullable;

/**
 * The end of a run.
 *
 * @param at the last commit that wrote the run's record
 */
public record EndedRun(RunStatus status, CommitTs at) {
    /** Returns the end of the session's run that ended last, or null if none has. */
    public static @Nullable EndedRun last(StateView view, EventKeys keys) {
        DocumentBuilder table = Keys.document(view, keys.runTable());
        if (table == null
                || table.items(RunTable.ENDED).isEmpty()
                || !(table.items(RunTable.ENDED).getFirst() instanceof JsonString hash)) {
            return null;
        }
        StoredRun run = StoredRun.byHash(view, keys, hash.value());
        StoredEntry record = view.find(keys.run(hash.value()));
        return run == null || record == null ? null : new EndedRun(run.status(), record.commitTs());
    }
}
