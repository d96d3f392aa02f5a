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
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Previews and runs {@code erase --label}. */
final class LabelEraser implements LabelErasure.Listener {
    private static final String HELD =
            "The hold on this label is still set and names it. Lift it with holds lift, then erase again.";

    private final CommandContext session;
    private final String label;
    private final LabelErasure.Shared shared;

    LabelEraser(CommandContext session, String label, @Nullable String shared) {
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
        if (session.isJson()) {
            session.output()
                    .line(json(found).number("label_versions", rest.versions()).truth("complete", rest.complete()));
            return;
        }
        List<LabelErasure.Session> erased = found.sessions().stream()
                .filter(one -> !one.shared() || shared != LabelErasure.Shared.KEEP)
                .toList();
        session.output()
                .line("Would erase " + count(erased) + ", and " + (rest.complete() ? "" : "at least ")
                        + Plural.of(rest.versions(), "version") + " of the label's budgets, spending and totals.");
        found.sessions().forEach(this::show);
        if (shared == LabelErasure.Shared.REFUSE && erased.stream().anyMatch(LabelErasure.Session::shared)) {
            session.output()
                    .line(
                            "A shared session also has another value of the label, and can only be erased whole. Add --shared erase or --shared keep.");
        }
        if (erased.stream().anyMatch(LabelErasure.Session::running)) {
            session.output().line("Wait for the running runs first, or stop them with runs cancel.");
        }
        if (found.held()) {
            session.output().line(HELD);
        }
        if (!erased.isEmpty()) {
            session.output()
                    .line(
                            "A framework's checkpoints and messages stay. To erase them too, call the adapter's forget_user instead: it finds them through these sessions.");
        }
        session.output()
                .line(
                        found.sessions().isEmpty() && rest.commits() == 0
                                ? noMatch()
                                : "Repeat with --yes and --reason to erase.");
    }

    /** Returns false if nothing matched, or if the label remains in a hold or a shared session. */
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
                .forEach(one -> failures.add("The label remains in the shared session " + ShellWord.of(one.id())));
        if (done.held()) {
            failures.add(HELD);
        }
        if (failures.isEmpty() && effective.isEmpty()) {
            failures.add(noMatch());
        }
        failures.forEach(session.output()::failure);
        return failures.isEmpty();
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
        if (!erased.isEmpty()) {
            session.output()
                    .remark(
                            "A framework's checkpoints and messages stay; pass these ids to the adapter's forget method.");
        }
        session.output().line(ReceiptText.disks(receipts.get(receipts.size() - 1)));
    }

    private void show(LabelErasure.Session one) {
        session.output()
                .line("  " + ShellWord.of(one.id()) + ": " + Plural.of(one.runs(), "run")
                        + (one.shared() ? ", shared" : "") + (one.running() ? ", running" : ""));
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

    private static JsonLine json(LabelErasure found) {
        List<JsonLine> sessions = found.sessions().stream()
                .map(one -> new JsonLine()
                        .text("id", one.id())
                        .number("runs", one.runs())
                        .truth("shared", one.shared())
                        .truth("running", one.running())
                        .truth("kept", one.kept()))
                .toList();
        return new JsonLine().array("sessions", sessions).truth("held", found.held());
    }
}
