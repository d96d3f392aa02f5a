package io.statehouse.node.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No test here opens a connection. */
class ProxyRulesTest {
    private static final URI TLS = URI.create("https://s3.corp.test");
    private static final URI PLAIN = URI.create("http://s3.corp.test");

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            .corp.test                 ; s3.corp.test      ; true
            .corp.test                 ; corp.test         ; true
            corp.test                  ; a.s3.CORP.test    ; true
            *.corp.test                ; s3.corp.test      ; true
            corp.test                  ; megacorp.test     ; false
            .corp.test                 ; corp.test.example ; false
            localhost, .corp.test,     ; s3.corp.test      ; true
            localhost,,                ; s3.corp.test      ; false
            *                          ; s3.corp.test      ; true
            s3.corp.test:9000          ; s3.corp.test:9000 ; true
            s3.corp.test:9000          ; s3.corp.test      ; false
            192.0.2.*                  ; 192.0.2.7         ; true
            192.0.2.0/25               ; 192.0.2.127       ; true
            192.0.2.0/25               ; 192.0.2.128       ; false
            192.0.2.0/25               ; s3.corp.test      ; false
            ::1                        ; [::1]:9000        ; true
            2001:db8::/32              ; [2001:db8::5]     ; true
            """)
    void noProxyExemptsHostsDomainsAndNetworks(String noProxy, String host, boolean isDirect) throws IOException {
        var rules = new ProxyRules(Map.of("HTTPS_PROXY", "proxy.test:3128", "NO_PROXY", noProxy));

        assertThat(rules.select(URI.create("https://" + host)) == null).isEqualTo(isDirect);
    }

    @Test
    void schemeSelectsTheVariable() throws IOException {
        var both = new ProxyRules(Map.of(
                "https_proxy", "http://ada:p%40ss@tls_proxy:1/", "HTTPS_PROXY", "other:9", "HTTP_PROXY", "plain"));

        assertThat(both.select(TLS)).isEqualTo(new ProxyRules.Server("tls_proxy", 1, "ada:p@ss"));
        assertThat(both.select(PLAIN)).isEqualTo(new ProxyRules.Server("plain", 80, null));
        assertThat(new ProxyRules(Map.of("HTTPS_PROXY", "tls:1")).select(PLAIN)).isNull();
        assertThat(new ProxyRules(Map.of("HTTP_PROXY", "plain:2", "HTTPS_PROXY", "")).select(TLS))
                .hasToString("plain:2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "socks5://ada:secret@proxy.test",
                "http://ada:secret%@proxy.test",
                "http://ada:secret@proxy.test:99999",
                "http://ada:secret/x@proxy.test"
            })
    void invalidProxyIsNamedWithoutItsPassword(String value) {
        assertThatIOException()
                .isThrownBy(() -> new ProxyRules(Map.of("HTTPS_PROXY", value)).select(TLS))
                .withMessageStartingWith("HTTPS_PROXY is not the URL of an HTTP proxy")
                .withMessageNotContaining("secret");
    }
}
