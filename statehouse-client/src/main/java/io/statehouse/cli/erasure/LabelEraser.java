package io.statehouse.cli.erasure;

import io.statehouse.cli.command.CommandContext;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.Plural;
import io.statehouse.cli.output.ShellWord;
import io.statehouse.client.Erasure;
import io.statehouse.client.ErasurePreview;
import io.statehouse.client.ErasureTarget;
import io.statehouse.client.LabelErasure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Previews and runs {@code erase --label}. */
final class LabelEraser implements LabelErasure.Listener {
    private static final String HELD =
            "The hold on this label is still set and names it. Lift it with holds lift, then erase again.";

    private static final String USE_ADAPTER =
            "Call the adapter's forget_user instead, which erases the conversations too. Or add --keep-conversations, and pass each id to the adapter's forget method.";

    private static final String MAY_REMAIN =
            "Whatever a framework stores for these sessions stays, and forget_user finds it only through them. After this erasure, pass each id to the adapter's forget method.";

    private static final String OWNER_UNKNOWN =
            "A conversation whose owner is unknown has outlived its session's labels, and is not erased. Check it, and pass its id to the adapter's forget method, or add --shared keep.";

    private final CommandContext session;
    private final String label;
    private final LabelErasure.Shared shared;
    private final boolean keepsConversations;

    /** The namespaces that store a conversation, by session id. */
    private Map<String, List<String>> conversations = Map.of();

    LabelEraser(CommandContext session, String label, @Nullable String shared, boolean keepsConversations) {
        this.keepsConversations = keepsConversations;
        this.session = session;
        this.label = label;
        this.shared = switch (Objects.requireNonNullElse(shared, "refuse")) {
            case "refuse" -> LabelErasure.Shared.REFUSE;
            case "keep" -> LabelErasure.Shared.KEEP;
            case "erase" -> LabelErasure.Shared.ERASE;
            default -> throw new UsageError("--shared is '" + shared + "'; use refuse, keep or erase");
        };
    }

    void preview() {
        LabelErasure found = session.client().erasures().previewLabel(label);
        ErasurePreview rest = session.client().erasures().preview(List.of(ErasureTarget.label(label)));
        List<LabelErasure.Session> erased = found.sessions().stream()
                .filter(one -> !one.ownerUnknown() && (!one.shared() || shared != LabelErasure.Shared.KEEP))
                .toList();
        conversations = StoredConversations.find(
                session.client(), erased.stream().map(LabelErasure.Session::id).toList());
        if (session.isJson()) {
            session.output()
                    .line(json(found).number("label_versions", rest.versions()).truth("complete", rest.complete()));
            return;
        }
        session.output()
                .line("Would erase " + count(erased) + ", and " + (rest.complete() ? "" : "at least ")
                        + Plural.of(rest.versions(), "version") + " of the label's budgets, spending and totals.");
        found.sessions().forEach(this::show);
        if (shared == LabelErasure.Shared.REFUSE && erased.stream().anyMatch(LabelErasure.Session::shared)) {
            session.output()
                    .line(
                            "A shared session also has another value of the label, and can only be erased whole. Add --shared erase or --shared keep.");
        }
        if (found.sessions().stream().anyMatch(LabelErasure.Session::ownerUnknown)) {
            session.output().line(OWNER_UNKNOWN);
        }
        if (erased.stream().anyMatch(LabelErasure.Session::running)) {
            session.output().line("Wait for the running runs first, or stop them with runs cancel.");
        }
        if (found.held()) {
            session.output().line(HELD);
        }
        if (wouldOrphanConversations()) {
            session.output().line(USE_ADAPTER);
            return;
        }
        if (!erased.isEmpty()) {
            session.output().line(MAY_REMAIN);
        }
        session.output()
                .line(
                        found.sessions().isEmpty() && rest.commits() == 0
                                ? noMatch()
                                : "Repeat with --yes and --reason to erase.");
    }

