package io.statehouse.node.grpc.training;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Calls over Connect with JSON values inline, as the TypeScript client does. */
record HttpTransport(String address, String token) implements Transport {
    /** A field that holds JSON text, which protobuf's printer encodes as base64. */
    private static final Pattern JSON_FIELD = Pattern.compile("(\"(?:json|append|params)\":)\"([^\"]*)\"");

    private static final JsonFormat.Printer PRINTER = JsonFormat.printer().omittingInsignificantWhitespace();

    @Override
    public <Q extends Message> void call(MethodDescriptor<Q, ?> method, Q request) {
        try {
            var connection = (HttpURLConnection) URI.create("http://" + address + "/" + method.getFullMethodName())
                    .toURL()
                    .openConnection(Proxy.NO_PROXY);
            connection.setDoOutput(true);
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setRequestProperty("Connect-Timeout-Ms", Long.toString(GrpcTransport.TIMEOUT.toMillis()));
            if (!token.isEmpty()) {
                connection.setRequestProperty("Authorization", "Bearer " + token);
            }
            connection.getOutputStream().write(inlined(PRINTER.print(request)).getBytes(StandardCharsets.UTF_8));
            // Throws for an error status. Reading to the end lets the connection be reused.
            try (InputStream response = connection.getInputStream()) {
                byte[] _ = response.readAllBytes();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String inlined(String printed) {
        // The printer escapes the padding of base64, which the decoder does not need.
        return JSON_FIELD.matcher(printed.replace("\\u003d", "")).replaceAll(field -> {
            String json = new String(Base64.getDecoder().decode(field.group(2)), StandardCharsets.UTF_8);
            return Matcher.quoteReplacement(field.group(1) + json);
        });
    }
}
