package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.decision.ReadPoint;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.host.Deadlines;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.node.service.OwnAgents;
import io.statehouse.node.service.StateService;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Exposes each agent, and each of its keys, as an MCP resource. */
final class AgentResources {
    private static final int AGENTS_PER_PAGE = 100;

    /** An agent with more keys than this must be read key by key. */
    private static final int KEYS_MAX = 1_000;

    private static final long BYTES_MAX = 1 << 20;

    /** A client that has missed more commits than this catches up faster by rereading the resources. */
    private static final long MISSED_COMMITS_MAX = 1_000_000;

    private static final String JSON = "application/json";

    private final StateService state;

    AgentResources(StateService state) {
        this.state = state;
    }

    /** Lists the agents of the namespace, excluding the agent layer's internal ones. */
    DocumentBuilder list(McpServer.RequestContext context) {
        String cursor = context.params().text("cursor");
        ListPage<String> page = read(
                context,
                view -> OwnAgents.list(
                        view,
                        context.timeline(),
                        context.namespace(),
                        new PageRequest("", cursor.isEmpty() ? null : cursor, AGENTS_PER_PAGE, BYTES_MAX)));
        Stream<DocumentBuilder> agents = page.items().stream()
                .map(agent -> described("uri", ResourceUri.of(agent), agent, "The state of " + agent));
        DocumentBuilder result = DocumentBuilder.empty().with("resources", DocumentBuilder.list(agents));
        return page.next() == null ? result : result.with("nextCursor", page.next());
    }

    static DocumentBuilder templates() {
        String agent = ResourceUri.START + "{agent}";
        Stream<DocumentBuilder> templates = Stream.of(
                described("uriTemplate", agent, "agent", "All keys of an agent with their values"),
                described("uriTemplate", agent + "/{+key}", "key", "The value of one key"));
        return DocumentBuilder.empty().with("resourceTemplates", DocumentBuilder.list(templates));
    }

    private static DocumentBuilder described(String kind, String uri, String name, String description) {
        return DocumentBuilder.empty()
                .with(kind, uri)
                .with("name", name)
                .with("description", description)
                .with("mimeType", JSON);
    }

    DocumentBuilder read(McpServer.RequestContext context) throws McpError {
        String uri = context.params().text("uri");
        ResourceUri address = ResourceUri.parse(uri);
        Optional<String> text = address == null || address.agent().isEmpty()
                ? Optional.empty()
                : read(context, view -> Optional.ofNullable(text(view, context, address)));
        if (text.isEmpty()) {
            throw McpError.noResource(
                    "there is no resource " + uri, DocumentBuilder.empty().with("uri", uri));
        }
        DocumentBuilder contents =
                DocumentBuilder.empty().with("uri", uri).with("mimeType", JSON).with("text", text.get());
        return DocumentBuilder.empty().with("contents", DocumentBuilder.list(Stream.of(contents)));
    }

    private static @Nullable String text(StateView view, McpServer.RequestContext context, ResourceUri address) {
        Agent agent = SharedAgents.agent(context.timeline(), context.namespace(), address.agent());
        if (address.key() != null) {
            StoredEntry entry = view.find(agent.key(address.key()));
            JsonBytes value = entry == null ? null : entry.value();
            return value == null ? null : JsonWriter.text(node(value, "statehousectl get prints it"));
        }
        ListPage<NamedEntry> page = view.scan(agent, new PageRequest("", null, KEYS_MAX, BYTES_MAX));
        if (page.next() != null) {
            // A partial result would look complete.
            throw page.items().size() == KEYS_MAX
                    ? Refusals.limitExceeded("keys of a resource (read them one by one)", KEYS_MAX, KEYS_MAX + 1L)
                    : Refusals.limitExceeded("bytes of a resource (read its keys)", BYTES_MAX, BYTES_MAX + 1);
        }
        DocumentBuilder all = DocumentBuilder.empty();
        for (NamedEntry item : page.items()) {
            JsonBytes value = item.entry().value();
            all.with(item.name(), value == null ? null : node(value, "read its keys"));
        }
        return page.items().isEmpty() ? null : all.toText();
    }

    /**
     * Parses a value, or throws if it is stored in parts.
     *
     * @param instead the remedy to suggest in that error
     */
    private static JsonNode node(JsonBytes value, String instead) {
        if (value.isInParts()) {
            throw Refusals.limitExceeded("bytes of a resource (" + instead + ")", BYTES_MAX, value.size());
        }
        return DocumentBuilder.node(value);
    }

    /** Refuses to resume a subscription from a commit that is in the future or too far in the past. */
    void requireRecent(McpServer.RequestContext context, long next) throws McpError {
        long latest = read(context, view -> view.at().value());
        if (!isRecent(next, latest)) {
            throw McpError.invalid(
                    "the stream cannot resume at commit_ts " + next + ": the latest is " + latest + ", and at most "
                            + MISSED_COMMITS_MAX + " commits are resent; subscribe again and read the resources",
                    DocumentBuilder.empty().with("latest_commit_ts", latest));
        }
    }

    static boolean isRecent(long next, long latest) {
        return next <= latest + 1 && next > latest - MISSED_COMMITS_MAX;
    }

    private <T> T read(McpServer.RequestContext context, Function<StateView, T> question) {
        CallContext caller = context.caller();
        return Deadlines.await(caller, state.read(caller, context.namespace(), ReadPoint.NOW, question), false);
    }
}
