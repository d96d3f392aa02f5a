package io.statehouse.cli.command;

import io.statehouse.cli.credentials.BrowserLauncher;
import io.statehouse.cli.credentials.Credentials;
import io.statehouse.cli.input.Moment;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.Output;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Read;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.Timeline;
import io.statehouse.proto.file.FileProblem;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi;

/** Shared state of one run of statehousectl: the parsed options, the output, and a lazily created client. */
public final class CommandContext implements AutoCloseable {
    private final CommandEnvironment process;
    private final GlobalOptions options = new GlobalOptions();
    private @Nullable ClientOptions clientOptions;
    private @Nullable StatehouseClient connection;
    /** The view of the connection on the selected timeline. */
    private @Nullable StatehouseClient client;

    private @Nullable Credentials credentials;
    private @Nullable Path savedToken;
    private boolean isLongRunning;
    private @Nullable Output output;

    public CommandContext(CommandEnvironment process) {
        this.process = process;
    }

    public GlobalOptions options() {
        return options;
    }

    public boolean isJson() {
        return options.isJson;
    }

    public Read read() {
        return OptionValues.read(options.read);
    }

    /** Returns the read options as of a commit_ts or time, or for the latest state if {@code when} is empty. */
    public Read read(String when) {
        return when.isEmpty() ? read() : Moment.parse(when).of(read());
    }

    public InputStream in() {
        return process.in();
    }

    /** Returns the output, which is created on first use because it depends on the parsed options. */
    public Output output() {
        if (output == null) {
            output = new Output(process.out(), process.err(), options.isQuiet, isColored());
        }
        return output;
    }

    private boolean isColored() {
        boolean isForbidden = options.isColorless || process.environment().containsKey("NO_COLOR");
        return !isForbidden && Ansi.AUTO.enabled();
    }

    /** Returns the client options. They are cached because the token file may be a pipe, such as {@code <(...)}. */
    public ClientOptions clientOptions() {
        if (clientOptions == null) {
            try {
                clientOptions = options.clientOptions(process.environment());
            } catch (IllegalArgumentException e) {
                throw new UsageError(String.valueOf(e.getMessage()), e);
            }
        }
        return clientOptions;
    }

    public BrowserLauncher browser() {
        return new BrowserLauncher(process.environment(), process.isTerminal().getAsBoolean());
    }

    /** Returns the client options with the saved sign-in, unless the command was given a token. */
    public ClientOptions signedInOptions() {
        ClientOptions given = clientOptions();
        if (savedToken == null && given.access().token() == null) {
            try {
                savedToken = credentials().tokenFile();
            } catch (IOException e) {
                throw new UsageError("cannot read the saved sign-ins: " + FileProblem.of(e), e);
            }
        }
        return savedToken == null ? given : given.access(given.access().tokenOf(savedToken));
    }

    public Credentials credentials() {
        if (credentials == null) {
            credentials = new Credentials(process.environment(), clientOptions(), output()::remark);
        }
        return credentials;
    }

    /** The nodes of {@code --address}, each {@code host:port}. */
    public List<String> endpoints() {
        return clientOptions().endpoints().stream()
                .map(endpoint -> endpoint.substring(endpoint.lastIndexOf('/') + 1))
                .toList();
    }

    /** Returns a hint for error messages if the address came from a variable that may be meant for a node. */
    String whereTheAddressIsFrom() {
        return isFromListenAddress()
                ? "; the address comes from $STATEHOUSE_ADDR, a node's listen address; set"
                        + " $STATEHOUSE_ADDRESS to override it"
                : "";
    }

    private boolean isFromListenAddress() {
        var environment = process.environment();
        return options.address.isEmpty()
                && environment.getOrDefault("STATEHOUSE_ADDRESS", "").isBlank()
                && !environment.getOrDefault("STATEHOUSE_ADDR", "").isBlank();
    }

    /**
     * Enables member discovery, so that a long-running command survives the loss of the configured nodes. Call this
     * before the first request.
     */
    public void enableMemberDiscovery() {
        isLongRunning = true;
    }

    /** Overrides {@code --namespace}. Call this before the first request. */
    public void worksIn(String namespace) {
        clientOptions = clientOptions().namespace(namespace);
    }

    public StatehouseClient client() {
        return client == null ? connect(signedInOptions().memberDiscovery(isLongRunning)) : client;
    }

    /** Calls a read-only agent method that is not part of the typed contract, and returns its JSON result. */
    public String query(String method, Map<String, ? extends @Nullable Object> params) {
        return client().agentLayer().query(method, params).text();
    }

    /**
     * Returns a client for checking the health of one node. In a node's own environment, it also tries the node's
     * member address, because the certificate may not cover localhost.
     */
    public StatehouseClient clientOfOneNode() {
        ClientOptions how = clientOptions();
        String own = isFromListenAddress() ? GlobalOptions.nodeHere(process.environment()) : "";
        return connect(own.isEmpty() ? how : how.endpoints(List.of(String.join(",", how.endpoints()), own)));
    }

    private StatehouseClient connect(ClientOptions how) {
        connection = StatehouseClient.connect(how);
        client = connection.onTimeline(timeline());
        return client;
    }

    private String timeline() {
        return options.timeline(process.environment());
    }

    /** Returns the commit_ts that created the selected timeline, which identifies it uniquely; 0 for main. */
    public long timelineMadeBy() {
        return timeline().equals(Timeline.MAIN)
                ? 0
                : client().timelines().get(timeline()).createdTs();
    }

    /** Throws if a timeline other than main is selected. */
    public void requireMain() {
        if (!timeline().equals(Timeline.MAIN)) {
            throw new UsageError("--timeline is '" + timeline() + "'; this command supports only the main timeline");
        }
    }

    public String namespace() {
        return clientOptions().namespace();
    }

    /** Returns whether the program may be running interactively. */
    // Some Java releases always return a console. Progress is then printed in non-interactive runs too.
    @SuppressWarnings("SystemConsoleNull")
    boolean isWatched() {
        return System.console() != null;
    }

    /** Asks a question in a terminal, and returns whether the answer was yes. Without a terminal, returns true. */
    public boolean confirms(String question) throws IOException {
        if (!process.isTerminal().getAsBoolean()) {
            return true;
        }
        output().prompt(question + " [y/N]");
        String answer = new BufferedReader(new InputStreamReader(in(), StandardCharsets.UTF_8)).readLine();
        return answer != null && List.of("y", "yes").contains(answer.strip().toLowerCase(Locale.ROOT));
    }

    public boolean wantsStackTraces() {
        return process.isDebugging();
    }

    @Override
    public void close() {
        if (credentials != null) {
            credentials.close();
        }
        if (connection != null) {
            connection.close();
        }
    }
}