    /** Returns false if the label remains in a hold or a shared session. No match is a success, so that a job can be retried. */
    boolean erase(String reason, boolean isNow) {
        LabelErasure done = session.client().erasures().eraseLabel(label, reason, shared, this);
        List<Erasure> receipts = done.receipts().stream()
                .map(receipt -> isNow ? ErasureCommand.awaitClean(session, receipt) : receipt)
                .toList();
        List<Erasure> effective = receipts.stream()
                .filter(receipt -> !ReceiptText.isEmpty(receipt))
                .toList();
        if (session.isJson()) {
            session.output()
                    .line(json(done)
                            .array(
                                    "receipts",
                                    receipts.stream().map(ReceiptText::json).toList()));
        } else if (!effective.isEmpty()) {
            report(done, effective);
        }
        List<String> failures = new ArrayList<>();
        done.sessions().stream()
                .filter(LabelErasure.Session::kept)
                .forEach(one -> failures.add((one.ownerUnknown()
                                ? "Retention has removed the labels of a stored conversation, so it was not searched: "
                                : "The label remains in the shared session ")
                        + ShellWord.of(one.id())));
        if (done.held()) {
            failures.add(HELD);
        }
        if (failures.isEmpty() && effective.isEmpty()) {
            session.output().remark(noMatch());
        }
        failures.forEach(session.output()::failure);
        return failures.isEmpty();
    }

    /** Prints the ids first, because after an interruption nothing else would link them to the label. */
    @Override
    public void beforeErasure(List<String> sessionIds) {
        conversations = StoredConversations.find(session.client(), sessionIds);
        if (wouldOrphanConversations()) {
            conversations.keySet().forEach(id -> session.output().remark("  " + ShellWord.of(id) + remainder(id)));
            throw new UsageError("nothing was erased, because " + Plural.of(conversations.size(), "conversation")
                    + " would remain with no link to the label. " + USE_ADAPTER);
        }
        if (!sessionIds.isEmpty()) {
            session.output().remark(MAY_REMAIN);
            sessionIds.forEach(id -> session.output().remark("  " + ShellWord.of(id) + remainder(id)));
        }
    }

    @Override
    public void progress(int erased, int total) {
        session.output().remark("Erased " + erased + " of " + Plural.of(total, "session"));
    }

    private void report(LabelErasure done, List<Erasure> receipts) {
        List<LabelErasure.Session> erased =
                done.sessions().stream().filter(one -> !one.kept()).toList();
        session.output().line("Erased " + count(erased) + ", and the label's budgets, spending and totals.");
        erased.forEach(this::show);
        for (Erasure receipt : receipts) {
            session.output()
                    .line("Erasure " + receipt.number() + ": " + Plural.of(receipt.versions(), "version")
                            + " unreadable since commit " + receipt.finishedTs());
        }
        receipts.stream()
                .flatMap(receipt -> ReceiptText.caveats(receipt).stream())
                .distinct()
                .forEach(session.output()::remark);
        session.output().line(ReceiptText.disks(receipts.get(receipts.size() - 1)));
    }

    private void show(LabelErasure.Session one) {
        session.output()
                .line("  " + ShellWord.of(one.id()) + ": "
                        + (one.ownerUnknown() ? "owner unknown" : Plural.of(one.runs(), "run"))
                        + (one.shared() ? ", shared" : "") + (one.running() ? ", running" : "") + remainder(one.id()));
    }

    private boolean wouldOrphanConversations() {
        return !keepsConversations && !conversations.isEmpty();
    }

    private String remainder(String sessionId) {
        return conversations.getOrDefault(sessionId, List.of()).stream()
                .map(namespace -> "; its conversation stays in namespace " + ShellWord.of(namespace))
                .collect(Collectors.joining());
    }

    private String noMatch() {
        return "Nothing in namespace " + session.namespace()
                + " has this label. Check the namespace and the spelling, unless it was erased already.";
    }

    private static String count(List<LabelErasure.Session> sessions) {
        return Plural.of(sessions.size(), "session") + " with "
                + Plural.of(
                        sessions.stream().mapToLong(LabelErasure.Session::runs).sum(), "run");
    }

    private JsonLine json(LabelErasure found) {
        List<JsonLine> sessions = found.sessions().stream()
                .map(one -> new JsonLine()
                        .text("id", one.id())
                        .number("runs", one.runs())
                        .truth("shared", one.shared())
                        .truth("running", one.running())
                        .truth("kept", one.kept())
                        .truth("owner_unknown", one.ownerUnknown())
                        .array(
                                "conversations",
                                conversations.getOrDefault(one.id(), List.of()).stream()
                                        .map(namespace -> new JsonLine().text("namespace", namespace))
                                        .toList()))
                .toList();
        return new JsonLine().array("sessions", sessions).truth("held", found.held());
    }
}
