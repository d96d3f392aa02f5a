package io.statehouse.node.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The configuration of the agent layer; {@link Setting} describes each field. */
public record NodeAgents(
        boolean isStrict,
        List<String> hosts,
        List<String> origins,
        boolean hasMcp,
        boolean isDashboardReadOnly,
        String traceUrl,
        NodeReducers reducers) {
    /** The value of http.mcp that enables MCP only if HTTP listens on loopback. */
    private static final String LOCAL = "local";

    public NodeAgents {
        hosts = List.copyOf(hosts);
        origins = List.copyOf(origins);
    }

    static NodeAgents from(Settings settings) {
        return new NodeAgents(
                settings.isOn(Setting.AGENT_STRICT),
                list(settings.text(Setting.HTTP_HOSTS), BrowserNames::host),
                list(settings.text(Setting.HTTP_ORIGINS), BrowserNames::origin),
                hasMcp(settings),
                settings.isOn(Setting.HTTP_DASHBOARD_READONLY),
                traceUrl(settings),
                NodeReducers.from(settings));
    }

    private static String traceUrl(Settings settings) {
        String template = settings.text(Setting.HTTP_DASHBOARD_TRACE_URL);
        if (!template.isEmpty() && !template.matches("(?i:https?)://[^/?#@\\s]+[/?#].*\\{trace_id}.*")) {
            throw new ConfigException(settings.name(Setting.HTTP_DASHBOARD_TRACE_URL)
                    + " must be an http or https URL with {trace_id} and without credentials, not " + template
                    + "; use, for example, https://jaeger.example.org/trace/{trace_id}");
        }
        return template;
    }

    private static boolean hasMcp(Settings settings) {
        return settings.text(Setting.HTTP_MCP).equalsIgnoreCase(LOCAL)
                ? Addresses.of(settings, Setting.HTTP_ADDR).isLoopback()
                : settings.isOn(Setting.HTTP_MCP);
    }

    private static List<String> list(String text, Function<String, Optional<String>> form) {
        return BrowserNames.parts(text).stream()
                .map(form)
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns a warning for each invalid host or origin. */
    static List<String> warnings(Settings settings) {
        List<String> warnings = new ArrayList<>();
        for (String part : BrowserNames.parts(settings.text(Setting.HTTP_HOSTS))) {
            if (BrowserNames.host(part).isEmpty()) {
                warnings.add(settings.name(Setting.HTTP_HOSTS) + " contains " + part
                        + ", which is not a host name; use n1.example.org, or *.example.org for all subdomains");
            }
        }
        for (String part : BrowserNames.parts(settings.text(Setting.HTTP_ORIGINS))) {
            if (BrowserNames.origin(part).isEmpty()) {
                warnings.add(settings.name(Setting.HTTP_ORIGINS) + " contains " + part
                        + ", which is not an origin; use https://app.example.org, or * for all");
            }
        }
        return warnings;
    }
}
