package io.statehouse.cli.agent;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.InputText;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code approval}: actions that agents may take only once they are approved. */
@Command(
        name = "approval",
        description = "Requests, lists and decides approvals of agents' actions.",
        subcommands = {
            ApprovalCommand.Request.class,
            ApprovalCommand.ListAll.class,
            ApprovalCommand.Show.class,
            ApprovalCommand.Decide.class
        })
public final class ApprovalCommand {
    @Command(
            name = "request",
            description = "Requests approval of an action with exactly these arguments. Repeated with the same"
                    + " --id, it shows the status of the request.",
            footer = {
                "",
                "Example:",
                "  statehousectl approval request buy '{\"item\": \"S-40\", \"pieces\": 200}' --id order-7 --expires-in 8h"
            })
    static final class Request extends CliCommand {
        @Parameters(index = "0", paramLabel = "ACTION", description = "The action, such as the name of a tool.")
        String action = "";

        @Parameters(
                index = "1",
                paramLabel = "JSON|-|@FILE",
                description = "The arguments, or - to read stdin, or @FILE.")
        String arguments = "";

        @Option(names = "--id", paramLabel = "ID", description = "The id of the approval. Default: a new id.")
        @Nullable
        String id;

        @Option(names = "--requester", paramLabel = "NAME", description = "The name of the requester.")
        @Nullable
        String requester;

        @Option(names = "--reason", paramLabel = "TEXT", description = "The reason, recorded with the approval.")
        @Nullable
        String reason;

        @Option(names = "--session", paramLabel = "ID", description = "The session that needs the approval.")
        @Nullable
        String sessionId;

        @Option(
                names = "--expires-in",
                paramLabel = "TIME",
                description = "Time to decide and use the approval: 90s, 15m, 12h, 30d. Default: 1d.")
        String life = "1d";

        @Mixin
        AgentWrite write = new AgentWrite();

        @Override
        public void run() throws IOException {
            Map<String, @Nullable Object> params = new HashMap<>();
            params.put("id", id);
            params.put("action", action);
            params.put("arguments", InputText.argument(arguments, session.in()));
            params.put("requester", requester);
            params.put("reason", reason);
            params.put("session", sessionId);
            params.put("ttl_ms", OptionValues.age(life, "--expires-in").toMillis());
            String approval = write.execute(session, "approval.request", params);
            answer(approval, "Approval " + JsonText.text(approval, "id") + " is " + JsonText.text(approval, "status"));
        }
    }

    @Command(
            name = "list",
            description = "Lists pending approvals.",
            footer = {"", "Example:", "  statehousectl approval list --all"})
    static final class ListAll extends CliCommand {
        @Option(names = "--all", description = "Include decided and expired approvals.")
        boolean isAll;

        @Override
        public void run() {
            List<String> approvals =
                    session.askForAll("approval.list", "approvals", Map.of("status", isAll ? "all" : "pending"));
            list(
                    approvals,
                    approval -> approval,
                    "No " + (isAll ? "" : "pending ") + "approvals in namespace '" + session.namespace() + "'",
                    List.of("ID", "STATUS", "ACTION", "REQUESTER", "EXPIRES", "TIMELINE", "SESSION"),
                    approval -> Stream.of("id", "status", "action", "requester", "expires_at", "timeline", "session")
                            .map(name -> JsonText.text(approval, name))
                            .toList());
        }
    }

    @Command(
            name = "show",
            description = "Shows an approval and the arguments of its action.",
            footer = {"", "Example:", "  statehousectl approval show order-7 --wait 5m"})
    static final class Show extends CliCommand {
        /** How long one call waits. */
        private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

        @Parameters(index = "0", paramLabel = "ID", description = "The approval.")
        String id = "";

        @Option(names = "--wait", paramLabel = "TIME", description = "Wait this long for a decision: 90s, 15m, 12h.")
        String wait = "";

        @Override
        public void run() {
            Duration timeout = wait.isEmpty() ? Duration.ZERO : OptionValues.age(wait, "--wait");
            String approval = await(System.nanoTime() + timeout.toNanos());
            session.output().lines(session.isJson() ? List.of(approval) : shown(approval));
        }

        private String await(long end) {
            while (true) {
                long left =
                        Math.max(0, Duration.ofNanos(end - System.nanoTime()).toMillis());
                var requested = Map.of("id", id, "wait_ms", Math.min(left, POLL_INTERVAL.toMillis()));
                String approval = session.prompt("approval.get", requested);
                if (left == 0 || !JsonText.text(approval, "status").equals("pending")) {
                    return approval;
                }
            }
        }
    }

    private static List<String> shown(String approval) {
        List<String> lines = new ArrayList<>();
        lines.add("Approval: " + JsonText.text(approval, "id"));
        lines.add("Status: " + JsonText.text(approval, "status"));
        lines.add("Action: " + JsonText.text(approval, "action") + " " + JsonText.field(approval, "arguments"));
        lines.add("Requested: " + JsonText.text(approval, "requested_at")
                + by(approval, "requester")
                + because(approval));
        addIfSet(lines, "Timeline: ", JsonText.text(approval, "timeline"));
        addIfSet(lines, "Session: ", JsonText.text(approval, "session"));
        lines.add("Expires: " + JsonText.text(approval, "expires_at"));
        String decision = JsonText.field(approval, "decision");
        if (!decision.equals("null")) {
            lines.add("Decided: " + JsonText.text(decision, "at") + by(decision, "by") + because(decision));
        }
        return lines;
    }

    private static void addIfSet(List<String> lines, String label, String value) {
        if (!value.isEmpty()) {
            lines.add(label + value);
        }
    }

    private static String by(String json, String name) {
        String who = JsonText.text(json, name);
        return who.isEmpty() ? "" : " by " + who;
    }

    private static String because(String json) {
        String reason = JsonText.text(json, "reason");
        return reason.isEmpty() ? "" : ": " + reason;
    }

    @Command(
            name = "decide",
            description = "Approves or refuses a request; --refuse also withdraws an approval that was not used"
                    + " yet. Needs the operator role in the namespace.",
            footer = {
                "",
                "Example:",
                "  statehousectl approval decide order-7 --approve --by ada --reason 'in the plan'"
            })
    static final class Decide extends CliCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The approval.")
        String id = "";

        @Option(names = "--approve", description = "Allow the action to run once.")
        boolean isApproved;

        @Option(names = "--refuse", description = "Refuse the action.")
        boolean isRefused;

        @Option(
                names = "--by",
                paramLabel = "NAME",
                description = "The name of the decider. Default: the name of the token.")
        @Nullable
        String by;

        @Option(names = "--reason", paramLabel = "TEXT", description = "The reason, recorded with the approval.")
        @Nullable
        String reason;

        @Option(
                names = "--digest",
                paramLabel = "SHA256",
                description = "Decide only if the action and its arguments have this digest, as show --json prints it.")
        @Nullable
        String digest;

        @Mixin
        AgentWrite write = new AgentWrite();

        @Override
        public void run() {
            if (isApproved == isRefused) {
                throw new UsageError("specify --approve or --refuse");
            }
            Map<String, @Nullable Object> params = new HashMap<>();
            params.put("id", id);
            params.put("decision", isApproved ? "approved" : "refused");
            params.put("by", by);
            params.put("reason", reason);
            params.put("digest", digest);
            String approval = write.execute(session, "approval.decide", params);
            answer(
                    approval,
                    "Approval " + id + " is " + JsonText.text(approval, "status") + ": "
                            + JsonText.text(approval, "action") + " " + JsonText.field(approval, "arguments"));
        }
    }
}
