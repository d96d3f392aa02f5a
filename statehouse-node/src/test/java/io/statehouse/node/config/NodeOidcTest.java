package io.statehouse.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeOidcTest {
    @Test
    void groupsMapToGrants() {
        NodeOidc oidc = with(
                Setting.OIDC_GRANTS,
                "Help Desk = approver(refund, cancel):shop, reader:*; cn=sre,dc=org=admin:a:b reader:c; Help Desk=writer:notes;");

        assertThat(oidc.grants())
                .isEqualTo(Map.of(
                        "Help Desk",
                                List.of(
                                        new Grant(Role.APPROVER, "shop", List.of("refund", "cancel")),
                                        new Grant(Role.READER, "*"),
                                        new Grant(Role.WRITER, "notes")),
                        "cn=sre,dc=org", List.of(new Grant(Role.ADMIN, "a:b"), new Grant(Role.READER, "c"))));
    }

    @Test
    void bothClientsAndFurtherAudiencesAreAccepted() {
        assertThat(with(Setting.OIDC_DEVICE_CLIENT_ID, "cli").audiences()).containsOnly("web", "cli");
        assertThat(with(Setting.OIDC_AUDIENCE, "api://a, b").audiences()).containsOnly("web", "api://a", "b");
    }

    @Test
    void issuerMayBeOnLoopbackOrGivenAsItsDiscoveryUrl() {
        assertThat(with(Setting.OIDC_ISSUER, "http://[::1]:8080/realms/a" + NodeOidc.DISCOVERY)
                        .issuer())
                .isEqualTo("http://[::1]:8080/realms/a");
    }

    @Test
    void secretIsNotPrinted() {
        assertThat(with(Setting.OIDC_CLIENT_SECRET, "hush").toString()).doesNotContain("hush");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            OIDC_ISSUER               | http://id.example.org   | use an https URL
            OIDC_ISSUER               | id.example.org          | use an https URL
            OIDC_ISSUER               | https://{tenant}/v2.0   | not a URL
            OIDC_ISSUER               | ''                      | without oidc.issuer
            AUTH                      | false                   | auth is off
            OIDC_CLIENT_ID            | ''                      | without oidc.client.id
            OIDC_DEVICE_CLIENT_SECRET | hush                    | without oidc.device.client.id
            OIDC_CA                   | missing.pem             | missing.pem
            OIDC_GRANTS               | ''                      | without oidc.grants
            OIDC_GRANTS               | a=reader:x,b=admin:y    | semicolons
            OIDC_GRANTS               | a=reader:x,y            | is not ROLE:NAMESPACE
            OIDC_GRANTS               | a=king:x                | the roles are
            OIDC_GRANTS               | a=approver():x          | invalid list of tools
            OIDC_GRANTS               | a=operator(refund):x    | invalid list of tools
            """)
    void mistakeFailsStartup(Setting setting, String value, String message) {
        assertThatThrownBy(() -> with(setting, value))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    private static NodeOidc with(Setting setting, String value) {
        var flags = new EnumMap<>(Map.of(
                Setting.AUTH,
                "true",
                Setting.OIDC_ISSUER,
                "https://id.example.org",
                Setting.OIDC_CLIENT_ID,
                "web",
                Setting.OIDC_GRANTS,
                "all=reader:*"));
        flags.put(setting, value);
        return Objects.requireNonNull(NodeOidc.from(Settings.resolve(flags, Map.of(), null)));
    }
}
