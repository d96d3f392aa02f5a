package io.statehouse.spring;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.runs.DeclaredCall;
import io.statehouse.client.runs.Guard;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * The properties of the starter. {@code META-INF/spring-configuration-metadata.json} describes them. The TLS configuration and
 * the connection settings that are not set come from the variables of {@link ClientOptions#fromEnvironment}.
 */
@ConfigurationProperties("statehouse")
record StatehouseSettings(
        @Nullable List<String> addresses,
        @Nullable String local,
        @Nullable String namespace,
        @Nullable String token,
        @DurationUnit(ChronoUnit.SECONDS) @Nullable Duration timeout,
        @Nullable String name,
        @Nullable URI dashboard,

        @DurationUnit(ChronoUnit.SECONDS) @DefaultValue("15s")
        Duration lease,

        @DurationUnit(ChronoUnit.SECONDS) @DefaultValue("30s")
        Duration claim,

        @DefaultValue("false") boolean test,
        @DefaultValue Mcp mcp) {
    private static final int DASHBOARD_PORT = 3030;

    record Mcp(
            @Nullable String anonymous,

            @DurationUnit(ChronoUnit.SECONDS) @DefaultValue("3s")
            Duration timeout) {}

    /** There is no default node: an application that silently used another ledger would pay again. */
    ClientOptions options(Map<String, String> environment, LocalNode node) {
        if (test) {
            return ClientOptions.of(node.address())
                    .namespace(node.testNamespace)
                    .callTimeout(Duration.ofMinutes(1));
        }
        boolean hasAddresses = addresses != null && !addresses.isEmpty();
        boolean hasVariable = StringUtils.hasText(environment.get("STATEHOUSE_ADDRESS"));
        boolean isLocal = StringUtils.hasText(local);
        Assert.state(
                isLocal || hasAddresses || hasVariable,
                "Statehouse has no node; set statehouse.addresses, or statehouse.local=./state for development");
        Assert.state(
                !isLocal || !(hasAddresses || hasVariable),
                "statehouse.local is set together with statehouse.addresses or STATEHOUSE_ADDRESS; remove one, or set it to an empty value");
        ClientOptions options = isLocal ? ClientOptions.of(node.address()) : ClientOptions.fromEnvironment(environment);
        if (addresses != null && hasAddresses) {
            options = options.endpoints(addresses);
        }
        if (namespace != null) {
            options = options.namespace(namespace);
        }
        if (token != null) {
            options = options.access(options.access().token(token));
        }
        return timeout == null ? options : options.callTimeout(timeout);
    }

    /** Returns the dashboard's page of an approval, without its ID. With credentials, a caller could approve its own call. */
    String approvalsUrl(ClientOptions options, LocalNode node) {
        String host = options.endpoints().get(0).replaceFirst(":\\d+$", "");
        URI base = dashboard == null
                ? URI.create("http://" + host + ":" + node.httpPort().orElse(DASHBOARD_PORT))
                : dashboard;
        Assert.state(
                base.getRawAuthority() != null,
                "statehouse.dashboard is not an HTTP URL, such as https://statehouse.example.org/ui/");
        return base.getScheme() + "://" + base.getRawAuthority().replaceFirst(".*@", "")
                + base.getRawPath().replaceFirst("(/ui)?/*$", "") + "/ui/approvals?ns="
                + URLEncoder.encode(options.namespace(), StandardCharsets.UTF_8) + "&id=";
    }

    DeclaredCall applyTo(DeclaredCall call) {
        Guard guard = call.guard().claim(claim);
        return new DeclaredCall(
                call.function(),
                test ? guard.settleAfter(Duration.ofMillis(1)) : guard,
                call.arguments(),
                call.notes(),
                call.labels(),
                call.isServed());
    }
}
