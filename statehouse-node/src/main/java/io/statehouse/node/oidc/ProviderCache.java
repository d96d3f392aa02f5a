package io.statehouse.node.oidc;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the provider's last documents, and limits how often they are downloaded. No method blocks. */
final class ProviderCache {
    /** Bounds the time for which a key that the provider has withdrawn is still accepted. */
    static final Duration REFRESH = Duration.ofMinutes(5);

    /** The minimum interval between downloads that callers cause, and between retries. */
    static final Duration COOLDOWN = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(ProviderCache.class);

    private final ProviderClient client;
    private final LongSupplier nanoTime;
    private volatile ProviderClient.@Nullable Published published;
    private volatile @Nullable String failure;

    // Guarded by this.
    private CompletableFuture<Void> download = CompletableFuture.completedFuture(null);
    private long nextRefreshNanos;
    private long nextDemandNanos;

    ProviderCache(ProviderClient client, LongSupplier nanoTime) {
        this.client = client;
        this.nanoTime = nanoTime;
        nextRefreshNanos = nanoTime.getAsLong();
        nextDemandNanos = nextRefreshNanos;
    }

    /** Returns null until a download has succeeded. */
    ProviderClient.@Nullable Published published() {
        return published;
    }

    /** Returns why the last download failed, or null if it did not. */
    @Nullable
    String failure() {
        return failure;
    }

    synchronized void refreshIfDue() {
        if (download.isDone() && nanoTime.getAsLong() - nextRefreshNanos >= 0) {
            start();
        }
    }

    /** Returns the download in flight, a new one if the rate limit allows it, or else the last one. */
    synchronized CompletableFuture<Void> demand() {
        long now = nanoTime.getAsLong();
        if (download.isDone() && now - nextDemandNanos >= 0) {
            nextDemandNanos = now + COOLDOWN.toNanos();
            start();
        }
        return download;
    }

    private void start() {
        download = CompletableFuture.runAsync(this::fetch, Thread.ofVirtual().name("statehouse-oidc")::start);
    }

    private void fetch() {
        try {
            ProviderClient.Published fetched = client.fetch();
            if (published == null || failure != null) {
                LOG.info(
                        "loaded the identity provider's keys issuer={} keys={}",
                        fetched.issuer(),
                        fetched.keys().size());
            }
            published = fetched;
            failure = null;
        } catch (IOException | RuntimeException e) {
            String reason = String.valueOf(e.getMessage());
            if (!reason.equals(failure)) {
                LOG.warn(
                        "cannot load the identity provider's keys; known keys and Statehouse tokens still work: {}",
                        reason);
            }
            failure = reason;
        }
        synchronized (this) {
            nextRefreshNanos = nanoTime.getAsLong() + (failure == null ? REFRESH : COOLDOWN).toNanos();
        }
    }
}
