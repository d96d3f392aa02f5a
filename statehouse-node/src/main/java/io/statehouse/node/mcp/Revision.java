package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.json.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells which revision of the protocol a request speaks: the newest, where each says so itself, or one that began with a handshake. */
final class Revision {
    /** Begins the names of what the protocol keeps in {@code _meta}. */
    static final String META = "io.modelcontextprotocol/";

    static final String NEWEST = "2026-07-28";
    private static final List<String> WITH_HANDSHAKE = List.of("2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05");

    private static final List<String> WITH_BATCHES = List.of("2025-03-26", "2024-11-05");

    /** What the header Mcp-Name repeats, by the method. */
    private static final Map<String, String> NAMED_BY =
            Map.of("tools/call", "name", "prompts/get", "name", "resources/read", "uri");

    private static final String ENCODED = "=?base64?";
    private static final String ENCODED_END = "?=";

    private Revision() {}

    static JsonNode all() {
        return DocumentBuilder.strings(
                Stream.concat(Stream.of(NEWEST), WITH_HANDSHAKE.stream()).toList());
    }

    /** The revision to speak with a client that shakes hands. */
    static String agreed(String requested) {
        return WITH_HANDSHAKE.contains(requested) ? requested : WITH_HANDSHAKE.getFirst();
    }

    /**
     * Whether a request speaks the newest revision; one that does so wrongly is refused.
     *
     * @param headers null = it did not come over HTTP
     */
    static boolean isNewest(String method, DocumentBuilder params, McpServer.@Nullable Headers headers)
            throws McpError {
        DocumentBuilder meta = params.object("_meta");
        String version = meta.text(META + "protocolVersion");
        String header = headers == null ? "" : headers.protocolVersion();
        if (version.isEmpty() && (header.isEmpty() || WITH_HANDSHAKE.contains(header))) {
            return false;
        }
        for (String field : List.of("protocolVersion", "clientCapabilities")) {
            if (!meta.has(META + field)) {
                throw McpError.malformed(McpError.INVALID_PARAMS, "params._meta has no " + META + field);
            }
        }
        if (headers != null) {
            requireSame("MCP-Protocol-Version", header, version);
            requireSame("Mcp-Method", headers.method(), method);
            String named = NAMED_BY.get(method);
            if (named != null) {
                requireSame("Mcp-Name", decoded(headers.name()), params.text(named));
            }
        }
        if (!version.equals(NEWEST)) {
            throw McpError.malformed(
                    McpError.UNSUPPORTED_VERSION,
                    "unsupported protocol revision " + version,
                    DocumentBuilder.empty().with("supported", all()).with("requested", version));
        }
        return true;
    }

    /** Rejects a batch unless its revision allows them. Clients of those revisions usually send no version header. */
    static void requireBatches(McpServer.@Nullable Headers headers) throws McpError {
        String version = headers == null ? "" : headers.protocolVersion();
        if (!version.isEmpty() && !WITH_BATCHES.contains(version)) {
            throw noBatches(version);
        }
    }

    static McpError noBatches(String version) {
        return McpError.malformed(
                McpError.INVALID_REQUEST,
                "revision " + version + " does not support batches; send one message per request");
    }

    private static void requireSame(String name, String header, String message) throws McpError {
        if (!header.equals(message)) {
            throw McpError.malformed(
                    McpError.HEADER_MISMATCH,
                    "the header " + name + (header.isEmpty() ? " is missing" : " is " + header) + "; the message says "
                            + message);
        }
    }

    /** What does not fit a header comes in base64. */
    private static String decoded(String header) {
        if (!header.startsWith(ENCODED) || !header.endsWith(ENCODED_END)) {
            return header;
        }
        try {
            String text = header.substring(ENCODED.length(), header.length() - ENCODED_END.length());
            return new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return header;
        }
    }
}
