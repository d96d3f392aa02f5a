package io.statehouse.node.agent.tool;

import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.ToolContract.ListTools;
import io.statehouse.proto.agent.ToolContract.ToolFilter;
import io.statehouse.proto.agent.ToolContract.ToolPage;
import io.statehouse.proto.agent.ToolContract.ToolStatus;
import io.statehouse.proto.agent.ToolContract.ToolSummary;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * {@code tools.list}: pages through the tool calls of a namespace, without their outputs.
 *
 * <p>There is no index by status. A page examines a bounded number of records, so it may be empty before the end.
 */
final class ToolListing {
    private static final int LIMIT_DEFAULT = 100;
    private static final int EXAMINED_MAX = 2_000;
    private static final long EXAMINED_BYTES_MAX = 2 << 20;

    private ToolListing() {}

    static ToolPage list(MethodCall call, ListTools request) {
        ToolStatus status = switch (Objects.requireNonNullElse(request.status(), ToolFilter.ALL)) {
            case ALL -> null;
            case RUNNING -> ToolStatus.RUNNING;
            case SUCCEEDED -> ToolStatus.SUCCEEDED;
            case FAILED -> ToolStatus.FAILED;
            case AMBIGUOUS, UNKNOWN -> ToolStatus.AMBIGUOUS;
        };
        int limit = Defaults.limit(request.limit(), LIMIT_DEFAULT);
        var scan = new PageRequest("", request.after(), status == null ? limit : EXAMINED_MAX, EXAMINED_BYTES_MAX);
        return call.read(view -> page(call, view, scan, status, limit));
    }

    private static ToolPage page(
            MethodCall call, StateView view, PageRequest scan, @Nullable ToolStatus status, int limit) {
        ListPage<NamedEntry> entries = view.scan(call.agent(ReservedKeys.TOOLS), scan);
        // Only settled calls expire, so a search for unsettled ones need not parse those that do.
        boolean isUnsettled = status == ToolStatus.RUNNING || status == ToolStatus.AMBIGUOUS;
        List<ToolSummary> calls = new ArrayList<>();
        String last = null;
        for (NamedEntry entry : entries.items()) {
            if (calls.size() == limit) {
                return new ToolPage(calls, last);
            }
            last = entry.name();
            ToolRecord record = isUnsettled && entry.entry().expiresMillis() != 0 ? null : ToolRecord.of(entry.entry());
            ToolSummary summary =
                    record == null ? null : record.current(call, view).summary();
            if (summary != null && (status == null || status == summary.status())) {
                calls.add(summary);
            }
        }
        return new ToolPage(calls, entries.next());
    }
}
