package io.statehouse.node.service;

import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;

/** Lists user agents, excluding those of the agent layer. */
public final class OwnAgents {
    /** The id prefix of the agent layer's agents. */
    private static final String KEPT = "@";

    /** An upper bound on the ids with that prefix. */
    private static final String LAST_KEPT = KEPT + Character.toString(Character.MAX_CODE_POINT);

    private OwnAgents() {}

    /** Lists a page. The excluded ids are contiguous and may be many, so at most one page of them is read. */
    public static ListPage<String> list(StateView view, TimelineId timeline, String namespace, PageRequest request) {
        ListPage<String> page = view.agents(timeline, namespace, request);
        List<String> own = new ArrayList<>(
                page.items().stream().filter(id -> !id.startsWith(KEPT)).toList());
        String next = page.next();
        if (next == null || !next.startsWith(KEPT)) {
            return new ListPage<>(own, next);
        }
        ListPage<String> rest = view.agents(
                timeline,
                namespace,
                new PageRequest(
                        request.prefix(),
                        LAST_KEPT,
                        request.itemsMax() - own.size(),
                        request.bytesMax(),
                        request.order()));
        own.addAll(rest.items());
        return new ListPage<>(own, rest.next());
    }
}
