package io.statehouse.node.archive;

import io.statehouse.node.config.ArchiveLocation.Bucket;
import io.statehouse.raft.archive.ObjectStore.Listed;
import io.statehouse.raft.archive.ObjectStore.Retained;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.model.DeleteMarkerEntry;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Lists a bucket in order from a cursor, also on a server that ignores {@code start-after} or does not sort. Thread-safe. */
final class S3Listing {
    private static final Logger LOG = LoggerFactory.getLogger(S3Listing.class);
    private static final int PAGE = 1_000;
    private static final int EMPTY_PAGES_MAX = 1_000;

    private final Bucket bucket;
    private final Pages pages;

    /** Whether the server has returned a name out of order. Each listing then reads the whole prefix. */
    private volatile boolean isUnordered;

    interface Pages {
        ListObjectsV2Response fetch(ListObjectsV2Request request) throws IOException;
    }

    S3Listing(Bucket bucket, Pages pages) {
        this.bucket = bucket;
        this.pages = pages;
    }

    /** SeaweedFS skips a whole directory if {@code after} is its name without a slash, so callers must not pass one. */
    List<Listed> list(String prefix, String after, int max) throws IOException {
        boolean hasCursor = after.compareTo(prefix) > 0;
        if (hasCursor && !after.startsWith(prefix)) {
            // The cursor is past every name with the prefix. SeaweedFS would list names without the prefix.
            return List.of();
        }
        boolean isWhole = isUnordered;
        ListObjectsV2Request.Builder request = ListObjectsV2Request.builder()
                .bucket(bucket.name())
                .prefix(bucket.prefix() + prefix)
                .startAfter(hasCursor && !isWhole ? bucket.prefix() + after : null);
        var found = new TreeMap<String, Listed>();
        var progress = new Progress();
        String previous = after;
        // A server may return a short page even though more objects follow.
        while (isWhole || found.size() < max) {
            ListObjectsV2Response page = pages.fetch(
                    request.maxKeys(isWhole ? PAGE : max - found.size()).build());
            progress.require(page);
            for (S3Object object : page.contents()) {
                // Consoles create an empty object for each folder.
                if (object.key().endsWith("/") || !object.key().startsWith(bucket.prefix() + prefix)) {
                    continue;
                }
                String name = object.key().substring(bucket.prefix().length());
                if (!isWhole && name.compareTo(previous) <= 0) {
                    LOG.warn(
                            "the S3 server ignores start-after or does not sort, so listings are slow url={}",
                            bucket.url());
                    isUnordered = true;
                    return list(prefix, after, max);
                }
                previous = name;
                if (name.compareTo(after) > 0) {
                    found.put(
                            name,
                            new Listed(
                                    name, object.size(), object.lastModified().toEpochMilli()));
                }
                if (found.size() > max) {
                    found.pollLastEntry();
                }
            }
            if (!Boolean.TRUE.equals(page.isTruncated())) {
                break;
            }
            request.continuationToken(page.nextContinuationToken());
        }
        return List.copyOf(found.values());
    }

    /** Finds the keys of a page that have a delete marker as their latest version, and still have data. */
    Retained retained(ListObjectVersionsResponse page, String after) {
        Set<String> withData = new HashSet<>();
        page.versions().forEach(version -> withData.add(version.key()));
        long oldest = page.deleteMarkers().stream()
                .filter(marker -> !Boolean.FALSE.equals(marker.isLatest()) && withData.contains(marker.key()))
                .mapToLong(marker -> marker.lastModified().toEpochMilli())
                .min()
                .orElse(Long.MAX_VALUE);
        if (!Boolean.TRUE.equals(page.isTruncated())) {
            return new Retained(oldest, "");
        }
        NavigableSet<String> keys = new TreeSet<>(withData);
        page.deleteMarkers().stream().map(DeleteMarkerEntry::key).forEach(keys::add);
        // The last key may have more versions, so the next page starts with it.
        String whole = keys.isEmpty() ? null : keys.lower(keys.last());
        return whole == null || whole.compareTo(bucket.prefix() + after) <= 0
                ? Retained.UNKNOWN
                : new Retained(oldest, whole.substring(bucket.prefix().length()));
    }

    /** Ends a listing whose pages repeat or stay empty. */
    private final class Progress {
        private final Set<String> firstKeys = new HashSet<>();
        private int emptyPages;

        void require(ListObjectsV2Response page) throws IOException {
            if (Boolean.TRUE.equals(page.isTruncated()) && page.nextContinuationToken() == null) {
                throw new IOException(bucket.url() + ": the server does not support ListObjectsV2");
            }
            boolean isStuck = page.contents().isEmpty()
                    ? ++emptyPages > EMPTY_PAGES_MAX
                    : !firstKeys.add(page.contents().getFirst().key());
            if (isStuck) {
                throw new IOException(bucket.url() + ": the server's listing does not advance, because it ignores"
                        + " continuation tokens; use a server that implements ListObjectsV2");
            }
        }
    }
}
