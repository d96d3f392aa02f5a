package io.statehouse.node.agent.pause;

import io.statehouse.node.agent.approval.ApprovalMethods;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.Pauses;
import io.statehouse.node.agent.session.RestoredSession;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.tool.ToolMethods;
import io.statehouse.proto.agent.ApprovalContract.ApprovalStatus;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.RunContract;
import io.statehouse.proto.agent.RunContract.ListPauses;
import io.statehouse.proto.agent.RunContract.NewPause;
import io.statehouse.proto.agent.RunContract.PauseInfo;
import io.statehouse.proto.agent.RunContract.PausePage;
import io.statehouse.proto.agent.ToolContract.ToolStatus;
import io.statehouse.proto.agent.Word;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Lists paused runs together with the state of the approval or tool call that each waits for. */
public final class PauseListing {
    private static final int LIMIT_DEFAULT = 100;
    private static final int EXAMINED_MAX = 2_000;
    private static final long EXAMINED_BYTES_MAX = 1 << 20;
    private static final String MISSING = "missing";

    private PauseListing() {}

    public static Map<String, Method> all() {
        return Map.ofEntries(Method.of(RunContract.PAUSES, PauseListing::list));
    }

    private static PausePage list(MethodCall call, ListPauses request) {
        String sessionId = request.sessionId();
        int limit = Defaults.limit(request.limit(), LIMIT_DEFAULT);
        var scan = new PageRequest(
                sessionId == null ? "" : Pauses.indexPrefix(sessionId),
                request.after(),
                EXAMINED_MAX,
                EXAMINED_BYTES_MAX);
        return call.read(view -> {
            ListPage<NamedEntry> index = view.scan(call.agent(ReservedKeys.PAUSES), scan);
            List<PauseInfo> pauses = new ArrayList<>();
            String last = null;
            for (NamedEntry entry : index.items()) {
                if (pauses.size() == limit) {
                    return new PausePage(pauses, last);
                }
                last = entry.name();
                Pauses.Open open = Pauses.find(call, view, entry);
                if (open != null && (request.agent() == null || isOf(request.agent(), call, view, open))) {
                    PauseInfo pause = describe(call, view, open);
                    if (request.ready() == null || request.ready() == pause.ready()) {
                        pauses.add(pause);
                    }
                }
            }
            return new PausePage(pauses, index.next());
        });
    }

    /** A pause belongs to the agent that made the call, and to the agent of its run. */
    private static boolean isOf(String agent, MethodCall call, StateView view, Pauses.Open open) {
        if (agent.equals(open.pause().agent())) {
            return true;
        }
        StoredRun run =
                open.run() == null ? null : StoredRun.find(view, EventKeys.of(call, open.sessionId()), open.run());
        return run != null && run.agent().equals(agent);
    }

    /** Returns a pause with the current state of the approval or tool call that it waits for. */
    public static PauseInfo describe(Keyspace call, StateView view, Pauses.Open open) {
        NewPause pause = open.pause();
        Word status = switch (pause.kind()) {
            case APPROVAL -> ApprovalMethods.status(call, view, pause.ref());
            case TOOL -> ToolMethods.status(call, view, pause.ref());
        };
        boolean isWaiting = status == ApprovalStatus.PENDING
                || status == ToolStatus.RUNNING
                || status == ToolStatus.AMBIGUOUS
                || new RestoredSession(call, view, open.sessionId()).awaitsRelease(open);
        return new PauseInfo(
                open.sessionId(),
                pause.id(),
                pause.agent(),
                pause.kind(),
                pause.ref(),
                DocumentBuilder.time(open.sinceMillis()),
                status == null ? MISSING : status.word(),
                !isWaiting,
                open.run());
    }
}
