package io.statehouse.cli.history;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.Moment;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.JsonText;
import io.statehouse.client.Diff;
import io.statehouse.client.DiffSide;
import io.statehouse.client.KeyDiff;
import io.statehouse.client.StateKey;
import io.statehouse.proto.text.Printable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "diff",
        description =
                "Shows the difference between two states: two versions of a key, an agent or a key at two moments,"
                        + " or two agents. Each key that differs is shown with a JSON Patch (RFC 6902).",
        footer = {
            "",
            "Examples:",
            "  statehousectl diff ada plan --from-version 3 --to-version 5",
            "  statehousectl diff ada --from 1041 --to 2026-11-21T10:15:30Z",
            "  statehousectl diff ada --with bob",
            "Without --to, the new side is the latest state. Exit code 0, whether or not something differs."
        })
public final class DiffCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "AGENT", description = "The agent.")
    String agent = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "KEY",
            description = "The key. Default: all keys of the agent.")
    String key = "";

    @Option(names = "--from", paramLabel = "WHEN", description = "The old side: a commit_ts or a time.")
    String from = "";

    @Option(names = "--to", paramLabel = "WHEN", description = "The new side: a commit_ts or a time.")
    String to = "";

    @Option(names = "--from-version", paramLabel = "N", description = "The old version of KEY.")
    @Nullable
    Long fromVersion;

    @Option(names = "--to-version", paramLabel = "N", description = "The new version of KEY.")
    @Nullable
    Long toVersion;

    @Option(names = "--with", paramLabel = "AGENT", description = "Take the new side from this agent instead of AGENT.")
    String other = "";

    @Override
    public void run() {
        if (from.isEmpty() && fromVersion == null && other.isEmpty()) {
            throw new UsageError("specify what to compare with: --from, --from-version or --with");
        }
        if (key.isEmpty() && (fromVersion != null || toVersion != null)) {
            throw new UsageError("--from-version and --to-version require a KEY");
        }
        DiffSide before = side(agent, fromVersion, from, "--from");
        DiffSide after = side(other.isEmpty() ? agent : other, toVersion, to, "--to");
        Diff diff = session.client().history().diff(before, after);
        long shown = 0;
        for (KeyDiff difference : diff) {
            show(difference);
            shown++;
        }
        if (shown == 0 && !session.isJson()) {
            session.output().line("No differences (commit_ts " + diff.beforeTs() + " and " + diff.afterTs() + ")");
        }
    }

    private DiffSide side(String whose, @Nullable Long version, String when, String option) {
        DiffSide side = DiffSide.of(StateKey.of(whose, key));
        if (version != null && !when.isEmpty()) {
            throw new UsageError(option + " and " + option + "-version cannot be combined");
        }
        if (version != null) {
            if (version < 1) {
                throw new UsageError(option + "-version is " + version + "; versions start at 1");
            }
            return side.version(version);
        }
        Moment moment = when.isEmpty() ? null : Moment.parse(when);
        if (moment instanceof Moment.Commit commit) {
            return side.asOf(commit.commitTs());
        }
        return moment instanceof Moment.Time time ? side.asOf(time.time()) : side;
    }

    private void show(KeyDiff difference) {
        var output = session.output();
        if (session.isJson()) {
            output.line(json(difference));
            return;
        }
        output.line(Printable.name(difference.key()) + "  v=" + number(difference.versionBefore()) + " -> v="
                + number(difference.versionAfter()));
        var patch = difference.patch();
        if (patch != null) {
            JsonText.elements(patch.text()).forEach(step -> output.line("  " + step));
        }
    }

    private static String number(long version) {
        return version == 0 ? "none" : Long.toString(version);
    }

    private static JsonLine json(KeyDiff difference) {
        return new JsonLine()
                .text("key", difference.key())
                .number("version_before", difference.versionBefore())
                .number("version_after", difference.versionAfter())
                .truth("deleted", difference.isDeleted())
                .json("patch", JsonText.of(difference.patch()));
    }
}
