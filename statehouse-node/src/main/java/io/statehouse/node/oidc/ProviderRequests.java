package io.statehouse.node.oidc;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.statehouse.node.config.NodeOidc;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Sends OAuth requests to the provider, and distinguishes its refusals from its outages. */
record ProviderRequests(ProviderClient http) {
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int REASON_CHARS_MAX = 400;
    private static final long SECONDS_MAX = 3600;

    /** A successful response or an OAuth error. */
    record Reply(Map<String, Object> fields) {
        /** Returns an empty string for a missing field. */
        String text(String name) {
            return fields.get(name) instanceof String text ? text : "";
        }

        /** Returns the first of these fields that is present. */
        String required(String... names) {
            for (String name : names) {
                if (!text(name).isEmpty()) {
                    return text(name);
                }
            }
            throw refusal("returned no " + names[0] + "; check oidc.scopes and the client's settings there");
        }

        Duration seconds(String name, Duration otherwise) {
            return fields.get(name) instanceof Number count
                    ? Duration.ofSeconds(Math.clamp(count.longValue(), 1, SECONDS_MAX))
                    : otherwise;
        }

        void requireSuccess() {
            String error = text("error");
            if (error.isEmpty()) {
                return;
            }
            String description = text("error_description");
            String reason = description.isEmpty() ? error : error + " (" + description + ")";
            String remedy =
                    error.endsWith("_client") ? "; check the client ids and secrets in the nodes' oidc settings" : "";
            throw refusal("refused: " + reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)) + remedy);
        }

        private static ServiceException refusal(String what) {
            return new ServiceException(ErrorKind.UNAUTHENTICATED, "the identity provider " + what, Map.of());
        }
    }

    Reply post(URI endpoint, NodeOidc.Client client, Map<String, String> fields) {
        Map<String, String> form = new TreeMap<>(fields);
        form.put("client_id", client.id());
        if (!client.secret().isEmpty()) {
            form.put("client_secret", client.secret());
        }
        HttpRequest.Builder request = HttpRequest.newBuilder(endpoint)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(encode(form)));
        try {
            ProviderClient.Response response = http.send(request);
            var reply = new Reply(fieldsOf(response.body()));
            int status = response.status();
            String error = reply.text("error");
            boolean isBusy = status >= HttpURLConnection.HTTP_INTERNAL_ERROR
                    || (status == TOO_MANY_REQUESTS && !error.equals("slow_down"));
            if (isBusy || (status >= HttpURLConnection.HTTP_MULT_CHOICE && error.isEmpty())) {
                throw SignInRefusals.unavailable(endpoint + " returned HTTP status " + status);
            }
            return reply;
        } catch (IOException e) {
            throw SignInRefusals.unavailable(e.getMessage());
        }
    }

    void requireReachable() {
        try {
            http.probe();
        } catch (IOException e) {
            throw SignInRefusals.unavailable(e.getMessage());
        }
    }

    static String encode(Map<String, String> fields) {
        return fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
    }

    /** A revocation has no body, and a proxy's error page is not JSON. */
    private static Map<String, Object> fieldsOf(String body) {
        try {
            return body.strip().startsWith("{") ? JSONObjectUtils.parse(body) : Map.of();
        } catch (ParseException e) {
            return Map.of();
        }
    }
}
