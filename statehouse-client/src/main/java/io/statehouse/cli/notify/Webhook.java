package io.statehouse.cli.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.statehouse.proto.text.Printable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Posts to one webhook URL. Errors never include the URL, which may be a secret. */
final class Webhook {
    static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final int BODY_BYTES_MAX = 8 << 10;
    private static final int REASON_CHARS_MAX = 200;
    private static final Pattern URL_PART = Pattern.compile("[\\w-]{8,}");

    private final URI url;
    private final @Nullable WebhookSigner signer;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** @param signer null to send unsigned requests */
    Webhook(URI url, @Nullable WebhookSigner signer) {
        this.url = url;
        this.signer = signer;
    }

    /**
     * Makes one delivery attempt. Redirects are not followed.
     *
     * @throws IOException unless the receiver responds with a 2xx status within {@link #TIMEOUT}
     */
    void post(String id, String json) throws IOException, InterruptedException {
        byte[] body = json.getBytes(UTF_8);
        long now = Instant.now().getEpochSecond();
        HttpRequest.Builder request = HttpRequest.newBuilder(url)
                .header("content-type", "application/json")
                .header("webhook-id", id)
                .header("webhook-timestamp", Long.toString(now))
                .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        if (signer != null) {
            request.header("webhook-signature", signer.sign(id, now, body));
        }
        var start = new ByteArrayOutputStream();
        HttpResponse<Void> response = send(request.build(), start);
        if (response.statusCode() / 100 != 2) {
            String retryAfter = response.headers().firstValue("retry-after").orElse("");
            throw new WebhookRejectedException(response.statusCode(), reason(start.toString(UTF_8)), retryAfter);
        }
    }

    /** Shortens a response body to one line. Error pages often repeat the URL, so its longer parts are removed. */
    private String reason(String body) {
        String line = body;
        Matcher parts = URL_PART.matcher(url.getRawPath() + "?" + url.getRawQuery());
        while (parts.find()) {
            line = line.replace(parts.group(), "***");
        }
        line = line.strip().replaceAll("\\s+", " ");
        return Printable.of(line.substring(0, Math.min(line.length(), REASON_CHARS_MAX)));
    }

    /** The request's own timeout would not cover a response body that never ends. */
    private HttpResponse<Void> send(HttpRequest request, ByteArrayOutputStream bodyStart)
            throws IOException, InterruptedException {
        Consumer<byte[]> keep =
                bytes -> bodyStart.write(bytes, 0, Math.min(bytes.length, BODY_BYTES_MAX - bodyStart.size()));
        var response =
                http.sendAsync(request, HttpResponse.BodyHandlers.ofByteArrayConsumer(chunk -> chunk.ifPresent(keep)));
        try {
            return response.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException("cannot reach the webhook at " + url.getHost() + " (" + e.getCause() + ")", e);
        } catch (TimeoutException e) {
            throw new IOException("the webhook did not respond within " + TIMEOUT.toSeconds() + " s", e);
        } finally {
            response.cancel(true);
        }
    }
}
