package io.statehouse.cli.erasure;

import io.statehouse.client.Range;
import io.statehouse.client.StatehouseClient;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the conversations that adapters store under the ids of sessions.
 *
 * <p>It goes by the names of agents. That is enough to warn, but not to erase: an unrelated agent may have the same name.
 */
final class StoredConversations {
    private static final int NAMESPACES_MAX = 1_000;

    private final StatehouseClient client;

    /** Saves a request per session in namespaces with few agents. */
    private final NavigableSet<String> firstPage;

    private StoredConversations(StatehouseClient client) {
        this.client = client;
        this.firstPage = new TreeSet<>(client.agents(Range.agents().pageSize(Range.PAGE_SIZE_MAX)).stream()
                .limit(Range.PAGE_SIZE_MAX)
                .toList());
    }

    /** Returns the sessions that have a conversation, each with the readable namespaces that store one. */
    static Map<String, List<String>> find(StatehouseClient client, List<String> sessionIds) {
        Map<String, List<String>> found = new LinkedHashMap<>();
        if (sessionIds.isEmpty()) {
            return found;
        }
        for (String namespace :
                client.namespaces().stream().limit(NAMESPACES_MAX).toList()) {
            var stored = new StoredConversations(client.inNamespace(namespace));
            sessionIds.stream()
                    .filter(stored::has)
                    .forEach(id ->
                            found.computeIfAbsent(id, _ -> new ArrayList<>()).add(namespace));
        }
        return found;
    }

    private boolean has(String id) {
        String pydanticLogs = "log/" + id + "/";
        return agentNames(id).anyMatch(name -> seek(name).equals(name))
                || seek(pydanticLogs).startsWith(pydanticLogs);
    }

    /** Adapters escape a reserved first character in one of two ways. */
    private static Stream<String> agentNames(String id) {
        return id.startsWith("@") || id.startsWith("%")
                ? Stream.of("%" + id, "%" + Integer.toHexString(id.charAt(0)) + id.substring(1))
                : Stream.of(id);
    }

    /** Returns the first agent with a prefix if there is one, and otherwise a name without that prefix. */
    private String seek(String prefix) {
        return firstPage.size() < Range.PAGE_SIZE_MAX
                ? Objects.requireNonNullElse(firstPage.ceiling(prefix), "")
                : client.agents(Range.agents().prefix(prefix).pageSize(1)).stream()
                        .findFirst()
                        .orElse("");
    }
}
