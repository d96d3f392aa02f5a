package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.pause.PauseListing;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.Pauses;
import io.statehouse.node.agent.session.RunEvents;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.proto.agent.RunContract.NewPause;
import io.statehouse.proto.agent.RunLifecycleContract.PausedCall;
import io.statehouse.proto.agent.RunLifecycleContract.RunInfo;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the statuses of one session's runs as of a view, and describes them. */
final class RunViews {
    private final MethodCall call;
    private final StateView view;
    private final String sessionId;
    private final EventKeys keys;
    private @Nullable List<Pauses.Open> pauses;

    RunViews(MethodCall call, StateView view, String sessionId) {
        this.call = call;
        this.view = view;
        this.sessionId = sessionId;
        this.keys = EventKeys.of(call, sessionId);
    }

    static Key contextKey(EventKeys keys, StoredRun run) {
        return keys.agent().key(LayerKeys.RUN + "context/" + run.hash());
    }

    List<Pauses.Open> pauses() {
        if (pauses == null) {
            pauses = Pauses.of(call, view, sessionId);
        }
        return pauses;
    }

    Stream<Pauses.Open> pausesOf(StoredRun run) {
        return pauses().stream().filter(open -> run.id().equals(open.run()));
    }

    boolean isReady(Pauses.Open open) {
        return PauseListing.describe(call, view, open).ready();
    }

    RunStatus status(StoredRun run) {
        if (run.isAbandoned(call, view)) {
            return RunStatus.ABANDONED;
        }
        return run.status() == RunStatus.PAUSED && pausesOf(run).anyMatch(this::isReady)
                ? RunStatus.READY
                : run.status();
    }

    RunInfo describe(StoredRun run, RunStatus status) {
        return run.describe(sessionId, status, context(run), null);
    }

    RunInfo describeWithInput(StoredRun run) {
        List<RawJson> input = RunEvents.input(view, keys, run).stream()
                .map(ContractCodec::raw)
                .toList();
        return run.describe(sessionId, status(run), context(run), input);
    }

    /** Describes the tool call of a pause from its event, or else from its approval or its record. */
    PausedCall describe(Pauses.Open open) {
        NewPause pause = open.pause();
        DocumentBuilder called = RunEvents.payload(view, keys, pause.id() + "/called");
        if (called != null) {
            return new PausedCall(
                    pause.kind(), pause.ref(), called.text("name"), ContractCodec.raw(called.node("arguments")));
        }
        StoredApproval approval =
                open.approval() == null ? null : StoredApproval.find(view, call.namespace(), open.approval());
        if (approval != null) {
            JsonNode arguments =
                    DocumentBuilder.of(approval.request().document()).node("arguments");
            return new PausedCall(pause.kind(), pause.ref(), approval.action(), ContractCodec.raw(arguments));
        }
        ToolRecord record = ToolRecord.of(view.find(ToolRecord.ledgerKey(call, pause.ref())));
        return new PausedCall(
                pause.kind(),
                pause.ref(),
                record == null ? "" : record.tool(),
                ContractCodec.raw(DocumentBuilder.NULL));
    }

    private JsonNode context(StoredRun run) {
        StoredEntry entry = view.find(contextKey(keys, run));
        return entry == null || entry.value() == null ? DocumentBuilder.NULL : DocumentBuilder.node(entry.value());
    }
}
