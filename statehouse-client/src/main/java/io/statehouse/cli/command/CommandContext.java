package io.statehouse.cli.command;

import io.statehouse.cli.input.Moment;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.Output;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Read;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.Timeline;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi;

/** What one run of statehousectl shares: its options once they are parsed, its output, its client once it is needed. */
public final class CommandContext implements AutoCloseable {
    private final CommandEnvironment process;
    private final GlobalOptions options = new GlobalOptions();
    private @Nullable ClientOptions clientOptions;
    private @Nullable StatehouseClient connection;
    /** On the timeline that was named. */
    private @Nullable StatehouseClient client;

    private boolean isLasting;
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

    /** The same as of a moment; "" = now. */
    public Read read(String when) {
        return when.isEmpty() ? read() : Moment.parse(when).of(read());
    }

    public InputStream in() {
        return process.in();
    }

    /** Decided at its first use, when the options are known. */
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

    /** Made at its first use and not again: a token file may be a pipe, as {@code <(...)} is. */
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

    /** The nodes of {@code --address}, each {@code host:port}. */
    public List<String> endpoints() {
        return clientOptions().endpoints().stream()
                .map(endpoint -> endpoint.substring(endpoint.lastIndexOf('/') + 1))
                .toList();
    }

    /** A remark on the address, if it may have been exported for a node and not for this program. */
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

    /** Said before the first call of a command that goes on until Ctrl-C: it is to outlive the nodes that were named. */
    public void willLast() {
        isLasting = true;
    }

    /** Said before the first call of a command that names its namespace otherwise than by {@code --namespace}. */
    public void worksIn(String namespace) {
        clientOptions = clientOptions().namespace(namespace);
    }

    public StatehouseClient client() {
        return client == null ? connect(clientOptions().memberDiscovery(isLasting)) : client;
    }

    /** Calls a read-only agent method that is not part of the typed contract, and returns its JSON result. */
    public String query(String method, Map<String, ? extends @Nullable Object> params) {
        return client().agentLayer().query(method, params).text();
    }

    /**
     * The client of a command that asks one node whether it serves. Where the variables are those of a node, it is also called
     * where the other members call it: its certificate may lack localhost.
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

    /** The commit that made the timeline that is worked on, and no other; 0 = main. */
    public long timelineMadeBy() {
        return timeline().equals(Timeline.MAIN)
                ? 0
                : client().timelines().get(timeline()).createdTs();
    }

    /** Said by a command that opens clients of its own. */
    public void requireMain() {
        if (!timeline().equals(Timeline.MAIN)) {
            throw new UsageError("--timeline is '" + timeline() + "'; this command supports only the main timeline");
        }
    }

    public String namespace() {
        return clientOptions().namespace();
    }

    /** Whether a person may be looking on. */
    // Some releases of Java have a console always; then a remark is printed although no person reads it.
    @SuppressWarnings("SystemConsoleNull")
    boolean isWatched() {
        return System.console() != null;
    }

    public boolean wantsStackTraces() {
        return process.isDebugging();
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
        }
    }
}
