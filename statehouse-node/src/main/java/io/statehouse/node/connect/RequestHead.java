package io.statehouse.node.connect;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Fields;
import org.jspecify.annotations.Nullable;

/**
 * The parsed headers and query parameters of a request.
 *
 * @param type the message encoding: json or proto, prefixed with {@code connect+} if messages are enveloped
 * @param isPlain whether the caller is a person or a script instead of a Connect client
 * @param compression the compression of the request
 * @param accepted the compressions accepted for the response
 * @param timeout in milliseconds; null if there is none
 * @param message the message of a GET request; null if it is in the body
 */
record RequestHead(
        String type,
        boolean isPlain,
        String compression,
        String accepted,
        @Nullable String version,
        @Nullable String timeout,
        @Nullable ByteString message) {
    private static final String UNARY = "application/";
    private static final String ENVELOPED = "connect+";
    private static final String JSON = "json";
    private static final String PROTO = "proto";
    private static final String IDENTITY = "identity";
    private static final Pattern TIMEOUT = Pattern.compile("[0-9]{1,10}");
    private static final Pattern GZIP = Pattern.compile("(^|[, ])(gzip|\\*)($|[, ]|; *q=(1|0\\.[0-9]*[1-9]))");

    /** Parses the head of a POST request. */
    static RequestHead post(Request request, boolean isStreamed) throws HttpRefusal {
        HttpFields headers = request.getHeaders();
        String version = headers.get("Connect-Protocol-Version");
        String contentType = or(headers.get(HttpHeader.CONTENT_TYPE), "")
                .replaceFirst(";.*", "")
                .strip()
                .toLowerCase(Locale.ROOT);
        // Scripts cannot easily parse envelopes, so they get JSON Lines.
        boolean isEnveloped = isStreamed && (version != null || !contentType.equals(UNARY + JSON));
        String encoding = isEnveloped ? "Connect-Content-Encoding" : HttpHeader.CONTENT_ENCODING.asString();
        String accepting = isEnveloped ? "Connect-Accept-Encoding" : HttpHeader.ACCEPT_ENCODING.asString();
        String compression = or(headers.get(encoding), IDENTITY);
        return new RequestHead(
                type(contentType, isEnveloped),
                version == null,
                compression,
                or(headers.get(accepting), compression),
                version,
                headers.get("Connect-Timeout-Ms"),
                null);
    }

    private static String type(String contentType, boolean isEnveloped) throws HttpRefusal {
        String prefix = isEnveloped ? UNARY + ENVELOPED : UNARY;
        if (contentType.equals(prefix + JSON) || contentType.equals(prefix + PROTO)) {
            return contentType.substring(UNARY.length());
        }
        String wanted = isEnveloped
                ? "this method returns a stream: send application/connect+json or application/connect+proto"
                        + " with the request in a Connect envelope, or send application/json without"
                        + " Connect-Protocol-Version to receive JSON Lines"
                : "send application/json, or application/proto for a binary message";
        throw new HttpRefusal(
                HttpStatus.UNSUPPORTED_MEDIA_TYPE_415,
                Status.Code.UNKNOWN,
                (contentType.isEmpty() ? "there is no Content-Type; " : "Content-Type is " + contentType + "; ")
                        + wanted);
    }

    /** Parses a GET request, whose message is in the URL. */
    static RequestHead get(Request request) throws HttpRefusal {
        Fields query = Request.extractQueryParameters(request);
        String type = or(query.getValue("encoding"), JSON);
        if (!type.equals(JSON) && !type.equals(PROTO)) {
            throw new HttpRefusal(
                    HttpStatus.UNSUPPORTED_MEDIA_TYPE_415,
                    Status.Code.UNKNOWN,
                    "unsupported encoding " + type + "; use json or proto");
        }
        String version = query.getValue("connect");
        String compression = or(query.getValue("compression"), IDENTITY);
        return new RequestHead(
                type,
                version == null,
                compression,
                or(request.getHeaders().get(HttpHeader.ACCEPT_ENCODING), compression),
                version == null ? null : version.replaceFirst("^v", ""),
                request.getHeaders().get("Connect-Timeout-Ms"),
                message(or(query.getValue("message"), ""), "1".equals(query.getValue("base64"))));
    }

    private static ByteString message(String text, boolean isBase64) throws HttpRefusal {
        if (!isBase64) {
            return ByteString.copyFromUtf8(text);
        }
        try {
            return ByteString.copyFrom(Base64.getUrlDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw new HttpRefusal(
                    HttpStatus.BAD_REQUEST_400,
                    Status.Code.INVALID_ARGUMENT,
                    "base64=1 is set, but message is not URL-safe base64: " + e.getMessage());
        }
    }

    private static String or(@Nullable String text, String otherwise) {
        return text == null || text.isEmpty() ? otherwise : text;
    }

    /** Returns why the request cannot be served, or OK if it can. */
    Status problem() {
        if (!compression.equals(IDENTITY) && !isCompressed()) {
            return Status.UNIMPLEMENTED.withDescription(
                    "unsupported compression " + compression + "; use gzip or identity");
        }
        if (version != null && !version.equals("1")) {
            return Status.INVALID_ARGUMENT.withDescription(
                    "unsupported Connect protocol version " + version + "; use 1");
        }
        if (timeout != null && !TIMEOUT.matcher(timeout).matches()) {
            return Status.INVALID_ARGUMENT.withDescription(
                    "Connect-Timeout-Ms is " + timeout + "; a number of at most 10 digits is expected");
        }
        return Status.OK;
    }

    boolean isJson() {
        return type.endsWith(JSON);
    }

    /** Returns whether the request and each response message are wrapped in envelopes. */
    boolean isEnveloped() {
        return type.startsWith(ENVELOPED);
    }

    boolean isCompressed() {
        return compression.equals(Gzip.NAME);
    }

    boolean isGzipTaken() {
        return GZIP.matcher(accepted).find();
    }
}
