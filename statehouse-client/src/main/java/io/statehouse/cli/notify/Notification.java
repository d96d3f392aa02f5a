package io.statehouse.cli.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.statehouse.client.Json;
import java.net.URLEncoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * An event to deliver.
 *
 * @param id the same for every delivery of this event, by any instance
 * @param summary one sentence for a person
 * @param link the dashboard page, relative to {@code /ui/}
 * @param data the fields of this type of event
 */
record Notification(String id, NotificationType type, Instant time, String summary, String link, Map<String, ?> data) {
    private static final int DIGEST_BYTES = 16;

    /** Keeps requests small: a receiver that rejects one for its size would block all later ones. */
    private static final int LINK_VALUE_CHARS_MAX = 1_000;

    /** Derives an id from the facts that identify an event. */
    static String idOf(String... facts) {
        return "evt_" + digest(Json.of(List.of(facts)).text());
    }

    static String digest(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
            return HexFormat.of().formatHex(hash, 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Returns the link to the page of one item, or to the home page if the item's name is too long for a link. */
    static String linkTo(String page, String namespace, String parameter, String value) {
        String query = "?ns=" + encode(namespace);
        String encoded = encode(value);
        return encoded.length() > LINK_VALUE_CHARS_MAX ? query : page + query + "&" + parameter + "=" + encoded;
    }

    /** Encodes a value for the query string of a link. */
    static String encode(String value) {
        return URLEncoder.encode(value, UTF_8);
    }
}
