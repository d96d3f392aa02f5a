package io.statehouse.cli.command;

import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.input.UsageError;
import io.statehouse.client.Access;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Timeline;
import io.statehouse.client.Tls;
import io.statehouse.client.Transport;
import io.statehouse.proto.text.Quotes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The root command, with the options that every command accepts before or after its name. */
@Command(
        name = "statehousectl",
        description = "Talks to a Statehouse cluster.",
        versionProvider = ClientVersion.class,
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  statehousectl put ada plan '{\"step\": 1}'",
            "  statehousectl get ada plan --pretty",
            "  statehousectl replay ada --json",
            "  statehousectl --address node1:50051,node2:50051 cluster status",
            "",
            "Exit codes: 0 done, 1 refused, unreachable or missing, 130 interrupted.",
            "Data goes to stdout, everything else to stderr. Put -- before ids that begin with -."
        })
public final class GlobalOptions {
    /** Variables that hold the node addresses, in order of precedence. */
    private static final List<String> ADDRESS_VARIABLES =
            List.of("STATEHOUSE_ADDRESS", "STATEHOUSE_ADDR", "STATEHOUSE_URL");

    private static final Pattern TLS_SCHEME = Pattern.compile("\\b(https|grpcs)://", Pattern.CASE_INSENSITIVE);

    /** Without a timeout option, an address where nothing listens fails after this time. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show this help.")
    boolean isHelpWanted;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Show the version of statehousectl itself.")
    boolean isVersionWanted;

    @Option(
            names = "--address",
            paramLabel = "HOST:PORT[,...]",
            scope = ScopeType.INHERIT,
            description = {
                "Node addresses. One is enough; list all for failover.",
                "Default: $STATEHOUSE_ADDRESS or $STATEHOUSE_ADDR, else the API address of"
                        + " $STATEHOUSE_NODE_ID in $STATEHOUSE_MEMBERS, else localhost:50051."
            })
    public String address = "";

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            description = "The namespace to work in. Default: $STATEHOUSE_NAMESPACE, else default.")
    String namespace = "";

    @Option(
            names = "--timeline",
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            description = "The timeline of the namespace to work on. Default: $STATEHOUSE_TIMELINE, else main.")
    @Nullable
    String timeline;

    @Option(names = "--tls", scope = ScopeType.INHERIT, description = "Use TLS. Default: $STATEHOUSE_TLS, else no.")
    boolean isTls;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "Use TLS, and trust these certificate authorities (PEM). Default: $STATEHOUSE_TLS_CA.")
    @Nullable
    Path tlsCa;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "Use TLS with this client certificate (PEM). Default: $STATEHOUSE_TLS_CERT.")
    @Nullable
    Path tlsCert;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "The certificate's key (PEM). Default: $STATEHOUSE_TLS_KEY.")
    @Nullable
    Path tlsKey;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description =
                    "Authenticate with the token in this file. Default: $STATEHOUSE_TOKEN or $STATEHOUSE_TOKEN_FILE, else the saved login.")
    @Nullable
    Path tokenFile;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            scope = ScopeType.INHERIT,
            description = "How long one call may take, retries included: 10, 2.5s, 500ms. "
                    + "Default: $STATEHOUSE_TIMEOUT, else 10s.")
    String timeout = "";

    @Option(
            names = "--read",
            paramLabel = "FRESHNESS",
            scope = ScopeType.INHERIT,
            description = {
                "How fresh reads must be: linearizable (sees every acknowledged commit; the default),",
                "at-least:COMMIT_TS (sees at least that commit), local (whatever the node has)."
            })
    String read = "linearizable";

    @Option(
            names = "--json",
            scope = ScopeType.INHERIT,
            description = "Print JSON: one object, or one object per line where events or entries are listed.")
    boolean isJson;

    @Option(
            names = {"-q", "--quiet"},
            scope = ScopeType.INHERIT,
            description = "Print only data and errors.")
    boolean isQuiet;

    @Option(names = "--no-color", scope = ScopeType.INHERIT, description = "Disable colors. Also: $NO_COLOR.")
    boolean isColorless;

    /** Returns the client options from the environment, overridden by the command line. */
    public ClientOptions clientOptions(Map<String, String> environment) {
        // The process exits with its client, and gRPC's shared threads would delay that.
        ClientOptions options = ClientOptions.fromEnvironment(withoutOverruled(environment))
                .transport(Transport.OWN_THREADS)
                .memberDiscovery(false);
        boolean isNamed = !address.isEmpty()
                || ADDRESS_VARIABLES.stream()
                        .anyMatch(name -> !variable(environment, name).isEmpty());
        String nodes = isNamed ? address : nodeHere(environment);
        if (!nodes.isEmpty()) {
            options = options.endpoints(List.of(nodes));
        }
        if (!namespace.isEmpty()) {
            options = options.namespace(namespace);
        }
        if (!timeout.isEmpty()) {
            options = options.callTimeout(OptionValues.duration(timeout, "--timeout"));
        } else if (environment.getOrDefault("STATEHOUSE_TIMEOUT", "").isBlank()) {
            options = options.connectTimeout(CONNECT_TIMEOUT);
        }
        Access access = access(options.access());
        return options.access(tokenFile == null ? access : access.tokenOf(tokenFile));
    }

