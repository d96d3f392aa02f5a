package io.statehouse.node.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.statehouse.node.archive.MockServer.Request;
import io.statehouse.node.archive.MockServer.Response;
import io.statehouse.node.config.ArchiveLocation.Bucket;
import io.statehouse.raft.archive.ObjectStore;
import io.statehouse.raft.archive.ObjectStore.Retained;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/** The S3 store against servers that deviate from S3, or keep versions. */
class S3StoreTest {
    private static final Response NOT_FOUND = Response.error(404, "NoSuchKey");

    private volatile Function<Request, Response> script = request -> NOT_FOUND;
    private MockServer server;
    private ObjectStore store;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("aws.disableEc2Metadata", "true");
        server = new MockServer(request -> script.apply(request));
        store = S3Store.open(
                new Bucket("acme", "prod/", server.url(), "us-east-1"),
                StaticCredentialsProvider.create(AwsBasicCredentials.create("key", "secret")));
    }

    @AfterEach
    void stop() throws IOException {
        store.close();
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b c d e", "e b a d c"})
    void serverThatIgnoresStartAfterIsListedCorrectly(String order) throws IOException {
        List<String> names = List.of(order.split(" ", -1));
        script = request -> {
            int from = Integer.parseInt("0" + request.query("continuation-token"));
            int to = Math.min(from + 2, names.size());
            return page(names.subList(from, to), to < names.size() ? String.valueOf(to) : "");
        };

        assertThat(store.list("", "b", 2)).extracting(ObjectStore.Listed::name).containsExactly("c", "d");
        assertThat(store.list("", "", 1)).extracting(ObjectStore.Listed::name).containsExactly("a");
        assertThat(store.list("", "e", 1)).isEmpty();
    }

    @Test
    void serverThatRepeatsAPageIsAnError() {
        script = request -> page(List.of("a", "b"), "token" + server.requests.size());

        assertThatIOException().isThrownBy(() -> store.list("", "", 9)).withMessageContaining("does not advance");
    }

    private static Response page(List<String> names, String token) {
        var xml = new StringBuilder("<ListBucketResult><IsTruncated>" + !token.isEmpty() + "</IsTruncated>");
        xml.append(token.isEmpty() ? "" : "<NextContinuationToken>" + token + "</NextContinuationToken>");
        names.forEach(name -> xml.append(entry("Contents", name, 1, "<Size>1</Size>")));
        return Response.ok(xml + "</ListBucketResult>");
    }

    private static String entry(String tag, String name, long second, String rest) {
        return "<" + tag + "><Key>prod/" + name + "</Key><LastModified>" + Instant.ofEpochSecond(second)
                + "</LastModified>" + rest + "</" + tag + ">";
    }

    @ParameterizedTest
    @CsvSource({"412,PreconditionFailed,1", "409,ConditionalRequestConflict,1", "501,NotImplemented,2"})
    void createIsRepeatedWithoutItsConditionOnlyIfTheServerLacksConditions(int status, String code, int uploads)
            throws IOException {
        script = request -> !request.method().equals("PUT")
                ? NOT_FOUND
                : request.header("If-None-Match").equals("*") ? Response.error(status, code) : Response.ok("");

        store.create("a", new byte[] {1});

        assertThat(server.requests)
                .filteredOn(request -> request.method().equals("PUT"))
                .hasSize(uploads);
    }

    @ParameterizedTest
    @CsvSource({
        "x-amz-delete-marker,true,,true",
        "x-amz-version-id,4_z27c88f1d,,true",
        "x-amz-version-id,null,,false",
        "x-other,1,Suspended,true",
        "x-other,1,'',false"
    })
    void versioningIsDetectedFromADeleteOrTheBucketsSetting(
            String header, String value, @Nullable String setting, boolean isVersioned) throws IOException {
        script = request -> switch (request.method()) {
            case "PUT" -> Response.ok("");
            case "DELETE" -> new Response(204, "", Map.of(header, value));
            default ->
                setting == null
                        ? Response.error(403, "AccessDenied")
                        : Response.ok(
                                "<VersioningConfiguration><Status>" + setting + "</Status></VersioningConfiguration>");
        };

        assertThat(store.isVersioned("probe")).isEqualTo(isVersioned);
    }

    @Test
    void onlyDeletedKeysWithDataAreRetained() throws IOException {
        String latest = "<IsLatest>true</IsLatest>";
        String old = "<IsLatest>false</IsLatest>";
        script = request -> Response.ok("<ListVersionsResult>"
                + (request.query("key-marker").equals("prod/c")
                        ? entry("DeleteMarker", "d", 5, latest) + entry("Version", "d", 1, old)
                        : "<IsTruncated>true</IsTruncated>"
                                + entry("DeleteMarker", "a", 2, latest)
                                + entry("Version", "b", 4, latest)
                                + entry("DeleteMarker", "b", 3, old)
                                + entry("DeleteMarker", "c", 7, latest)
                                + entry("Version", "c", 1, old)
                                + entry("DeleteMarker", "d", 5, latest))
                + "</ListVersionsResult>");

        assertThat(store.retained("", "")).isEqualTo(new Retained(7_000, "c"));
        assertThat(store.retained("", "c")).isEqualTo(new Retained(5_000, ""));

        script = request -> Response.error(403, "AccessDenied");
        assertThat(store.retained("", "")).isEqualTo(Retained.UNKNOWN);
    }
}
