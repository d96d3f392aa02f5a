package io.statehouse.cli.erasure;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.input.InputText;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.Plural;
import io.statehouse.cli.output.ShellWord;
import io.statehouse.client.Erasure;
import io.statehouse.client.ErasureClient;
import io.statehouse.client.ErasurePreview;
import io.statehouse.client.ErasureTarget;
import io.statehouse.client.TextMatch;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "erase",
        description =
                "Removes data from all history, on all timelines, and from the members' disks. This cannot be undone. Without --yes, shows what would be erased. With --yes, fails if nothing matches.",
        footer = {
            "",
            "Examples:",
            "  statehousectl erase --label user=u-42 --reason 'request 4410' --yes",
            "  statehousectl erase --session research-7 --reason 'request 4411' --yes",
            "  statehousectl erase config api-key --past --reason 'leaked key' --yes --now",
            "  statehousectl find --text - --json < secret > found",
            "  statehousectl erase --from found --reason 'leaked key' --yes"
        })
public final class EraseCommand extends CliCommand {
    private static final int READERS_SHOWN_MAX = 10;

    private static final String AGENT_NAME_REMAINS =
            "The agent's name stays in sessions, runs, tool calls, approvals and leases that mention it, and in a budget that is"
                    + " still set for it. statehousectl find locates them.";

    @Parameters(index = "0", arity = "0..1", paramLabel = "AGENT", description = "The agent.")
    @Nullable
    String agent;

    @Parameters(index = "1", arity = "0..1", paramLabel = "KEY", description = "The key, or a list with its items.")
    @Nullable
    String key;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Erase the agent's keys with this prefix.")
    @Nullable
    String prefix;

    @Option(names = "--all", description = "Erase all keys of the agent.")
    boolean isAll;

    @Option(
            names = "--session",
            paramLabel = "ID",
            description = "Erase an event session, with its tool results and approvals.")
    @Nullable
    String sessionId;

    @Option(
            names = "--label",
            paramLabel = "NAME=VALUE",
            description =
                    "Erase the sessions, budgets, spending and totals with this label, such as a user's. Implies --names.")
    @Nullable
    String label;

    @Option(
            names = "--shared",
            paramLabel = "ACTION",
            description =
                    "With --label, for sessions that also have another value of the label: refuse, keep, or erase them whole. Default: refuse.")
    @Nullable
    String shared;

    @Option(
            names = "--keep-conversations",
            description =
                    "With --label, erase even if an adapter stores conversations of these sessions. They stay, and its forget_user no longer finds them.")
    boolean keepsConversations;

    @Option(
            names = "--tool-call",
            paramLabel = "KEY",
            description = "Erase the result and key of a tool call. The tool does not run again.")
    @Nullable
    String toolCall;

    @Option(names = "--approval", paramLabel = "ID", description = "Erase an approval request and its decision.")
    @Nullable
    String approval;

    @Option(names = "--whole-namespace", description = "Erase everything in the namespace.")
    boolean isWholeNamespace;

    @Option(
            names = "--from",
            paramLabel = "FILE",
            description =
                    "Erase the versions that find --json listed; - is standard input. Fails if a match cannot be erased.")
    @Nullable
    String from;

    @Option(
            names = "--accept-value-loss",
            description =
                    "With --from, also erase matches in a commit's labels or actor. The listed version loses its value, even an unrelated one.")
    boolean acceptsValueLoss;

    @Option(names = "--past", description = "Keep the key's current version on main.")
    boolean isPast;

    @Option(
            names = "--names",
            description = "Also erase the names of the keys and agents. A reused name starts at version 1.")
    boolean withNames;

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Required with --yes. It stays in the receipt, so do not name the person.")
    String reason = "";

    @Option(names = "--yes", description = "Erase instead of previewing.")
    boolean isConfirmed;

    @Option(names = "--now", description = "Clean the disks at once, and wait until all members have.")
    boolean isNow;

    /** The keys in which {@code --from} lists text that cannot be erased. */
    private List<String> protectedKeys = List.of();

