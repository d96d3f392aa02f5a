package io.statehouse.node.archive;

import io.statehouse.node.config.ArchiveLocation.Bucket;
import io.statehouse.raft.archive.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * An object store in a bucket of S3 or a compatible server.
 *
 * <p>The client is built by the first call, because finding the region may use the network.
 */
public final class S3Store implements ObjectStore {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);

    /** Covers all attempts. Sockets have no write timeout, so only this ends an upload that the server does not read. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(100);

    private static final int ATTEMPTS_MAX = 3;

    private final Bucket bucket;
    private final AwsCredentialsProvider credentials;
    private volatile @Nullable S3Client client;
    private volatile boolean isClosed;

    private S3Store(Bucket bucket, AwsCredentialsProvider credentials) {
        this.bucket = bucket;
        this.credentials = credentials;
    }

    /** Returns a store that takes credentials from the standard AWS variables, files and roles. */
    static ObjectStore open(Bucket bucket) {
        return open(bucket, DefaultCredentialsProvider.builder().build());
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
        String md5 = Md5Utils.md5AsBase64(contents);
        // Unlike fromBytes, this does not copy the array.
        var body = RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(contents), contents.length, "application/octet-stream");
        call(
                "s3:PutObject",
                s3 -> s3.putObject(
                        request -> request.bucket(bucket.name()).key(key(name)).contentMD5(md5), body));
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

    /** SeaweedFS skips a whole directory if {@code after} is its name without a slash, so callers must not pass one. */
    @Override
    public List<Listed> list(String prefix, String after, int max) throws IOException {
        ListObjectsV2Request.Builder request =
                ListObjectsV2Request.builder().bucket(bucket.name()).prefix(key(prefix));
        if (after.compareTo(prefix) > 0) {
            if (!after.startsWith(prefix)) {
                // The cursor is past every name with the prefix. SeaweedFS would list names without the prefix.
                return List.of();
            }
            request.startAfter(key(after));
        }
        List<Listed> found = new ArrayList<>();
        // A server may return a short page even though more objects follow.
        while (found.size() < max) {
            request.maxKeys(max - found.size());
            ListObjectsV2Response page = call("s3:ListBucket", s3 -> s3.listObjectsV2(request.build()));
            for (S3Object object : page.contents()) {
                // Consoles create an empty object for each folder.
                if (!object.key().endsWith("/")) {
                    found.add(new Listed(
                            object.key().substring(bucket.prefix().length()),
                            object.size(),
                            object.lastModified().toEpochMilli()));
                }
            }
            if (!Boolean.TRUE.equals(page.isTruncated())) {
                break;
            }
            if (page.nextContinuationToken() == null) {
                throw new IOException(location() + ": the server does not support ListObjectsV2");
            }
            request.continuationToken(page.nextContinuationToken());
        }
        return found;
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            call(
                    "s3:DeleteObject",
                    s3 -> s3.deleteObject(
                            request -> request.bucket(bucket.name()).key(key(name))));
        } catch (IOException e) {
            // Unlike S3, some servers report a missing key.
            if (!(e.getCause() instanceof NoSuchKeyException)) {
                throw e;
            }
        }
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
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(CONNECT_TIMEOUT)
                        .socketTimeout(READ_TIMEOUT))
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
