package io.statehouse.cli.notify;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Set;

/** A webhook's response other than 2xx. */
final class WebhookRejectedException extends IOException {
    private static final long serialVersionUID = 1;
    private static final long RETRY_AFTER_SECONDS_MAX = 3_600;

    /** These concern the URL, the credentials or the moment. Skipping on them would discard every notification. */
    private static final Set<Integer> RETRIED = Set.of(401, 402, 403, 404, 405, 407, 408, 410, 421, 423, 425, 429);

    private final int status;
    private final long retryAfterSeconds;

    /** @param retryAfter the {@code Retry-After} header; empty if there is none */
    WebhookRejectedException(int status, String reason, String retryAfter) {
        super("the webhook responded with HTTP " + status + (reason.isEmpty() ? "" : ": " + reason));
        this.status = status;
        this.retryAfterSeconds = Math.max(0, Math.min(seconds(retryAfter.strip()), RETRY_AFTER_SECONDS_MAX));
    }

    /** Returns whether the receiver will never accept this notification, although it may accept others. */
    boolean isPermanent() {
        return status / 100 == 4 && !RETRIED.contains(status) && retryAfterSeconds == 0;
    }

    /** Returns the delay that the receiver asked for, or zero. */
    Duration retryAfter() {
        return Duration.ofSeconds(retryAfterSeconds);
    }

    private static long seconds(String header) {
        if (header.matches("[0-9]+(\\.[0-9]+)?")) {
            return (long) Math.ceil(Double.parseDouble(header));
        }
        try {
            return ZonedDateTime.parse(header, DateTimeFormatter.RFC_1123_DATE_TIME)
                            .toEpochSecond()
                    - Instant.now().getEpochSecond();
        } catch (DateTimeParseException e) {
            return 0;
        }
    }
}