    /**
     * Returns the member API address of the node that this environment configures, as in a container, or an empty
     * string if it is unknown. A node without an explicit listen address listens there, not on localhost.
     */
    static String nodeHere(Map<String, String> environment) {
        String self = variable(environment, "STATEHOUSE_NODE_ID");
        for (String member : variable(environment, "STATEHOUSE_MEMBERS").split(",", -1)) {
            int equals = member.indexOf('=');
            int slash = member.indexOf('/');
            if (equals > 0
                    && slash > equals
                    && member.substring(0, equals).strip().equals(self)) {
                return member.substring(slash + 1).strip();
            }
        }
        return "";
    }

    private static String variable(Map<String, String> environment, String name) {
        return Quotes.without(environment.getOrDefault(name, ""));
    }

    /**
     * Removes variables that options override, so that they are not validated: a file that one names may be missing or
     * unreadable.
     */
    private Map<String, String> withoutOverruled(Map<String, String> environment) {
        Map<String, String> rest = new HashMap<>(environment);
        if (!address.isEmpty()) {
            overruleAddress(rest);
        }
        if (!timeout.isEmpty()) {
            rest.remove("STATEHOUSE_TIMEOUT");
        }
        if (tokenFile != null) {
            rest.keySet().removeAll(List.of("STATEHOUSE_TOKEN", "STATEHOUSE_TOKEN_FILE"));
        }
        return rest;
    }

    /** Removes the address variables, but keeps TLS if they required it, so that no token is sent in plaintext. */
    private static void overruleAddress(Map<String, String> variables) {
        String overruled = "";
        for (String name : ADDRESS_VARIABLES) {
            String text = variable(variables, name);
            overruled = overruled.isEmpty() ? text : overruled;
            variables.remove(name);
        }
        if (TLS_SCHEME.matcher(overruled).find()) {
            variables.put("STATEHOUSE_TLS", "true");
        }
    }

    public String timeline(Map<String, String> environment) {
        if ("".equals(timeline)) {
            // An unset shell variable expands to this, and a write meant for a timeline would go to main.
            throw new UsageError("--timeline is ''; specify a timeline, or omit the option to use main");
        }
        String named = timeline == null ? variable(environment, "STATEHOUSE_TIMELINE") : timeline;
        return named.isEmpty() ? Timeline.MAIN : named;
    }

    private Access access(Access given) {
        Tls before = given.tls();
        if (before == null && !isTls && tlsCa == null && tlsCert == null && tlsKey == null) {
            return given;
        }
        return given.tls(new Tls(
                or(tlsCa, before == null ? null : before.authorities()),
                or(tlsCert, before == null ? null : before.certificate()),
                or(tlsKey, before == null ? null : before.key())));
    }

    private static @Nullable Path or(@Nullable Path typed, @Nullable Path otherwise) {
        return typed == null ? otherwise : typed;
    }
}
