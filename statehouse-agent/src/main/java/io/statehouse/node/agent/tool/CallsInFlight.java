package io.statehouse.node.agent.tool;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.HoldScopes;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.HoldContract.CallInFlight;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Lists the tool calls that had a live claim at the commit of a hold or a cancellation. */
public final class CallsInFlight {
    /** Keeps a response below its size limit. */
    private static final int LISTED_MAX = 1_000;

    private static final int PAGE_CLAIMS = 256;

    private CallsInFlight() {}

    /** Returns the facts by which a guard's claim is found here. */
    public static DocumentBuilder attribution(String run, HoldScopes scopes) {
        return DocumentBuilder.empty().with("run", run).with("scopes", DocumentBuilder.strings(scopes.hashes()));
    }

    public static List<CallInFlight> ofScope(MethodCall call, CommitTs at, String scope) {
        String hash = EventKeys.hash(scope);
        return list(call, at, (view, record) -> {
            DocumentBuilder guard = record.guard();
            return guard == null
                    ? HoldScopes.ofSession(call, view, record.session())
                            .tool(record.tool())
                            .hashes()
                            .contains(hash)
                    : guard.items("scopes").contains(DocumentBuilder.string(hash));
        });
    }

    public static List<CallInFlight> ofRun(MethodCall call, CommitTs at, String sessionId, String run) {
        return list(call, at, (view, record) -> sessionId.equals(record.session()) && run.equals(runOf(record)));
    }

    private static List<CallInFlight> list(MethodCall call, CommitTs at, BiPredicate<StateView, ToolRecord> matches) {
        try {
            return list(call, new ReadPoint(ReadPoint.NOW.freshness(), new ReadPoint.Moment.AtCommit(at)), matches);
        } catch (ServiceException e) {
            if (e.kind() != ErrorKind.COMPACTED) {
                throw e;
            }
            // Retention has removed that state. The calls that have ended since can no longer have an effect.
            return list(call, ReadPoint.NOW, matches);
        }
    }

    private static List<CallInFlight> list(
            MethodCall call, ReadPoint point, BiPredicate<StateView, ToolRecord> matches) {
        List<CallInFlight> calls = new ArrayList<>();
        String after = null;
        do {
            var request = new PageRequest("", after, PAGE_CLAIMS, Long.MAX_VALUE);
            ListPage<CallInFlight> page = call.query(point, view -> {
                ListPage<String> claims = view.keys(call.agent(ReservedKeys.TOOL_CLAIMS), request);
                List<CallInFlight> found = claims.items().stream()
                        .map(name -> ToolRecord.of(
                                view.find(call.agent(ReservedKeys.TOOLS).key(name))))
                        .filter(Objects::nonNull)
                        .filter(record -> matches.test(view, record))
                        .map(record -> new CallInFlight(
                                record.key(),
                                record.tool(),
                                record.session(),
                                runOf(record),
                                record.summary().claimedAt()))
                        .toList();
                return new ListPage<>(found, claims.next());
            });
            calls.addAll(page.items());
            after = page.next();
        } while (after != null && calls.size() < LISTED_MAX);
        return calls.stream().limit(LISTED_MAX).toList();
    }

    private static @Nullable String runOf(ToolRecord record) {
        DocumentBuilder guard = record.guard();
        return guard == null ? null : guard.optionalText("run");
    }
}
