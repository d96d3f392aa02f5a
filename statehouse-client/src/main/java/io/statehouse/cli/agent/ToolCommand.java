package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.input.InputText;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.Plural;
import io.statehouse.cli.output.ShellWord;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseException;
import io.statehouse.proto.agent.AgentJson;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.proto.agent.ToolContract;
import io.statehouse.proto.agent.ToolContract.KnownOutcome;
import io.statehouse.proto.agent.ToolContract.ListTools;
import io.statehouse.proto.agent.ToolContract.ReconcileTool;
import io.statehouse.proto.agent.ToolContract.ToolFilter;
import io.statehouse.proto.agent.ToolContract.ToolInfo;
import io.statehouse.proto.agent.ToolContract.ToolPage;
import io.statehouse.proto.agent.ToolContract.ToolStatus;
import io.statehouse.proto.agent.ToolContract.ToolSummary;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tool}: the ledger of tool calls. */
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
        private static final List<String> COLUMNS = List.of("KEY", "TOOL", "STATUS", "ATTEMPT", "HOLDER", "CLAIMED");

        @Option(
                names = "--status",
                paramLabel = "STATUS",
                description = "running, succeeded, failed, unknown (in JSON, ambiguous), or all. Default: all.")
        String status = "all";

        @Override
        public void run() {
            ToolFilter wanted = AgentCalls.word(ToolFilter.class, "--status", status.toLowerCase(Locale.ROOT));
            List<Response<ToolSummary>> calls = AgentCalls.of(session)
                    .allPages(
                            ToolContract.LIST,
                            after -> new ListTools(wanted, null, after),
                            ToolPage::calls,
                            ToolPage::next);
            calls.sort(Comparator.comparing(call -> call.value().claimedAt()));
            list(
                    calls,
                    Response::json,
                    "No " + (wanted == ToolFilter.ALL ? "" : wanted.word() + " ") + "tool calls in namespace '"
                            + session.namespace() + "'",
                    COLUMNS,
                    call -> row(call.value()));
        }

        private static List<String> row(ToolSummary call) {
            return List.of(
                    call.key(),
                    call.tool(),
                    ToolStatusText.of(call.status()),
                    Long.toString(call.attempt()),
                    call.holder(),
                    call.claimedAt());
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
                    show(key, AgentJson.result(ToolContract.GET, call));
                }
            }
        }

        private void show(String key, ToolInfo call) {
            var output = session.output();
            output.line("Tool call: " + key);
            output.line("Tool: " + call.tool());
            output.line("Status: " + ToolStatusText.of(call.status()));
            output.line("Attempt: " + call.attempt() + " by " + call.holder());
            if (call.session() != null) {
                output.line("Session: " + call.session());
            }
            if (call.status() == ToolStatus.SUCCEEDED) {
                output.line("Output: " + call.output().text());
            }
            if (call.error() != null && !call.error().isEmpty()) {
                output.line("Error: " + call.error());
            }
            if (call.retryAt() != null) {
                output.line("Next attempt: not before " + call.retryAt());
            }
            if (call.status() == ToolStatus.AMBIGUOUS) {
                output.remark(
                        "Find out whether it happened, then run: statehousectl tool reconcile " + ShellWord.of(key)
                                + " --namespace " + ShellWord.of(session.namespace()) + " --succeeded, or --failed");
            }
        }
    }

    @Command(
            name = "reconcile",
            description = {
                "Records what happened to calls with an unknown outcome.",
                "The worker of such a call died or could not tell, so it is not retried until you record"
                        + " whether it took effect."
            },
            footer = {
                "",
                "Examples:",
                "  statehousectl tool reconcile mail-7 --succeeded --output '{\"id\": 7}'",
                "  statehousectl tool reconcile mail-7 --failed --error 'not in the outbox'",
                "  statehousectl tool reconcile --all --tool refund --succeeded --yes"
            })
    static final class Reconcile extends CliCommand {
        @Parameters(
                index = "0..*",
                arity = "0..*",
                paramLabel = "KEY",
                description = "The key under which the tool was called; several get the same outcome.")
        List<String> keys = new ArrayList<>();

        @Mixin
        UnknownCalls selection = new UnknownCalls();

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
                throw new UsageError("specify --succeeded or --failed"
                        + (selection.isAll && !selection.isConfirmed
                                ? "; without --yes, the calls are only listed"
                                : ""));
            }
            if (hasSucceeded ? error != null : output != null) {
                throw new UsageError("--output requires --succeeded, and --error requires --failed");
            }
            selection.check(keys);
            if (keys.size() != 1 && !write.transactionId.isEmpty()) {
                throw new UsageError("--txn-id requires exactly one key");
            }
            Json returned = output == null ? Json.NULL : InputText.argument(output, session.in());
            if (keys.size() == 1) {
                String key = keys.get(0);
                report(key, hasSucceeded ? succeeded(key, returned) : reconcile(key, returned, null));
            } else if (!selection.isAll) {
                keys.stream().distinct().forEach(key -> reconcileOneOfMany(key, returned, null));
            } else {
                reconcileAll(selection.find(session), returned);
            }
        }

        /** Each is settled only at the claim that was listed, so that a newer attempt's outcome stays unknown. */
        private void reconcileAll(List<ToolSummary> calls, Json returned) {
            if (selection.isConfirmed && !calls.isEmpty()) {
                calls.forEach(call -> reconcileOneOfMany(call.key(), returned, call.claim()));
                return;
            }
            list(
                    calls,
                    call -> new JsonLine().text("key", call.key()).text("tool", call.tool()),
                    "No selected tool call has an unknown outcome",
                    ListAll.COLUMNS,
                    ListAll::row);
            if (!calls.isEmpty()) {
                session.output()
                        .remark("Nothing was changed. Add --yes to record that " + Plural.of(calls.size(), "call")
                                + (hasSucceeded ? " took effect" : " had no effect; waiting runs then execute theirs"));
            }
        }

        private void reconcileOneOfMany(String key, Json returned, @Nullable Long claim) {
            try {
                report(key, reconcile(key, returned, claim));
            } catch (StatehouseException.Refused e) {
                session.output().failure("Tool call " + key + " was not reconciled: " + e.getMessage());
                exit = CommandExit.ERROR;
            }
        }

        private void report(String key, String call) {
            printResult(
                    call,
                    "Tool call " + key + " has "
                            + AgentJson.result(ToolContract.RECONCILE, call)
                                    .call()
                                    .status()
                                    .word());
        }

        /** Unlike {@link #reconcile}, this stores a large result in pieces. */
        private String succeeded(String key, Json returned) {
            var tools = session.client().agentLayer().tools("statehousectl");
            return tools.reconcile(write.transactionId, key, returned).text();
        }

        private String reconcile(String key, Json returned, @Nullable Long claim) {
            var request = new ReconcileTool(
                    key,
                    hasSucceeded ? KnownOutcome.SUCCEEDED : KnownOutcome.FAILED,
                    hasSucceeded ? RawJson.of(returned.text()) : null,
                    hasSucceeded ? null : Objects.requireNonNullElse(error, "it did not happen"),
                    null,
                    null,
                    null,
                    claim);
            return write.execute(session, ToolContract.RECONCILE, request).json();
        }
    }
}
