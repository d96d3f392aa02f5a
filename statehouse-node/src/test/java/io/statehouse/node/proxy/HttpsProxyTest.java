package io.statehouse.node.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No test here opens a connection. */
class HttpsProxyTest {
    private static final String PROXY = "ada:secret@proxy.test:3128";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://id.test",
                "https://localhost",
                "https://127.0.0.1:1",
                "https://[::1]",
                "https://id.corp.test"
            })
    void directConnectionGetsNoPassword(URI target) throws IOException {
        var proxy = new HttpsProxy(Map.of("HTTPS_PROXY", PROXY, "HTTP_PROXY", PROXY, "NO_PROXY", ".corp.test"));

        assertThat(proxy.select(target)).containsExactly(Proxy.NO_PROXY);
        assertThat(proxy.authorize(HttpRequest.newBuilder(target)).headers().map())
                .isEmpty();
        assertThat(proxy.hint(target)).isEmpty();
    }

    @Test
    void onlyTheHttpsVariableApplies() throws IOException {
        URI target = URI.create("https://id.test");

        assertThat(new HttpsProxy(Map.of("https_proxy", PROXY)).serverFor(target))
                .hasToString("proxy.test:3128");
        assertThat(new HttpsProxy(Map.of("HTTP_PROXY", PROXY)).serverFor(target))
                .isNull();
    }
}