    @Override
    public void run() throws IOException {
        session.requireMain();
        List<ErasureTarget> targets = targets();
        if (isConfirmed && reason.isBlank()) {
            throw new UsageError("--yes requires --reason, such as a ticket number");
        }
        if (label != null) {
            var eraser = new LabelEraser(session, label, shared, keepsConversations);
            if (!isConfirmed) {
                eraser.preview();
            } else if (!eraser.erase(reason, isNow)) {
                exit = CommandExit.ERROR;
            }
        } else if (targets.isEmpty() && protectedKeys.isEmpty()) {
            session.output().remark("Nothing to erase: the list is empty");
        } else if (!targets.isEmpty() && isConfirmed) {
            erase(targets);
        } else if (!targets.isEmpty()) {
            preview(session.client().erasures().preview(targets));
        }
        if (!protectedKeys.isEmpty()) {
            reportProtected();
        }
    }

    private void reportProtected() {
        protectedKeys.forEach(name -> session.output().failure("Cannot be erased: " + name));
        session.output()
                .failure("The text remains in " + Plural.of(protectedKeys.size(), "key")
                        + ". Erasure keeps the names and current values of keys that guard side effects, and the server's"
                        + " own labels. Release or overwrite such a value and run find again, or use --whole-namespace."
                        + " The labels and actor of a commit that wrote to several namespaces must be erased in each.");
        exit = CommandExit.ERROR;
    }

    private List<ErasureTarget> targets() throws IOException {
        long ofAgent = Stream.of(key != null, prefix != null, isAll)
                .filter(given -> given)
                .count();
        long others = Stream.of(
                        label != null,
                        sessionId != null,
                        toolCall != null,
                        approval != null,
                        isWholeNamespace,
                        from != null)
                .filter(given -> given)
                .count();
        if (ofAgent + others != 1 || (agent != null) != (ofAgent == 1)) {
            throw new UsageError(
                    "specify one of AGENT KEY, AGENT --prefix, AGENT --all, --label, --session, --tool-call, --approval, --whole-namespace or --from");
        }
        if (isPast && (key == null || withNames)) {
            throw new UsageError("--past requires AGENT KEY, and cannot be combined with --names");
        }
        if (acceptsValueLoss && from == null) {
            throw new UsageError("--accept-value-loss requires --from");
        }
        if (keepsConversations && label == null) {
            throw new UsageError("--keep-conversations requires --label");
        }
        if (shared != null && label == null) {
            throw new UsageError("--shared requires --label");
        }
        if (label != null) {
            return List.of(ErasureTarget.label(label));
        }
        if (from != null) {
            return listed(from);
        }
        return List.of(agent == null ? targetWithoutAgent() : targetOf(agent));
    }

    private ErasureTarget targetOf(String agentId) {
        if (key != null) {
            return isPast ? ErasureTarget.past(agentId, key) : ErasureTarget.key(agentId, key);
        }
        return prefix == null ? ErasureTarget.agent(agentId) : ErasureTarget.prefix(agentId, prefix);
    }

    private ErasureTarget targetWithoutAgent() {
        if (sessionId != null) {
            return ErasureTarget.session(sessionId);
        }
        if (toolCall != null) {
            return ErasureTarget.toolCall(toolCall);
        }
        return approval == null ? ErasureTarget.wholeNamespace() : ErasureTarget.approval(approval);
    }

    private List<ErasureTarget> listed(String file) throws IOException {
        List<TextMatch> matches = InputText.read(file, session.in())
                .lines()
                .filter(line -> !line.isBlank())
                .map(line -> MatchLines.parse(line, session.namespace()))
                .toList();
        Set<String> places = matches.stream().map(TextMatch::place).collect(Collectors.toSet());
        if (!withNames && (places.contains("name") || places.contains("agent"))) {
            throw new UsageError("the text is in the name of a key or agent; add --names");
        }
        if (!withNames && places.contains("actor")) {
            throw new UsageError("the text is in the actor of a commit; add --names");
        }
        if (!acceptsValueLoss && (places.contains("label") || places.contains("actor"))) {
            throw new UsageError(
                    "the text is in the labels or actor of a commit, and erasing it also erases the listed version's value; copy that value if you need it, then add --accept-value-loss");
        }
        protectedKeys = matches.stream()
                .filter(match -> !match.erasable())
                .map(match -> ShellWord.of(match.agentId()) + " " + ShellWord.of(match.key()))
                .distinct()
                .toList();
        return matches.stream()
                .filter(TextMatch::erasable)
                .map(TextMatch::target)
                .distinct()
                .toList();
    }

