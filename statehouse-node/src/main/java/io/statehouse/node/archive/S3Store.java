package io.statehouse.node.archive;

import io.statehouse.node.config.ArchiveLocation.Bucket;
import io.statehouse.raft.archive.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.DeleteObjectResponse;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.utils.Md5Utils;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * An object store in a bucket of S3 or a compatible server.
 *
 * <p>The client is built by the first call, because finding the region may use the network.
 */
public final class S3Store implements ObjectStore {
    private static final Logger LOG = LoggerFactory.getLogger(S3Store.class);

    /** Covers all attempts. Sockets have no write timeout, so only this ends an upload that the server does not read. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(100);

    private static final int ATTEMPTS_MAX = 3;

    /** The statuses for a conditional write that has lost, and for a server that has no conditional writes. */
    private static final Set<Integer> CONFLICT = Set.of(409, 412);

    private static final Set<Integer> UNSUPPORTED = Set.of(400, 501);
    private static final Set<Integer> UNAVAILABLE = Set.of(400, 401, 403, 404, 405, 501);

    private final Bucket bucket;
    private final AwsCredentialsProvider credentials;
    private final S3Listing listing;
    private volatile @Nullable S3Client client;
    private volatile boolean isClosed;

    private S3Store(Bucket bucket, AwsCredentialsProvider credentials) {
        this.bucket = bucket;
        this.credentials = credentials;
        this.listing = new S3Listing(bucket, request -> call("s3:ListBucket", s3 -> s3.listObjectsV2(request)));
    }

    /** Returns a store that takes credentials from the standard AWS variables, files and roles. */
    static ObjectStore open(Bucket bucket) {
        HttpClients.install();
        return open(bucket, new CredentialChain());
    }

    public static ObjectStore open(Bucket bucket, AwsCredentialsProvider credentials) {
        return new S3Store(bucket, credentials);
    }

    @Override
    public String location() {
        return bucket.url();
    }

    @Override
    public void put(String name, byte[] contents) throws IOException {
        var _ = upload(name, contents, null);
    }

    @Override
    public void create(String name, byte[] contents) throws IOException {
        // Some servers ignore the condition.
        if (get(name) != null) {
            return;
        }
        try {
            var _ = upload(name, contents, "*");
        } catch (IOException e) {
            if (UNSUPPORTED.contains(statusOf(e))) {
                ObjectStore.super.create(name, contents);
            } else if (!CONFLICT.contains(statusOf(e))) {
                throw e;
            }
        }
    }

