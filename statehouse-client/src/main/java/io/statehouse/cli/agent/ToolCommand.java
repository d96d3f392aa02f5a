package io.statehouse.cli.agent;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.InputText;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonText;
import io.statehouse.cli.output.ShellWord;
import io.statehouse.client.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tool}: what became of the tool calls of agents. */
@Command(
        name = "tool",
        description = "Lists and shows tool calls, and reconciles those whose outcome is unknown.",
        subcommands = {ToolCommand.ListAll.class, ToolCommand.Show.class, ToolCommand.Reconcile.class})
public final class ToolCommand {
    @Command(
            name = "list",
            description = "Lists the tool calls of the namespace.",
            footer = {"", "Example:", "  statehousectl tool list --status unknown"})
    static final class ListAll extends CliCommand {
        private static final List<String> STATUSES =
                List.of("running", "succeeded", "failed", "ambiguous", "unknown", "all");

        @Option(
                names = "--status",
                paramLabel = "STATUS",
                description = "running, succeeded, failed, ambiguous (or unknown), or all. Default: all.")
        String status = "all";

        @Override
        public void run() {
            String wanted = status.toLowerCase(Locale.ROOT);
            if (!STATUSES.contains(wanted)) {
                throw new UsageError("--status is '" + status + "'; use one of " + String.join(", ", STATUSES));
            }
            List<String> calls = session.askForAll("tools.list", "calls", Map.of("status", wanted));
            calls.sort(Comparator.comparing(call -> JsonText.text(call, "claimed_at")));
            list(
                    calls,
                    call -> call,
                    "No " + (wanted.equals("all") ? "" : wanted + " ") + "tool calls in namespace '"
                            + session.namespace() + "'",
                    List.of("KEY", "TOOL", "STATUS", "ATTEMPT", "HOLDER", "CLAIMED"),
                    call -> List.of(
                            JsonText.text(call, "key"),
                            JsonText.text(call, "tool"),
                            JsonText.text(call, "status"),
                            JsonText.field(call, "attempt"),
                            JsonText.text(call, "holder"),
                            JsonText.text(call, "claimed_at")));
        }
    }

    @Command(
            name = "show",
            description = "Shows the status and outcome of tool calls.",
            footer = {"", "Example:", "  statehousectl tool show mail-7"})
    static final class Show extends CliCommand {
        @Parameters(
                index = "0..*",
                arity = "1..*",
                paramLabel = "KEY",
                description = "The key under which the tool was called; several are shown one after another.")
        List<String> keys = new ArrayList<>();

        @Override
        public void run() {
            var tools = session.client().agentLayer().tools("statehousectl");
            for (String key : keys) {
                String call = tools.get(key).text();
                if (session.isJson()) {
                    session.output().line(call);
                } else {
                    show(key, call);
                }
            }
        }

        private void show(String key, String call) {
            var output = session.output();
            String status = JsonText.text(call, "status");
            String error = JsonText.text(call, "error");
            String retryAt = JsonText.text(call, "retry_at");
            output.line("Tool call: " + key);
            output.line("Tool: " + JsonText.text(call, "tool"));
            output.line("Status: " + status);
            output.line("Attempt: " + JsonText.field(call, "attempt") + " by " + JsonText.text(call, "holder"));
            if (status.equals("succeeded")) {
                output.line("Output: " + JsonText.field(call, "output"));
            }
            if (!error.isEmpty()) {
                output.line("Error: " + error);
            }
            if (!retryAt.isEmpty()) {
                output.line("Next attempt: not before " + retryAt);
            }
            if (status.equals("ambiguous")) {
                output.remark(
                        "Find out whether it happened, then run: statehousectl tool reconcile " + ShellWord.of(key)
                                + " --namespace " + ShellWord.of(session.namespace()) + " --succeeded, or --failed");
            }
        }
    }

    @Command(
            name = "reconcile",
            description = {
                "Records the outcome of an ambiguous tool call.",
                "Its worker died or reported an unknown outcome, so the call is not retried until you record"
                        + " whether it took effect."
            },
            footer = {
                "",
                "Examples:",
                "  statehousectl tool reconcile mail-7 --succeeded --output '{\"id\": 7}'",
                "  statehousectl tool reconcile mail-7 --failed --error 'not in the outbox'"
            })
    static final class Reconcile extends CliCommand {
        @Parameters(index = "0", paramLabel = "KEY", description = "The key under which the tool was called.")
        String key = "";

        @Option(names = "--succeeded", description = "The call took effect. A retry returns --output.")
        boolean hasSucceeded;

        @Option(
                names = "--failed",
                description =
                        "The call did not take effect. A retry returns --error, or runs the tool if attempts are left.")
        boolean hasFailed;

        @Option(
                names = "--output",
                paramLabel = "JSON|-|@FILE",
                description = "What the tool returned, or - to read stdin, or @FILE. Default: null.")
        @Nullable
        String output;

        @Option(
                names = "--error",
                paramLabel = "TEXT",
                description = "The error message. Default: 'it did not happen'.")
        @Nullable
        String error;

        @Mixin
        AgentWrite write = new AgentWrite();

        @Override
        public void run() throws IOException {
            if (hasSucceeded == hasFailed) {
                throw new UsageError("specify --succeeded or --failed");
            }
            if (hasSucceeded ? error != null : output != null) {
                throw new UsageError("--output requires --succeeded, and --error requires --failed");
            }
            String call = hasSucceeded ? succeeded() : failed();
            answer(call, "Tool call " + key + " has " + JsonText.text(call, "status"));
        }

        private String succeeded() throws IOException {
            Json returned = output == null ? Json.NULL : InputText.argument(output, session.in());
            var tools = session.client().agentLayer().tools("statehousectl");
            return tools.reconcile(write.transactionId, key, returned).text();
        }

        private String failed() {
            String why = error == null ? "it did not happen" : error;
            return write.execute(session, "tools.reconcile", Map.of("key", key, "outcome", "failed", "error", why));
        }
    }
}
