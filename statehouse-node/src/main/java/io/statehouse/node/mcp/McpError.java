package io.statehouse.node.mcp;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.statemachine.json.JsonNode;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A JSON-RPC error in response to an MCP request. */
final class McpError extends Exception {
    static final int PARSE_ERROR = -32700;
    static final int INVALID_REQUEST = -32600;
    static final int METHOD_NOT_FOUND = -32601;
    static final int INVALID_PARAMS = -32602;
    static final int INTERNAL_ERROR = -32603;
    static final int HEADER_MISMATCH = -32020;
    static final int UNSUPPORTED_VERSION = -32022;

    /** Revisions with a handshake have this code for a missing resource; the newest uses {@link #INVALID_PARAMS}. */
    private static final int RESOURCE_NOT_FOUND = -32002;

    private static final long serialVersionUID = 1L;
    private static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;

    /** Error kinds caused by the request's parameters. All others concern the caller or this node. */
    private static final Set<ErrorKind> OF_PARAMS =
            Set.of(ErrorKind.INVALID_REQUEST, ErrorKind.LIMIT_EXCEEDED, ErrorKind.NOT_FOUND, ErrorKind.FUTURE_POINT);

    private final int code;
    private final boolean isOfProtocol;
    private final String text;
    private final transient @Nullable DocumentBuilder data;

    private McpError(int code, boolean isOfProtocol, String text, @Nullable DocumentBuilder data) {
        super(text, null, false, false);
        this.code = code;
        this.isOfProtocol = isOfProtocol;
        this.text = text;
        this.data = data;
    }

    /** Returns the error for a message that violates the protocol. */
    static McpError malformed(int code, String text) {
        return new McpError(code, true, text, null);
    }

    static McpError malformed(int code, String text, DocumentBuilder data) {
        return new McpError(code, true, text, data);
    }

    /** Returns the error for a well-formed request that refers to something unavailable. */
    static McpError invalid(String text, DocumentBuilder data) {
        return new McpError(INVALID_PARAMS, false, text, data);
    }

    /** Returns the error for a resource that does not exist. */
    static McpError noResource(String text, DocumentBuilder data) {
        return new McpError(RESOURCE_NOT_FOUND, false, text, data);
    }

    static McpError of(ServiceException refusal) {
        DocumentBuilder data =
                DocumentBuilder.empty().with("code", refusal.kind().name());
        refusal.details().forEach(data::with);
        int code = OF_PARAMS.contains(refusal.kind()) ? INVALID_PARAMS : INTERNAL_ERROR;
        return new McpError(code, false, refusal.text(), data);
    }

    /** Returns the HTTP status for this error. */
    int httpStatus() {
        return code == METHOD_NOT_FOUND ? NOT_FOUND : isOfProtocol ? BAD_REQUEST : OK;
    }

    /**
     * Returns the JSON-RPC error object.
     *
     * @param isOlder whether the client uses a revision with a handshake
     */
    JsonNode toNode(boolean isOlder) {
        int shown = code == RESOURCE_NOT_FOUND && !isOlder ? INVALID_PARAMS : code;
        DocumentBuilder error = DocumentBuilder.empty().with("code", shown).with("message", text);
        return (data == null ? error : error.with("data", data)).toNode();
    }
}
