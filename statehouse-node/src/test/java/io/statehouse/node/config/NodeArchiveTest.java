package io.statehouse.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.statehouse.node.config.ArchiveLocation.Bucket;
import io.statehouse.node.config.ArchiveLocation.Directory;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeArchiveTest {
    private static Settings settings(Map<Setting, String> flags) {
        return Settings.resolve(flags, Map.of(), null);
    }

    private static NodeArchive archive(Map<Setting, String> flags) {
        return Objects.requireNonNull(NodeArchive.from(settings(flags)));
    }

    private static ArchiveLocation location(String url) {
        return archive(Map.of(Setting.ARCHIVE_URL, url)).access().location();
    }

    @Test
    void theUrlAloneEnablesTheArchive() {
        NodeArchive archive = archive(Map.of(Setting.ARCHIVE_URL, "s3://acme/prod"));

        assertThat(NodeArchive.from(settings(Map.of()))).isNull();
        assertThat(archive.interval()).hasSeconds(2);
        assertThat(archive.baseInterval()).hasHours(6);
        assertThat(archive.keep()).isEqualTo(Duration.ofDays(7));
        assertThat(archive.access().keys().isEncrypting()).isFalse();
    }

    @Test
    void parsesBucketsAndDirectories() {
        assertThat(location("s3://acme")).isEqualTo(new Bucket("acme", "", null, ""));
        assertThat(location("S3://acme/")).isEqualTo(new Bucket("acme", "", null, ""));
        assertThat(location("s3://a.b/eu/ops@2 é/")).isEqualTo(new Bucket("a.b", "eu/ops@2 é/", null, ""));
        assertThat(location("/mnt/a:b/")).isEqualTo(new Directory(Path.of("/mnt/a:b")));
        assertThat(location("file:///mnt/a%20b")).isEqualTo(location("file:///mnt/a b"));
        assertThat(location("file:///mnt/a b")).isEqualTo(new Directory(Path.of("/mnt/a b")));
        assertThat(location("data-archive"))
                .isEqualTo(new Directory(Path.of("data-archive").toAbsolutePath()));
    }

    @Test
    void readsEndpointRegionAndKeys(@TempDir Path directory) throws IOException {
        Path keys = Files.writeString(directory.resolve("keys"), "ab".repeat(32) + "\n");

        ArchiveAccess access = archive(Map.of(
                        Setting.ARCHIVE_URL, "s3://acme/prod",
                        Setting.ARCHIVE_S3_ENDPOINT, "http://127.0.0.1:9000/",
                        Setting.ARCHIVE_S3_REGION, "auto",
                        Setting.ARCHIVE_KEY_FILE, keys.toString()))
                .access();

        assertThat(access.location())
                .isEqualTo(new Bucket("acme", "prod/", URI.create("http://127.0.0.1:9000"), "auto"));
        assertThat(access.keys().isEncrypting()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ARCHIVE_URL           | s3://                     | no valid bucket name
            ARCHIVE_URL           | s3://host:9000/acme       | no valid bucket name
            ARCHIVE_URL           | s3:/acme                  | must be s3://BUCKET/PREFIX
            ARCHIVE_URL           | s3://acme//prod           | empty, . or .. segment
            ARCHIVE_URL           | s3://acme/prod?key=p4ssw0 | must not have a query
            ARCHIVE_URL           | s3://id:p4ssw0/x@acme/p   | must not contain credentials
            ARCHIVE_URL           | https://id:p4ssw0@host/b  | belongs in archive.s3.endpoint
            ARCHIVE_URL           | ./data/archive            | inside the data directory
            ARCHIVE_S3_ENDPOINT   | host:9000                 | is not a URL
            ARCHIVE_S3_ENDPOINT   | http://id:p4ssw0@host     | must not contain credentials
            ARCHIVE_S3_REGION     | eu west                   | is not a region
            ARCHIVE_KEY_FILE      | /no/such/keys             | does not exist
            ARCHIVE_KEEP          | 7                         | not a duration with a unit
            ARCHIVE_INTERVAL      | 0s                        | the minimum is 100ms
            ARCHIVE_BASE_INTERVAL | 6M                        | for months
            USE_MEMORY            | true                      | requires a data directory
            """)
    void invalidSettingIsRejectedByName(Setting setting, String value, String reason) {
        var flags = new HashMap<>(Map.of(Setting.ARCHIVE_URL, "s3://acme/prod"));
        flags.put(setting, value);

        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> archive(flags))
                .withMessageContainingAll(setting.key(), reason)
                .withMessageNotContaining("p4ssw0");
    }

    @Test
    void equalDurationsAreShownAlikeAndCanBeReadBack() {
        String shown = settings(Map.of(Setting.ARCHIVE_KEEP, "1w")).shown().get("archive.keep");

        assertThat(shown).isEqualTo(settings(Map.of()).shown().get("archive.keep"));
        assertThat(settings(Map.of(Setting.ARCHIVE_KEEP, shown)).duration(Setting.ARCHIVE_KEEP, Duration.ZERO))
                .hasDays(7);
    }

    @Test
    void warnsIfOnlyTheUrlIsMissing() {
        assertThat(NodeArchive.warnings(settings(Map.of(Setting.ARCHIVE_KEY_FILE, "keys"))))
                .singleElement()
                .asString()
                .contains("archive.key.file", "nothing is archived");
    }
}
