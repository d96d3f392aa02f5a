package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.json.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines a request's protocol revision: the newest, which each request declares, or an older one with a handshake.
 */
final class Revision {
    /** Prefix of the protocol's reserved names in {@code _meta}. */
    static final String META = "io.modelcontextprotocol/";

    static final String NEWEST = "2026-07-28";
    private static final List<String> WITH_HANDSHAKE = List.of("2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05");

    private static final List<String> WITH_BATCHES = List.of("2025-03-26", "2024-11-05");

    /** For each method, the parameter that the Mcp-Name header must repeat. */
    private static final Map<String, String> NAMED_BY =
            Map.of("tools/call", "name", "prompts/get", "name", "resources/read", "uri");

    private static final String ENCODED = "=?base64?";
    private static final String ENCODED_END = "?=";

    private Revision() {}

    static JsonNode all() {
        return DocumentBuilder.strings(
                Stream.concat(Stream.of(NEWEST), WITH_HANDSHAKE.stream()).toList());
    }

    /** Returns the revision to use with a client that performs a handshake. */
    static String agreed(String requested) {
        return WITH_HANDSHAKE.contains(requested) ? requested : WITH_HANDSHAKE.getFirst();
    }

    /**
     * Returns whether a request uses the newest revision. Throws if it does so incorrectly.
     *
     * @param headers null if the request did not arrive over HTTP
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

    /** Decodes a header value, which is base64-encoded if it is not valid as a plain header. */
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
