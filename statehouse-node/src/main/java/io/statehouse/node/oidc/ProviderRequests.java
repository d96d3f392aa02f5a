package io.statehouse.node.oidc;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.statehouse.node.config.NodeOidc;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Sends OAuth requests to the provider, and distinguishes its refusals from its outages. */
final class ProviderRequests {
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int REASON_CHARS_MAX = 400;
    private static final long SECONDS_MAX = 3600;

    private final OidcProvider provider;
    private final ProviderClient http;

    /** The clients whose secret the provider accepted only at the second attempt. */
    private final Map<NodeOidc.Client, SecretMethod> learned = new ConcurrentHashMap<>();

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

    ProviderRequests(OidcProvider provider) {
        this.provider = provider;
        this.http = provider.client();
    }

    Reply post(URI endpoint, NodeOidc.Client client, Map<String, String> fields) {
        try {
            ProviderClient.Response response = sendAs(client, endpoint, fields);
            var reply = new Reply(fieldsOf(response.body()));
            int status = response.status();
            String error = reply.text("error");
            boolean isBusy = status >= HttpURLConnection.HTTP_INTERNAL_ERROR
                    || (status == TOO_MANY_REQUESTS && !error.equals("slow_down"));
            if (isBusy || (status >= HttpURLConnection.HTTP_MULT_CHOICE && error.isEmpty())) {
                throw SignInRefusals.unavailable(http.unexpected(endpoint, response));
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

    /**
     * Discovery lists the provider's methods, but not the one that a client is registered with, so a rejected secret is
     * sent once more in the other way. Providers authenticate the client before they consume a code.
     */
    private ProviderClient.Response sendAs(NodeOidc.Client client, URI endpoint, Map<String, String> fields)
            throws IOException {
        SecretMethod method = learned.getOrDefault(client, SecretMethod.preferred(provider.discovery()));
        ProviderClient.Response first = http.send(method.request(endpoint, client, fields));
        if (client.secret().isEmpty() || !rejectsClient(first)) {
            return first;
        }
        ProviderClient.Response second = http.send(method.other().request(endpoint, client, fields));
        if (second.status() == HttpURLConnection.HTTP_OK) {
            learned.put(client, method.other());
        }
        // A provider that does not know the other method misses a parameter, which would hide the wrong secret.
        return errorOf(second).equals("invalid_request") ? first : second;
    }

    private static boolean rejectsClient(ProviderClient.Response response) {
        return response.status() == HttpURLConnection.HTTP_UNAUTHORIZED
                || errorOf(response).equals("invalid_client");
    }

    private static String errorOf(ProviderClient.Response response) {
        return new Reply(fieldsOf(response.body())).text("error");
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
