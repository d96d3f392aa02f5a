package io.statehouse.cli.erasure;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.InputText;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.Plural;
import io.statehouse.cli.output.ShellWord;
import io.statehouse.client.TextMatch;
import java.io.File;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "find",
        description =
                "Lists the versions that contain a text, in all history of the namespace and on all timelines. The text is never logged. With --json, the output is input for erase --from.",
        footer = {"", "Example:", "  statehousectl find --text - < secret"})
public final class FindCommand extends CliCommand {
    private static final long NANOS_BETWEEN_REMARKS = 2_000_000_000L;

    @Option(
            names = "--text",
            required = true,
            paramLabel = "FILE",
            description =
                    "The file with the text; - is standard input. A final line break is ignored. The text itself is not accepted here, because other users can read arguments.")
    String file = "";

    private long remarkedNanos = System.nanoTime();
    private long found;
    private List<Object> lastVersion = List.of();

    @Override
    public void run() throws IOException {
        session.requireMain();
        // The usual error would quote the argument, which may be the secret.
        if (!file.equals("-") && !new File(file).exists()) {
            throw new UsageError("--text takes - or the name of a file, not the text itself");
        }
        String text = InputText.read(file, session.in()).replaceFirst("\\r?\\n\\z", "");
        session.client().erasures().find(text, match -> show(match, text), this::remark);
        session.output().remark("Found in " + Plural.of(found, "version"));
    }

    private void show(TextMatch match, String text) {
        // A match in the actor, or a protected one, may repeat the version of the previous match.
        List<Object> version = List.of(match.agentId(), match.key(), match.version(), match.commitTs());
        found += version.equals(lastVersion) ? 0 : 1;
        lastVersion = version;
        if (session.isJson()) {
            session.output().line(MatchLines.json(match, session.namespace()));
            return;
        }
        String name = ShellWord.of(match.agentId().replace(text, "***")) + " "
                + ShellWord.of(match.key().replace(text, "***"));
        session.output()
                .line(name + " v" + match.version() + ", commit " + match.commitTs()
                        + (match.timelineId() == 0 ? "" : ", timeline " + match.timelineId()) + ": "
                        + (match.erasable() ? "in the " + match.place() : "protected, cannot be erased"));
    }

    private void remark(int timelineId, long commitTs, long lastTs) {
        if (System.nanoTime() - remarkedNanos >= NANOS_BETWEEN_REMARKS) {
            remarkedNanos = System.nanoTime();
            session.output()
                    .remark("Searched " + (timelineId == 0 ? "main" : "timeline " + timelineId) + " up to commit "
                            + commitTs + " of " + lastTs);
        }
    }
}