    private PutObjectResponse upload(String name, byte[] contents, @Nullable String ifNoneMatch) throws IOException {
        String md5 = Md5Utils.md5AsBase64(contents);
        // Unlike fromBytes, this does not copy the array.
        var body = RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(contents), contents.length, "application/octet-stream");
        return call(
                "s3:PutObject",
                s3 -> s3.putObject(
                        request -> request.bucket(bucket.name())
                                .key(key(name))
                                .contentMD5(md5)
                                .ifNoneMatch(ifNoneMatch),
                        body));
    }

    @Override
    public byte @Nullable [] get(String name) throws IOException {
        try {
            return call(
                    "s3:GetObject",
                    s3 -> s3.getObject(
                            request -> request.bucket(bucket.name()).key(key(name)),
                            (response, in) -> read(name, response, in)));
        } catch (IOException e) {
            if (e.getCause() instanceof NoSuchKeyException) {
                return null;
            }
            throw e;
        }
    }

    private static byte[] read(String name, GetObjectResponse response, AbortableInputStream in) throws IOException {
        long length = Objects.requireNonNullElse(response.contentLength(), 0L);
        if (length <= OBJECT_BYTES_MAX) {
            try {
                byte[] contents = in.readNBytes(OBJECT_BYTES_MAX + 1);
                // A dropped connection must not look like a truncated object.
                if (contents.length < length) {
                    throw new EOFException("the response ended after " + contents.length + " of " + length + " bytes");
                }
                if (contents.length <= OBJECT_BYTES_MAX) {
                    return contents;
                }
            } catch (IOException e) {
                throw RetryableException.create("cannot read " + name, e);
            }
        }
        in.abort();
        throw new IllegalStateException(name + " is larger than " + OBJECT_BYTES_MAX + " bytes");
    }

    @Override
    public List<Listed> list(String prefix, String after, int max) throws IOException {
        return listing.list(prefix, after, max);
    }

    @Override
    public void delete(String name) throws IOException {
        boolean _ = deleteOrHide(name);
    }

    /** Returns whether the server only added a delete marker. */
    private boolean deleteOrHide(String name) throws IOException {
        try {
            DeleteObjectResponse response = call(
                    "s3:DeleteObject",
                    s3 -> s3.deleteObject(
                            request -> request.bucket(bucket.name()).key(key(name))));
            return Boolean.TRUE.equals(response.deleteMarker()) || isVersion(response.versionId());
        } catch (IOException e) {
            // Unlike S3, some servers report a missing key.
            if (e.getCause() instanceof NoSuchKeyException) {
                return false;
            }
            throw e;
        }
    }

    private static boolean isVersion(@Nullable String id) {
        return id != null && !id.isEmpty() && !id.equals("null");
    }

    /** The probe needs no further permission. The bucket's setting covers servers whose responses do not mention versions. */
    @Override
    public boolean isVersioned(String probe) throws IOException {
        boolean hasVersion = isVersion(upload(probe, new byte[0], null).versionId());
        if (deleteOrHide(probe) || hasVersion) {
            return true;
        }
        try {
            BucketVersioningStatus status = call(
                            "s3:GetBucketVersioning",
                            s3 -> s3.getBucketVersioning(request -> request.bucket(bucket.name())))
                    .status();
            return status == BucketVersioningStatus.ENABLED || status == BucketVersioningStatus.SUSPENDED;
        } catch (IOException e) {
            if (isUnavailable(e)) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public Retained retained(String prefix, String after) throws IOException {
        try {
            var page = call(
                    "s3:ListBucketVersions",
                    s3 -> s3.listObjectVersions(request -> request.bucket(bucket.name())
                            .prefix(key(prefix))
                            .keyMarker(after.isEmpty() ? null : key(after))));
            return listing.retained(page, after);
        } catch (IOException e) {
            if (!isUnavailable(e)) {
                throw e;
            }
            LOG.warn("erased data is not reported as expired, because versions cannot be listed: {}", e.getMessage());
            return Retained.UNKNOWN;
        }
    }

    /** Returns whether the server denies or lacks an optional operation. */
    private static boolean isUnavailable(IOException failure) {
        return UNAVAILABLE.contains(statusOf(failure));
    }

    /** Returns the HTTP status of a failed call, or 0 if there was no response. */
    private static int statusOf(IOException failure) {
        return failure.getCause() instanceof AwsServiceException response ? response.statusCode() : 0;
    }

    @Override
    public void close() {
        isClosed = true;
        S3Client known = client;
        if (known != null) {
            known.close();
        }
        if (credentials instanceof SdkAutoCloseable closeable) {
            closeable.close();
        }
    }

    private String key(String name) {
        return bucket.prefix() + name;
    }

    /** Runs a request, whose IAM action is named if access is denied. */
    private <T> T call(String action, Function<S3Client, T> request) throws IOException {
        if (isClosed) {
            throw new IOException(location() + " is closed");
        }
        try {
            credentials.resolveCredentials();
        } catch (RuntimeException e) {
            throw S3Errors.noCredentials(bucket, e);
        }
        try {
            return request.apply(client());
        } catch (SdkException | UncheckedIOException | IllegalStateException | IllegalArgumentException e) {
            throw S3Errors.of(bucket, action, e);
        }
    }

    private synchronized S3Client client() throws IOException {
        S3Client known = client;
        if (known == null) {
            known = builder().build();
            client = known;
        }
        return known;
    }

    /** Many compatible servers reject chunked uploads and the newer checksums, so uploads send Content-MD5 instead. */
    private S3ClientBuilder builder() throws IOException {
        S3ClientBuilder builder = S3Client.builder()
                .region(region())
                .credentialsProvider(credentials)
                .httpClientBuilder(new HttpClients().createHttpClientBuilder())
                .overrideConfiguration(calls -> calls.apiCallTimeout(CALL_TIMEOUT)
                        .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(ATTEMPTS_MAX)
                                .build()))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                // With 100-continue, HttpURLConnection discards the error that rejects an upload.
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false));
        URI endpoint = bucket.endpoint();
        return endpoint == null ? builder : builder.endpointOverride(endpoint).forcePathStyle(true);
    }

    /** For another endpoint than AWS, the instance metadata service is not asked. Most such servers ignore the region. */
    private Region region() throws IOException {
        if (!bucket.region().isEmpty()) {
            return Region.of(bucket.region());
        }
        if (bucket.endpoint() != null) {
            return new AwsRegionProviderChain(
                            new SystemSettingsRegionProvider(), new AwsProfileRegionProvider(), () -> Region.US_EAST_1)
                    .getRegion();
        }
        try {
            return new DefaultAwsRegionProviderChain().getRegion();
        } catch (SdkException e) {
            throw new IOException(location() + ": no region is configured; set archive.s3.region or AWS_REGION", e);
        }
    }
}
