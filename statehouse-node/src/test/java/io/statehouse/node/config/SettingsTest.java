package io.statehouse.node.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsTest {
    @TempDir
    private Path directory;

    private Path file(String text) throws IOException {
        return Files.writeString(directory.resolve("statehouse.properties"), text);
    }

    @ParameterizedTest
    @EnumSource(Setting.class)
    void aFlagBeatsTheEnvironmentThatTheFileThatTheDefault(Setting setting) throws IOException {
        // All eight mixtures of where a setting is given.
        for (int given = 0; given < 8; given++) {
            Map<Setting, String> flags = new EnumMap<>(Setting.class);
            Map<String, String> environment = new HashMap<>();
            String expected = setting.fallback();
            Path file = file((given & 1) != 0 ? setting.key() + "=from-file\n" : "");
            expected = (given & 1) != 0 ? "from-file" : expected;
            if ((given & 2) != 0) {
                environment.put(setting.env(), "from-env");
                expected = "from-env";
            }
            if ((given & 4) != 0) {
                flags.put(setting, "from-flag");
                expected = "from-flag";
            }

            assertThat(Settings.resolve(flags, environment, file).text(setting)).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "STATEHOUSE_ADDR, addr",
        "STATEHOUSE_LISTEN_ADDR, addr",
        "STATEHOUSE_DATA_DIR, data.dir",
        "STATEHOUSE_USE_MEMORY, use.memory",
        "STATEHOUSE_FSYNC_ON_COMMIT, fsync.on.commit",
        "STATEHOUSE_SNAPSHOT_INTERVAL, snapshot.interval",
        "STATEHOUSE_TX_TIMEOUT_MS, tx.timeout.ms",
        "STATEHOUSE_TLS_CERT, tls.cert",
        "STATEHOUSE_TLS_KEY, tls.key",
        "STATEHOUSE_AUTH_BOOTSTRAP, auth.bootstrap",
        "STATEHOUSE_NODE_ID, node.id",
        "STATEHOUSE_MEMBERS, members",
        "STATEHOUSE_INIT, init",
        "STATEHOUSE_RAFT_ADDR, raft.addr",
        "STATEHOUSE_HTTP_ADDR, http.addr",
        "STATEHOUSE_ELECTION_TIMEOUT_MIN_MS, election.timeout.min.ms",
        "STATEHOUSE_ELECTION_TIMEOUT_MAX_MS, election.timeout.max.ms",
        "STATEHOUSE_LOG_FORMAT, log.format"
    })
    void theDocumentedNamesAreKnown(String env, String key) {
        Setting setting = Objects.requireNonNull(Setting.ofKey(key), key);

        assertThat(Settings.resolve(Map.of(), Map.of(env, "given"), null).text(setting))
                .isEqualTo("given");
    }

    @Test
    void theFirstNameOfTheApiAddressBeatsTheOlderOne() {
        Map<String, String> both = Map.of("STATEHOUSE_ADDR", "127.0.0.1:1", "STATEHOUSE_LISTEN_ADDR", "127.0.0.1:2");

        assertThat(Settings.resolve(Map.of(), both, null).text(Setting.ADDR)).isEqualTo("127.0.0.1:1");
    }

    @Test
    void anUnknownKeyInAFileIsRefusedWithTheNearestName() throws IOException {
        Path file = file("data.dri=/tmp\n");

        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> Settings.resolve(Map.of(), Map.of(), file))
                .withMessageContaining("data.dri")
                .withMessageContaining("data.dir");
    }

    @ParameterizedTest
    @ValueSource(strings = {"STATEHOUSE_NODE_ID", "--node-id", "node_id", "Node.Id"})
    void aNameAsItIsWrittenElsewhereIsRefusedWithThatOfAFile(String name) {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> Settings.resolve(Map.of(), Map.of(), file(name + "=n7\n")))
                .withMessageContaining("unknown setting " + name + " in ")
                .withMessageEndingWith("did you mean node.id?");
    }

    @Test
    void aMisspeltVariableIsRefusedWithTheNearestName() {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> Settings.resolve(Map.of(), Map.of("STATEHOUSE_DATADIR", "/tmp"), null))
                .withMessageContaining("STATEHOUSE_DATA_DIR");
    }

    @Test
    void aStrangeVariableIsToldAndIgnored() {
        Map<String, String> injected =
                Map.of("STATEHOUSE_PORT_50051_TCP_PROTO", "tcp", "STATEHOUSE_TIMELINE", "try", "HOME", "/root");

        Settings settings = Settings.resolve(Map.of(), injected, null);

        assertThat(settings.warnings()).singleElement().asString().contains("STATEHOUSE_PORT_50051_TCP_PROTO");
    }

    /** Nobody typed it, however near its name comes to a setting. */
    @Test
    void theVariableOfAServiceOfKubernetesIsNoMisspeltSetting() {
        Map<String, String> injected = Map.of("STATEHOUSE_TLS_PORT", "tcp://10.0.0.7:50051");

        assertThat(Settings.resolve(Map.of(), injected, null).warnings())
                .singleElement()
                .asString()
                .contains("STATEHOUSE_TLS_PORT is not a setting");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mark", "utf16", "crlf", "cr", "blank", "nul"})
    void aFileIsReadInEveryFormThatEditorsSave(String form) throws IOException {
        String text = "# Zürich\nnode.id=n7\naddr = 127.0.0.1:1\n";
        byte[] bytes = switch (form) {
            case "mark" -> ("\uFEFF" + text).getBytes(UTF_8);
            case "utf16" -> ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(UTF_16LE);
            case "crlf" -> text.replace("\n", "\r\n").getBytes(UTF_8);
            case "cr" -> text.replace("\n", "\r").getBytes(UTF_8);
            case "blank" -> (text + "\n  \n\n").getBytes(UTF_8);
            default -> (text + "\0\0\0").getBytes(UTF_8);
        };
        Path file = Files.write(directory.resolve("statehouse.properties"), bytes);

        Settings settings = Settings.resolve(Map.of(), Map.of(), file);

        assertThat(settings.text(Setting.NODE_ID)).isEqualTo("n7");
        assertThat(settings.text(Setting.ADDR)).isEqualTo("127.0.0.1:1");
    }

    @Test
    void aFileInACodePageIsRefusedWithItsLineAndTheFix() throws IOException {
        Path file = Files.write(directory.resolve("node.conf"), "node.id=n1\n# Zürich\n".getBytes(ISO_8859_1));

        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> Settings.resolve(Map.of(), Map.of(), file))
                .withMessageContaining("node.conf line 2 is not UTF-8 text")
                .withMessageContaining("iconv");
    }

    @Test
    void quotesAroundAValueAreNotPartOfIt() throws IOException {
        Settings settings = Settings.resolve(
                Map.of(), Map.of("STATEHOUSE_DATA_DIR", "\"/var/lib/statehouse\""), file("node.id='n7'\n"));

        assertThat(settings.text(Setting.DATA_DIR)).isEqualTo("/var/lib/statehouse");
        assertThat(settings.text(Setting.NODE_ID)).isEqualTo("n7");
    }

    @Test
    void aCommentBehindAValueIsRefusedAndNotTakenForAPath() {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> Settings.resolve(Map.of(), Map.of(), file("data.dir=./data # mine\n")))
                .withMessageContaining("data.dir")
                .withMessageContaining("its own line");
    }

    @ParameterizedTest
    @CsvSource({"True,true", "YES,true", "On,true", "1,true", "False,false", "No,false", "OFF,false", "'',false"})
    void aSwitchTakesTheWordsThatPeopleWrite(String word, boolean isOn) {
        assertThat(Settings.resolve(Map.of(Setting.AUTH, word), Map.of(), null).isOn(Setting.AUTH))
                .isEqualTo(isOn);
    }

    /** As Compose and Helm write {@code ${STATEHOUSE_AUTH:-}}. */
    @Test
    void aBlankVariableUndoesNothing() throws IOException {
        Map<String, String> blank = Map.of(
                "STATEHOUSE_AUTH", "",
                "STATEHOUSE_DATA_DIR", "\"\"",
                "STATEHOUSE_TX_TIMEOUT_MS", " ",
                "STATEHOUSE_ADVERTISED_ADDRS", "");

        Settings settings = Settings.resolve(Map.of(), blank, file("auth=true\ndata.dir=/var/lib/statehouse\u00a0\n"));

        assertThat(settings.isOn(Setting.AUTH)).isTrue();
        assertThat(settings.text(Setting.DATA_DIR)).isEqualTo("/var/lib/statehouse");
        assertThat(settings.text(Setting.TX_TIMEOUT_MS)).isEqualTo(Setting.TX_TIMEOUT_MS.fallback());
        assertThat(settings.warnings())
                .hasSize(3)
                .anyMatch(line -> line.startsWith(
                        "environment variable STATEHOUSE_AUTH is blank and ignored; auth is taken from the file "));
    }

    @ParameterizedTest
    @CsvSource({
        "TX_TIMEOUT_MS, 30s, 30000",
        "TX_TIMEOUT_MS, 5 sec, 5000",
        "TX_TIMEOUT_MS, 250, 250",
        "DISK_RESERVE_BYTES, 512MiB, 536870912",
        "VALUE_BYTES_MAX, 64k, 65536",
        "CALLS_MAX, 100, 100"
    })
    void timesAndSizesMayHaveAUnitAndAreShownWithout(Setting setting, String text, long number) {
        Settings settings = Settings.resolve(Map.of(setting, text), Map.of(), null);

        assertThat(settings.number(setting, 1, Long.MAX_VALUE)).isEqualTo(number);
        assertThat(settings.shown()).containsEntry(setting.key(), Long.toString(number));
    }

    @Test
    void whatAFileSaysTwiceOrOnlyBeginsToSayIsTold() throws IOException {
        Settings settings = Settings.resolve(Map.of(), Map.of(), file("node.id=n1\nauth\nnode.id=n2\n"));

        assertThat(settings.text(Setting.NODE_ID)).isEqualTo("n2");
        assertThat(settings.isOn(Setting.AUTH)).isFalse();
        assertThat(settings.warnings())
                .satisfiesExactly(
                        twice -> assertThat(twice).startsWith("node.id appears more than once in "),
                        blank -> assertThat(blank).contains("auth (file ", "is blank, which means false"));
    }

    @Test
    void aSecondNameOfASettingInAFileGivesWayToTheFirst() throws IOException {
        Path both = file("listen.addr=127.0.0.1:2\naddr=127.0.0.1:1\n");

        assertThat(Settings.resolve(Map.of(), Map.of(), both).text(Setting.ADDR))
                .isEqualTo("127.0.0.1:1");
    }

    /** Docker's --env-file keeps all that stands behind the sign. */
    @Test
    void aCommentBehindAVariableIsRefusedToo() {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> Settings.resolve(Map.of(), Map.of("STATEHOUSE_DATA_DIR", "/data\t# mine"), null))
                .withMessageContaining("STATEHOUSE_DATA_DIR")
                .withMessageContaining("its own line");
    }

    @Test
    void whatCameAlongWhenALineWasCopiedIsNoPartOfIt() throws IOException {
        Settings settings = Settings.resolve(Map.of(), Map.of(), file("\u00a0node.id\u200b = \u201cn7\u201d\n"));

        assertThat(settings.text(Setting.NODE_ID)).isEqualTo("n7");
    }

    @Test
    void aFileThatIsMissingIsRefused() {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> Settings.resolve(Map.of(), Map.of(), directory.resolve("none")))
                .withMessageContaining("none");
    }

    @Test
    void theDescriptionShowsEveryOriginAndNoSecret() throws IOException {
        Settings settings = Settings.resolve(
                Map.of(Setting.NODE_ID, "n7"),
                Map.of("STATEHOUSE_AUTH_BOOTSTRAP", "open sesame"),
                file("tx.timeout.ms=5000\n"));

        assertThat(settings.describe())
                .hasSize(Setting.values().length)
                .contains("node.id = n7  # flag --node-id")
                .contains("auth.bootstrap = ********  # env STATEHOUSE_AUTH_BOOTSTRAP")
                .contains("data.dir = ./data  # default")
                .anyMatch(line -> line.startsWith("tx.timeout.ms = 5000  # file "))
                .noneMatch(line -> line.contains("sesame"));
    }
}
