package io.statehouse.cli.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import org.jspecify.annotations.Nullable;

/** Posts to one webhook URL. Errors never include the URL, which may be a secret. */
final class Webhook {
    static final Duration TIMEOUT = Duration.ofSeconds(15);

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
        int status = send(request.build());
        if (status / 100 != 2) {
            throw new IOException("the webhook responded with HTTP " + status);
        }
    }

    /** The request's own timeout would not cover a response body that never ends. */
    private int send(HttpRequest request) throws IOException, InterruptedException {
        var response = http.sendAsync(request, HttpResponse.BodyHandlers.discarding());
        try {
            return response.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).statusCode();
        } catch (ExecutionException e) {
            throw new IOException("cannot reach the webhook at " + url.getHost() + " (" + e.getCause() + ")", e);
        } catch (TimeoutException e) {
            throw new IOException("the webhook did not respond within " + TIMEOUT.toSeconds() + " s", e);
        } finally {
            response.cancel(true);
        }
    }
}
