package io.statehouse.node.connect;

import io.grpc.Metadata;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/** Converts between gRPC metadata and HTTP headers, in which binary values are base64-encoded. */
final class Headers {
    private static final String OF_THE_PROTOCOL = "connect-";
    private static final String OF_GRPC = "grpc-";

    private Headers() {}

    static Metadata toMetadata(HttpFields headers) {
        Metadata metadata = new Metadata();
        for (HttpField header : headers) {
            String name = header.getLowerCaseName();
            String value = header.getValue();
            boolean isOfTheCall = !name.startsWith(OF_THE_PROTOCOL) && !name.startsWith(OF_GRPC);
            if (value == null || !isOfTheCall || header.getHeader() == HttpHeader.CONNECTION) {
                continue;
            }
            try {
                if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                    byte[] bytes = Base64.getDecoder().decode(value);
                    metadata.put(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER), bytes);
                } else {
                    metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
                }
            } catch (IllegalArgumentException e) {
                // Skip the header: no method reads one that is not valid gRPC metadata.
            }
        }
        return metadata;
    }

    /** Converts metadata to headers, omitting gRPC's reserved names. */
    static Map<String, List<String>> of(Metadata metadata) {
        Map<String, List<String>> headers = new LinkedHashMap<>();
        for (String name : metadata.keys()) {
            if (name.startsWith(OF_GRPC)) {
                continue;
            }
            List<String> values = new ArrayList<>();
            if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                Objects.requireNonNull(metadata.getAll(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER)))
                        .forEach(bytes ->
                                values.add(Base64.getEncoder().withoutPadding().encodeToString(bytes)));
            } else {
                Objects.requireNonNull(metadata.getAll(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)))
                        .forEach(values::add);
            }
            headers.put(name, values);
        }
        return headers;
    }
}
