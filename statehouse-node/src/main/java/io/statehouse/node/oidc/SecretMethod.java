package io.statehouse.node.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.statehouse.node.config.NodeOidc;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The ways to send a client's secret to the provider (RFC 6749, section 2.3.1). */
enum SecretMethod {
    /** {@code client_secret_post}: in the form. */
    POST,
    /** {@code client_secret_basic}: in the Authorization header. */
    BASIC;

    /** Prefers the form, because providers disagree on how special characters are encoded in the header. */
    static SecretMethod preferred(Map<String, Object> discovery) {
        return discovery.get("token_endpoint_auth_methods_supported") instanceof List<?> methods
                        && methods.contains("client_secret_basic")
                        && !methods.contains("client_secret_post")
                ? BASIC
                : POST;
    }

    SecretMethod other() {
        return this == POST ? BASIC : POST;
    }

    /** Returns a request that posts the fields as the client. A public client sends only its id. */
    HttpRequest.Builder request(URI endpoint, NodeOidc.Client client, Map<String, String> fields) {
        HttpRequest.Builder request = HttpRequest.newBuilder(endpoint)
                .header("Accept", "application/json")
                .header("Content-Type", "application/x-www-form-urlencoded");
        Map<String, String> form = new TreeMap<>(fields);
        if (client.secret().isEmpty()) {
            form.put("client_id", client.id());
        } else if (this == POST) {
            form.put("client_id", client.id());
            form.put("client_secret", client.secret());
        } else {
            String pair = URLEncoder.encode(client.id(), UTF_8) + ":" + URLEncoder.encode(client.secret(), UTF_8);
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)));
        }
        return request.POST(HttpRequest.BodyPublishers.ofString(ProviderRequests.encode(form)));
    }
}
