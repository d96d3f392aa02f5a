package io.statehouse.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.raft.Member;
import io.statehouse.statemachine.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeConfigTest {
    private static final String MEMBERS =
            "n1=127.0.0.1:50061/127.0.0.1:50051, n2=127.0.0.1:50062/127.0.0.1:50052,n3=127.0.0.1:50063/127.0.0.1:50053";

    private static NodeConfig config(Map<Setting, String> flags) {
        return NodeConfig.from(Settings.resolve(flags, Map.of(), null));
    }

    private static void refused(Map<Setting, String> flags, String... words) {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> config(flags))
                .satisfies(refusal -> assertThat(refusal).message().contains(words));
    }

    @Test
    void withoutAnySettingANodeIsAloneOnLoopback() {
        NodeConfig config = config(Map.of());

        assertThat(config.self()).isEqualTo(new Member("n1", "127.0.0.1:50061", "127.0.0.1:50051"));
        assertThat(config.members()).containsExactly(config.self());
        assertThat(config.apiAddress()).hasToString("127.0.0.1:50051");
        assertThat(config.httpAddress()).hasToString("127.0.0.1:3030");
        assertThat(config.isInMemory()).isFalse();
        assertThat(config.limits().core()).isEqualTo(Limits.DEFAULT);
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void hostsAndOriginsAreTakenAsPeopleWriteThem() {
        NodeConfig config = config(Map.of(
                Setting.HTTP_HOSTS, "n1:3030, N2., http://n3.example/ui, *.Pods.example",
                Setting.HTTP_ORIGINS, "https://App.example/, https://b:443, http://c:8080/x, null, *"));

        assertThat(config.agents().hosts()).containsExactly("n1", "n2", "n3.example", "*.pods.example");
        assertThat(config.agents().origins())
                .containsExactly("https://app.example", "https://b", "http://c:8080", "null", "*");
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void traceUrlMustBeAWebAddressWithThePlaceholder() {
        for (String url :
                new String[] {"javascript:{trace_id}", "https://t.example/{id}", "https://a:b@t.example/{trace_id}"}) {
            assertThatThrownBy(() -> config(Map.of(Setting.HTTP_DASHBOARD_TRACE_URL, url)))
                    .hasMessageContainingAll("http.dashboard.trace.url", url);
        }
    }

    @Test
    void whatLetsNobodyInIsTold() {
        assertThat(config(Map.of(Setting.HTTP_HOSTS, "n1, *", Setting.HTTP_ORIGINS, "app.example"))
                        .warnings())
                .satisfiesExactly(
                        host -> assertThat(host).contains("http.hosts", "contains *,"),
                        origin -> assertThat(origin).contains("http.origins", "contains app.example,"));
    }

    @Test
    void modelsAreServedOnLoopbackUnlessToldOtherwise() {
        var everywhere = Map.of(Setting.HTTP_ADDR, "0.0.0.0:3030", Setting.INSECURE, "true");

        assertThat(config(Map.of()).agents().hasMcp()).isTrue();
        assertThat(config(Map.of(Setting.HTTP_MCP, "false")).agents().hasMcp()).isFalse();
        assertThat(config(everywhere).agents().hasMcp()).isFalse();
        assertThat(config(Map.of(Setting.HTTP_ADDR, "0.0.0.0:3030", Setting.INSECURE, "true", Setting.HTTP_MCP, "true"))
                        .agents()
                        .hasMcp())
                .isTrue();
        refused(Map.of(Setting.HTTP_MCP, "maybe"), "http.mcp", "maybe");
    }

    @Test
    void aWordMayHaveCapitals() {
        NodeConfig config = config(Map.of(Setting.LOG_FORMAT, "JSON", Setting.HTTP_MCP, "Local"));

        assertThat(config.logFormat()).isEqualTo(NodeConfig.LogFormat.JSON);
        assertThat(config.agents().hasMcp()).isTrue();
    }

    @Test
    void anAdvertisedAddressOfNoMemberIsTold() {
        Map<Setting, String> settings =
                Map.of(Setting.MEMBERS, MEMBERS, Setting.ADVERTISED_ADDRS, "n1=localhost:50051,m2=localhost:50052");

        assertThat(config(settings).warnings()).singleElement().asString().contains("advertised.addrs", "lists m2,");
    }

    @Test
    void aMemberListensWhereTheListSaysUnlessToldOtherwise() {
        NodeConfig listed = config(Map.of(Setting.MEMBERS, MEMBERS, Setting.NODE_ID, "n2"));
        NodeConfig told = config(Map.of(
                Setting.MEMBERS, MEMBERS, Setting.NODE_ID, "n2", Setting.ADDR, "0.0.0.0:50051", Setting.INSECURE, "1"));

        assertThat(listed.apiAddress()).hasToString("127.0.0.1:50052");
        assertThat(told.apiAddress()).hasToString("0.0.0.0:50051");
        assertThat(told.self().apiAddress()).isEqualTo("127.0.0.1:50052");
        assertThat(told.members()).hasSize(3);
    }

    @Test
    void aHostNameThatCannotBeCalledIsRefused() {
        refused(Map.of(Setting.MEMBERS, "n1=state_n1:50061/n1:50051"), "state_n1", "is not a host name");
        refused(Map.of(Setting.MEMBERS, "n1=n1:50061/state_n1:50051"), "state_n1", "is not a host name");
        refused(Map.of(Setting.RAFT_ADDR, "state_n1:50061", Setting.INSECURE, "1"), "state_n1", "is not a host name");
    }

    @Test
    void membersAreReadAsPeopleWriteThem() {
        NodeConfig config = config(Map.of(
                Setting.MEMBERS,
                "n1 = LocalHost:50061 / localhost.:50051,\n n2 = localhost: 50062/localhost:50052,",
                Setting.RAFT_ADDR,
                "LOCALHOST:50061"));

        assertThat(config.members())
                .containsExactly(
                        new Member("n1", "localhost:50061", "localhost:50051"),
                        new Member("n2", "localhost:50062", "localhost:50052"));
    }

    @ParameterizedTest
    @ValueSource(strings = {":50051", "*:50051"})
    void aPortWithoutAHostIsRefusedWithWhatMeansAllAddresses(String text) {
        refused(Map.of(Setting.ADDR, text), "addr", "0.0.0.0:50051");
    }

    @Test
    void aBlankDirectoryIsNotWhereTheProcessWasStarted() {
        refused(Map.of(Setting.DATA_DIR, ""), "data.dir (flag --data-dir) is blank");
    }

    @Test
    void aListOfNodesIsNoAddressToListenOn() {
        refused(Map.of(Setting.ADDR, "127.0.0.1:50051,127.0.0.1:50052"), "not a list", "STATEHOUSE_ADDRESS");
    }

    @Test
    void whereSpansAreSentMustBeAUrl() {
        assertThat(config(Map.of()).spans()).isNull();
        assertThat(config(Map.of(Setting.OTEL_ENDPOINT, "https://collector:4318/v1/traces"))
                        .spans())
                .extracting(SpanTarget::endpoint)
                .hasToString("https://collector:4318/v1/traces");
        for (String wrong : new String[] {"collector:4318", "ftp://collector/v1", "http://", "no url"}) {
            refused(Map.of(Setting.OTEL_ENDPOINT, wrong), "otel.endpoint", "http://collector:4318/v1/traces", wrong);
        }
        refused(Map.of(Setting.OTEL_SAMPLE_PERCENT, "101"), "otel.sample.percent");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://collector:4318", "http://collector:4318/", "http://collector:4318/v1/traces"})
    void aCollectorMayBeNamedWithoutItsPath(String endpoint) {
        assertThat(config(Map.of(Setting.OTEL_ENDPOINT, endpoint)).spans())
                .extracting(SpanTarget::endpoint)
                .hasToString("http://collector:4318/v1/traces");
    }

    @Test
    void clientsMayBeToldOtherAddressesThanMembers() {
        assertThat(config(Map.of(Setting.ADVERTISED_ADDRS, "n1=proxy:1, n2=::1:50052,"))
                        .advertisedAddresses())
                .isEqualTo(Map.of("n1", "proxy:1", "n2", "[::1]:50052"));
        for (String wrong : new String[] {"proxy:1", "n1=proxy", "n1=a:1,n1=b:1", "=a:1"}) {
            refused(Map.of(Setting.ADVERTISED_ADDRS, wrong), "advertised-addrs");
        }
    }

    @Test
    void anAddressBeyondLoopbackMustBeAskedFor() {
        refused(Map.of(Setting.ADDR, "0.0.0.0:50051"), "addr", "tls.cert", "--insecure");
        refused(Map.of(Setting.HTTP_ADDR, "10.0.0.1:3030"), "http.addr", "--insecure");
        config(Map.of(Setting.ADDR, "[::1]:50051"));
        config(Map.of(Setting.ADDR, "localhost:50051"));
        config(Map.of(Setting.ADDR, "0.0.0.0:50051", Setting.INSECURE, "true"));
    }

    @Test
    void aProtectionThatIsOnlyHalfAskedForIsRefused() {
        refused(Map.of(Setting.TLS_CERT, "n1.pem"), "tls.cert", "tls.key");
        refused(Map.of(Setting.TLS_CA, "ca.pem"), "tls.ca", "tls.cert");
        refused(Map.of(Setting.TLS_CLIENT_AUTH, "true"), "tls.client.auth", "tls.ca");
        refused(Map.of(Setting.RAFT_TLS_CERT, "n1.pem", Setting.RAFT_TLS_KEY, "n1-key.pem"), "raft.tls.ca");
        refused(Map.of(Setting.AUTH_BOOTSTRAP, "x".repeat(32)), "auth.bootstrap", "auth is off");
        refused(Map.of(Setting.AUTH_SEPARATE_DUTIES, "true"), "auth.separate.duties", "auth is off");
        refused(Map.of(Setting.AUTH, "true", Setting.AUTH_BOOTSTRAP, "short"), "auth.bootstrap", "32");
        refused(Map.of(Setting.AUTH_ADMIN_SHA256, "a".repeat(64)), "auth.admin.sha256", "auth is off");
        refused(Map.of(Setting.AUTH, "true", Setting.AUTH_ADMIN_SHA256, "a".repeat(64) + "  -"), "64 hexadecimal");
        String ofNothing = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
        refused(Map.of(Setting.AUTH, "true", Setting.AUTH_ADMIN_SHA256, ofNothing), "empty token");
    }

    @Test
    void theAuthorityThatAShellHasForClientsIsToldToBeTheirs() {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(
                        () -> NodeConfig.from(Settings.resolve(Map.of(), Map.of("STATEHOUSE_TLS_CA", "ca.pem"), null)))
                .withMessageContaining("unset it here if it was meant for them");
    }

    @Test
    void aSecretThatNoClientSendsIsTold() {
        String secret = "x".repeat(32);

        assertThat(config(Map.of(Setting.AUTH, "true", Setting.AUTH_BOOTSTRAP, secret))
                        .warnings())
                .isEmpty();
        assertThat(config(Map.of(Setting.AUTH, "true", Setting.AUTH_BOOTSTRAP, secret + " # for ada"))
                        .warnings())
                .singleElement()
                .asString()
                .contains("auth.bootstrap", "its own line")
                .doesNotContain(secret, "ada");
    }

    @Test
    void aRaftAddressBeyondLoopbackMustBeAskedForOrProtected() {
        Map<Setting, String> open = Map.of(Setting.RAFT_ADDR, "10.0.0.1:50061");
        refused(open, "raft.addr", "raft.tls.cert", "--insecure");
        config(Map.of(
                Setting.RAFT_ADDR,
                "10.0.0.1:50061",
                Setting.RAFT_TLS_CERT,
                "n1.pem",
                Setting.RAFT_TLS_KEY,
                "n1-key.pem",
                Setting.RAFT_TLS_CA,
                "ca.pem"));
    }

    @ParameterizedTest
    @CsvSource({
        "NODE_ID, a/b",
        "NODE_ID, ''",
        "ADDR, localhost",
        "ADDR, 127.0.0.1:65536",
        "ADDR, 127.0.0.1:port",
        "TX_TIMEOUT_MS, 0",
        "TX_TIMEOUT_MS, soon",
        "USE_MEMORY, maybe",
        "LOG_FORMAT, xml",
        "VALUE_BYTES_MAX, 1048577",
        "JSON_DEPTH_MAX, 201",
        "CALLS_MAX, -1"
    })
    void aBadTextIsRefusedWithTheSettingsName(String name, String text) {
        Setting setting = Setting.valueOf(name);

        refused(Map.of(setting, text), setting.key());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "n1",
                "n1=127.0.0.1:1",
                "n1=127.0.0.1:1/127.0.0.1",
                "n1=a:1/a:2,n1=a:3/a:4",
                "n1=a:1/a:2,n2=a:1/a:3",
                "n2=a:1/a:2",
                "n1=a:1/a:2,,"
            })
    void aBadMemberListIsRefused(String members) {
        refused(Map.of(Setting.MEMBERS, members), "members");
    }

    /** The leader tells all members where each of them is, and who calls 0.0.0.0 calls itself. */
    @Test
    void aMemberThatOthersDoNotFindIsTold() {
        Map<Setting, String> listening = Map.of(
                Setting.MEMBERS,
                "n1=0.0.0.0:50061/10.0.0.1:50051,n2=10.0.0.2:50061/localhost:50051,n3=10.0.0.3:50061/10.0.0.3:50051",
                Setting.INSECURE,
                "true");

        assertThat(config(listening).warnings())
                .satisfiesExactly(
                        raft -> assertThat(raft).contains("members", "n1 at 0.0.0.0:50061/", "the others can reach"),
                        api -> assertThat(api).contains("members", "n2 at 10.0.0.2:50061/localhost:50051"));
        String named = "n1=db:50061/localhost:50051,n2=db:50062/localhost:50052";
        for (String oneMachine : new String[] {MEMBERS, named}) {
            assertThat(config(Map.of(Setting.MEMBERS, oneMachine, Setting.INSECURE, "true"))
                            .warnings())
                    .as(oneMachine)
                    .isEmpty();
        }
        refused(
                Map.of(Setting.MEMBERS, "n1=a:50061/0.0.0.0:50051,n2=b:50061/0.0.0.0:50051"),
                "0.0.0.0:50051 twice",
                "the others can reach");
        refused(Map.of(Setting.MEMBERS, MEMBERS, Setting.RAFT_ADDR, "0.0.0.0:50061"), "omit raft.addr");
    }

    /** Ready it is, and what other members send on to it does not arrive. */
    @Test
    void anAddressAtWhichTheOthersDoNotCallIsTold() {
        String elsewhere = "n1=10.0.0.1:50061/10.0.0.1:50051,n2=10.0.0.2:50061/10.0.0.2:50051";

        assertThat(listening(MEMBERS, "127.0.0.1:6000"))
                .singleElement()
                .asString()
                .contains("addr", "127.0.0.1:6000", "to connect to 127.0.0.1:50051");
        assertThat(listening(elsewhere, "127.0.0.1:50051"))
                .singleElement()
                .asString()
                .contains("to connect to 10.0.0.1:50051");
        assertThat(listening(MEMBERS, "localhost:50051")).isEmpty();
        assertThat(listening(elsewhere, "0.0.0.0:50051")).isEmpty();
    }

    private static List<String> listening(String members, String address) {
        return config(Map.of(Setting.MEMBERS, members, Setting.ADDR, address, Setting.INSECURE, "true"))
                .warnings();
    }

    @Test
    void contradictionsAreRefused() {
        refused(Map.of(Setting.MEMBERS, MEMBERS, Setting.USE_MEMORY, "1"), "use.memory");
        refused(Map.of(Setting.MEMBERS, MEMBERS, Setting.RAFT_ADDR, "127.0.0.1:1"), "raft.addr", "127.0.0.1:50061");
        refused(
                Map.of(Setting.ELECTION_TIMEOUT_MIN_MS, "2000", Setting.ELECTION_TIMEOUT_MAX_MS, "1000"),
                "election.timeout.min.ms");
    }

    @Test
    void memoryIsOffForEmptyZeroAndFalse() {
        for (String off : new String[] {"", "0", "false"}) {
            assertThat(config(Map.of(Setting.USE_MEMORY, off)).isInMemory()).isFalse();
        }
        for (String on : new String[] {"1", "true"}) {
            assertThat(config(Map.of(Setting.USE_MEMORY, on)).isInMemory()).isTrue();
        }
    }

    @Test
    void limitsMayBeStricterThanTheClusters() {
        NodeConfig config = config(Map.of(Setting.VALUE_BYTES_MAX, "10", Setting.TX_TIMEOUT_MS, "50"));

        assertThat(config.limits().core().valueBytesMax()).isEqualTo(10);
        assertThat(config.limits().txTimeout()).isEqualTo(Duration.ofMillis(50));
    }

    @Test
    void turningFsyncOffIsToldToChangeNothing() {
        assertThat(config(Map.of(Setting.FSYNC_ON_COMMIT, "0")).warnings())
                .singleElement()
                .asString()
                .contains("fsync.on.commit");
    }

    @Test
    void ambiguousAmountsAreRejectedWithBothReadings() {
        refused(
                Map.of(java.util.Objects.requireNonNull(Setting.ofKey("call.timeout.ms")), "1M"),
                "call.timeout.ms",
                "1mo for months",
                "1m for minutes");
        refused(Map.of(Setting.AUDIT_FILE_BYTES_MAX, "1,5GB"), "audit.file.bytes.max", "1.5GB or 15GB");
    }
}