    private void erase(List<ErasureTarget> targets) {
        ErasureClient erasures = session.client().erasures();
        Erasure erasure = erasures.erase(reason, targets, withNames);
        // An erasure also rewrites nothing if an earlier one has left only tombstones.
        if (erasure.commits() == 0 && erasures.preview(targets).commits() == 0) {
            reportNoMatch(erasure);
            return;
        }
        if (!session.isJson()) {
            String summary = "Erasure " + erasure.number() + ": "
                    + (erasure.commits() == 0
                            ? "nothing was left to erase"
                            : Plural.of(erasure.versions(), "version") + " unreadable since commit "
                                    + erasure.finishedTs());
            if (protectedKeys.isEmpty()) {
                session.output().success(summary);
            } else {
                session.output().line(summary);
            }
            ReceiptText.caveats(erasure).forEach(session.output()::remark);
            if (isAll && withNames) {
                session.output().remark(AGENT_NAME_REMAINS);
            }
        }
        if (isNow) {
            erasure = ErasureCommand.awaitClean(session, erasure);
        }
        if (session.isJson()) {
            session.output().line(ReceiptText.json(erasure));
        } else if (!ReceiptText.isEmpty(erasure)) {
            session.output().line(ReceiptText.disks(erasure));
        }
    }

    private void reportNoMatch(Erasure erasure) {
        // The names may have gone with an earlier erasure, whose bytes this cleanup removes too.
        Erasure receipt = isNow ? ErasureCommand.awaitClean(session, erasure) : erasure;
        if (session.isJson()) {
            session.output().line(ReceiptText.json(receipt));
        }
        session.output().failure("Erasure " + receipt.number() + " erased nothing. " + noMatch());
        exit = CommandExit.ERROR;
    }

    private String noMatch() {
        return "Nothing in namespace " + session.namespace()
                + " matches. Check the namespace and the spelling; names are exact,"
                + " and * is not a wildcard. Data that was erased with --names no longer matches.";
    }

    private void preview(ErasurePreview preview) {
        if (session.isJson()) {
            session.output()
                    .line(new JsonLine()
                            .number("versions", preview.versions())
                            .number("commits", preview.commits())
                            .number("legacy_commits", preview.legacyCommits())
                            .number("timelines", preview.timelines())
                            .array("readers", preview.readers())
                            .truth("complete", preview.complete()));
            return;
        }
        session.output()
                .line("Would erase " + (preview.complete() ? "" : "at least ")
                        + Plural.of(preview.versions(), "version") + " in " + Plural.of(preview.commits(), "commit")
                        + (preview.timelines() == 0 ? "" : ", some on " + Plural.of(preview.timelines(), "timeline"))
                        + ".");
        if (preview.commits() == 0 && preview.complete()) {
            session.output().line(noMatch());
        }
        if (!preview.readers().isEmpty()) {
            String shown = preview.readers().stream()
                    .limit(READERS_SHOWN_MAX)
                    .map(String::valueOf)
                    .collect(Collectors.joining(", "));
            session.output()
                    .line("Other commits read them and may hold copies: " + shown
                            + (preview.readers().size() > READERS_SHOWN_MAX ? ", ..." : ""));
        }
        if (preview.legacyCommits() > 0) {
            session.output().line(ReceiptText.legacy(preview.legacyCommits()));
        }
        if (sessionId != null) {
            session.output()
                    .line("A framework's checkpoints and messages stay. To erase the whole conversation, call the"
                            + " adapter's forget method, such as LangGraph's forget_thread.");
        }
        if (isWholeNamespace) {
            session.output().line("The records of tool calls are erased too, so tools can run again.");
            session.output().line("With --names, fencing tokens restart.");
        }
        session.output().line("Repeat with --yes and --reason to erase.");
    }
}
