package io.statehouse.springai;

import io.statehouse.client.ClientOptions;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.convert.DurationUnit;

/**
 * Connection settings. The TLS configuration and any settings that are not set come from the environment variables of
 * {@link ClientOptions#fromEnvironment}.
 *
 * @param addresses comma-separated {@code host:port} addresses of one or more nodes
 * @param namespace the namespace of the application
 * @param token the access token
 * @param timeout the timeout of a call, including retries; a plain number means seconds, as in {@code STATEHOUSE_TIMEOUT}
 */
@ConfigurationProperties("statehouse")
public record StatehouseProperties(
        @Nullable String addresses,
        @Nullable String namespace,
        @Nullable String token,
        @DurationUnit(ChronoUnit.SECONDS) @Nullable Duration timeout) {
    ClientOptions options(Map<String, String> environment) {
        ClientOptions options = ClientOptions.fromEnvironment(environment);
        if (addresses != null) {
            options = options.endpoints(List.of(addresses));
        }
        if (namespace != null) {
            options = options.namespace(namespace);
        }
        if (token != null) {
            options = options.access(options.access().token(token));
        }
        return timeout == null ? options : options.callTimeout(timeout);
    }
}
