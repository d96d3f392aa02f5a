package io.statehouse.node.admin;

import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.DurableFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Estimates the store's growth from a week of hourly sizes, which a file keeps across restarts.
 *
 * <p>The estimate is the median slope between pairs of samples (Theil-Sen), so the spikes and drops of compactions
 * hardly move it. One thread samples, and any may read.
 */
public final class DiskTrend {
    private static final Logger LOG = LoggerFactory.getLogger(DiskTrend.class);
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final long INTERVAL_MILLIS = Duration.ofHours(1).toMillis();
    private static final long WINDOW_MILLIS = 7 * DAY_MILLIS;

    /** A node that has just started may still be catching up, which is not growth. */
    private static final long SETTLE_MILLIS = Duration.ofMinutes(10).toMillis();

    /** Two samples around a clock jump or an outage span a day too, but show no trend. */
    private static final int SAMPLES_MIN = 12;

    private static final int SAMPLE_BYTES = 2 * Long.BYTES;
    private static final int FILE_BYTES_MAX = 256 * SAMPLE_BYTES;

    private final @Nullable Path file;
    private final InstantSource clock;
    private final LongSupplier storeBytes;
    private final long startedMillis;
    private final List<Sample> samples = new ArrayList<>();
    private boolean isLoaded;
    private volatile @Nullable Long bytesPerDay;

    private record Sample(long millis, long bytes) {}

    /**
     * Creates a trend that reads its file at the first {@link #sampleIfDue}.
     *
     * @param directory the data directory, or null for an in-memory node
     * @param storeBytes returns the size of the store, or 0 if the node has none yet
     */
    public DiskTrend(@Nullable Path directory, InstantSource clock, LongSupplier storeBytes) {
        this.file = directory == null ? null : directory.resolve(DiskGuard.STORE_SIZES);
        this.clock = clock;
        this.storeBytes = storeBytes;
        this.startedMillis = clock.millis();
    }

    /** Returns the growth, which is negative if the store shrinks; null until the samples span a day. */
    @Nullable
    Long bytesPerDay() {
        return bytesPerDay;
    }

    void sampleIfDue() {
        if (file == null) {
            return;
        }
        long now = clock.millis();
        boolean hasChanged = !isLoaded;
        if (!isLoaded) {
            isLoaded = true;
            load(file);
        }
        hasChanged |= samples.removeIf(sample -> sample.millis() > now || sample.millis() < now - WINDOW_MILLIS);
        boolean isDue = Math.abs(now - startedMillis) >= SETTLE_MILLIS
                && (samples.isEmpty() || now - samples.getLast().millis() >= INTERVAL_MILLIS);
        long bytes = isDue ? storeBytes.getAsLong() : 0;
        if (bytes > 0) {
            samples.add(new Sample(now, bytes));
            save(file);
        }
        if (hasChanged || bytes > 0) {
            bytesPerDay = medianSlope();
        }
    }

    private @Nullable Long medianSlope() {
        if (samples.size() < SAMPLES_MIN
                || samples.getLast().millis() - samples.getFirst().millis() < DAY_MILLIS) {
            return null;
        }
        double[] slopes = samples.stream()
                .flatMapToDouble(from -> samples.stream()
                        .filter(to -> to.millis() > from.millis())
                        .mapToDouble(to -> (double) (to.bytes() - from.bytes()) / (to.millis() - from.millis())))
                .sorted()
                .toArray();
        return Math.round(slopes[slopes.length / 2] * DAY_MILLIS);
    }

    /** Needs no checksum: a damaged sample lies outside the window, or is an outlier that the median ignores. */
    private void load(Path from) {
        if (Files.notExists(from)) {
            return;
        }
        try (InputStream in = Files.newInputStream(from)) {
            ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(FILE_BYTES_MAX));
            while (bytes.remaining() >= SAMPLE_BYTES) {
                samples.add(new Sample(bytes.getLong(), bytes.getLong()));
            }
        } catch (IOException e) {
            LOG.warn("cannot read {}; the estimate of disk growth starts again", from, e);
        }
    }

    private void save(Path to) {
        ByteBuffer bytes = ByteBuffer.allocate(samples.size() * SAMPLE_BYTES);
        samples.forEach(sample -> bytes.putLong(sample.millis()).putLong(sample.bytes()));
        try {
            DurableFile.replace(to, bytes.array());
        } catch (IOException e) {
            LOG.warn("cannot write {}; a restart will lose the latest sizes of the store", to, e);
        }
    }
}
