package io.statehouse.cluster.cases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.statehouse.cluster.Ports;
import io.statehouse.cluster.SeaweedFs;
import io.statehouse.node.archive.S3Store;
import io.statehouse.node.config.ArchiveLocation.Bucket;
import io.statehouse.raft.archive.DirectoryStore;
import io.statehouse.raft.archive.ObjectStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;

/** The contract of {@link ObjectStore} on a real S3 server, and the messages for its failures. */
@Tag("cluster")
class S3StoreCase {
    private static final byte[] BYTES = {1, 2, 3};

    @TempDir
    private static Path directory;

    private static SeaweedFs server;

    @BeforeAll
    static void start() {
        assumeTrue(SeaweedFs.obstacle().isEmpty(), SeaweedFs::obstacle);
        server = SeaweedFs.start(directory.resolve("s3"));
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    /** Opens a store in this JVM, with the credentials that may write. */
    static ObjectStore open(SeaweedFs server, String prefix) {
        return open(server.endpoint(), SeaweedFs.BUCKET, prefix, credentials(SeaweedFs.WRITER, SeaweedFs.SECRET));
    }

    private static ObjectStore open(URI endpoint, String bucket, String prefix, AwsCredentialsProvider credentials) {
        System.setProperty("aws.disableEc2Metadata", "true");
        return S3Store.open(new Bucket(bucket, prefix + "/", endpoint, SeaweedFs.REGION), credentials);
    }

    private static AwsCredentialsProvider credentials(String key, String secret) {
        return StaticCredentialsProvider.create(AwsBasicCredentials.create(key, secret));
    }

    @Test
    void objectsAreStoredReplacedAndDeleted() throws IOException {
        byte[] large = new byte[24 << 20];
        new SplittableRandom(1).nextBytes(large);
        String prefix = "eu/ops@2 é+%20";
        try (ObjectStore store = open(server, prefix)) {
            store.put("a/large", BYTES);
            store.put("a/large", large);
            store.put("empty", new byte[0]);
            store.put("deleted", BYTES);
            store.delete("deleted");
            store.delete("deleted");

            assertThat(store.get("a/large")).isEqualTo(large);
            assertThat(store.get("empty")).isEmpty();
            assertThat(store.get("deleted")).isNull();
            assertThat(server.list(prefix)).isEqualTo(Map.of("a/large", (long) large.length, "empty", 0L));
            assertThat(store.list("a/", "", 9)).singleElement().satisfies(object -> {
                assertThat(object.name()).isEqualTo("a/large");
                assertThat(object.bytes()).isEqualTo(large.length);
                assertThat(object.modifiedMillis()).isBetween(1_700_000_000_000L, System.currentTimeMillis());
            });
        }
        server.download(prefix, directory.resolve("copy"));
        assertThat(directory.resolve("copy/a/large")).hasBinaryContent(large);
    }

    @Test
    void listingsEqualThoseOfTheDirectoryStore() throws IOException {
        List<String> names = List.of("a/bases/1", "a/log/01-02", "a/log/03-07", "a/log/08-09", "a/pieces/f", "b/log/1");
        var reference = new DirectoryStore(directory.resolve("reference"));
        try (ObjectStore store = open(server, "list");
                ObjectStore neighbor = open(server, "list-2")) {
            neighbor.put("a/log/00", BYTES);
            for (String name : names) {
                store.put(name, BYTES);
                reference.put(name, BYTES);
            }

            // No cursor is the bare name of a directory, such as "a", because SeaweedFS then skips that directory.
            for (String prefix : List.of("", "a/", "a/log/", "c/")) {
                for (String after :
                        List.of("", "0", "a/c/d/1", "a/log/", "a/log/03", "a/log/03-07", "a/log/9", "a0", "b/log/1")) {
                    for (int max : List.of(1, 2, 1_000)) {
                        assertThat(store.list(prefix, after, max).stream().map(ObjectStore.Listed::name))
                                .as("%s after %s, at most %d", prefix, after, max)
                                .isEqualTo(reference.list(prefix, after, max).stream()
                                        .map(ObjectStore.Listed::name)
                                        .toList());
                    }
                }
            }
        }
    }

    @Test
    void createKeepsAnExistingObjectAndTheProbeLeavesNothing() throws IOException {
        try (ObjectStore store = open(server, "create")) {
            store.create("a", BYTES);
            store.create("a", new byte[0]);

            assertThat(store.isVersioned("probe")).isFalse();
            assertThat(server.list("create")).isEqualTo(Map.of("a", (long) BYTES.length));
        }
    }

    @Test
    void anOversizedObjectIsNotRead() throws IOException {
        try (ObjectStore store = open(server, "oversized")) {
            store.put("huge", new byte[ObjectStore.OBJECT_BYTES_MAX + 1]);

            assertThatIOException().isThrownBy(() -> store.get("huge")).withMessageContaining("huge is larger than");
        }
    }

    @Test
    void aMissingBucketIsNotAnEmptyArchive() {
        var writer = credentials(SeaweedFs.WRITER, SeaweedFs.SECRET);
        try (ObjectStore store = open(server.endpoint(), "missing", "p", writer)) {
            assertThatIOException()
                    .isThrownBy(() -> store.list("", "", 1))
                    .withMessageStartingWith("s3://missing/p: no such bucket");
            assertThatIOException().isThrownBy(() -> store.get("a")).withMessageContaining("no such bucket");
        }
    }

    @Test
    void errorsNameTheirCause() {
        URI endpoint = server.endpoint();
        URI closed = URI.create("http://127.0.0.1:" + Ports.freeRun(1));
        var none = AwsCredentialsProviderChain.of(() -> {
            throw SdkClientException.create("not configured");
        });

        assertPutFails(endpoint, credentials(SeaweedFs.READER, SeaweedFs.SECRET), "access denied", "s3:PutObject");
        assertPutFails(endpoint, credentials(SeaweedFs.WRITER, "wrong"), "credentials were rejected");
        assertPutFails(endpoint, credentials("unknown", SeaweedFs.SECRET), "credentials were rejected");
        assertPutFails(endpoint, none, "no credentials", "AWS_ACCESS_KEY_ID");
        assertPutFails(closed, credentials(SeaweedFs.WRITER, SeaweedFs.SECRET), "cannot reach " + closed);
    }

    private static void assertPutFails(URI endpoint, AwsCredentialsProvider credentials, String... words) {
        try (ObjectStore store = open(endpoint, SeaweedFs.BUCKET, "errors", credentials)) {
            assertThatIOException()
                    .isThrownBy(() -> store.put("a", BYTES))
                    .withMessageStartingWith("s3://acme/errors: ")
                    .withMessageContainingAll(words)
                    .withMessageNotContaining(SeaweedFs.SECRET);
        }
    }
}
