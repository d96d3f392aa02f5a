package io.statehouse.cli.agent;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.InputText;
import io.statehouse.cli.output.UnwrittenException;
import io.statehouse.client.Json;
import io.statehouse.proto.text.TextInput;
import io.statehouse.proto.text.UnreadableTextException;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

@Command(
        name = "mcp",
        description = "Serves the Model Context Protocol on stdin and stdout, for desktop agents, until stdin ends.",
        footer = {
            "",
            "Example:",
            "  statehousectl mcp --namespace team",
            "In the configuration of an agent:",
            "  {\"mcpServers\": {\"statehouse\": {\"command\": \"statehousectl\", \"args\": [\"mcp\"]}}}"
        })
public final class McpCommand extends CliCommand {
    private static final int PARSE_ERROR = -32700;

    @Override
    public void run() throws IOException {
        session.enableMemberDiscovery();
        try (var bridge = session.client().agentLayer().mcp(this::print)) {
            var in = TextInput.of(session.in(), "stdin");
            for (String message = next(in); message != null; message = next(in)) {
                bridge.take(message);
            }
        }
    }

    /**
     * Returns the next line, or null at the end of input. A line that is not valid UTF-8 would be stored corrupted, so
     * it is skipped and the client receives a parse error.
     */
    private @Nullable String next(TextInput in) throws IOException {
        while (true) {
            try {
                return in.nextLine(InputText.LINE_BYTES_MAX);
            } catch (UnreadableTextException e) {
                Map<String, Object> error = Map.of("code", PARSE_ERROR, "message", String.valueOf(e.getMessage()));
                print("{\"jsonrpc\":\"2.0\",\"error\":" + Json.of(error).text() + "}");
            }
        }
    }

    /** Synchronized because responses arrive on other threads. */
    private synchronized void print(String message) {
        try {
            session.output().rawLine(message);
            session.output().flush();
        } catch (UnwrittenException e) {
            // The client has closed stdout, so stdin is about to end too.
        }
    }
}
