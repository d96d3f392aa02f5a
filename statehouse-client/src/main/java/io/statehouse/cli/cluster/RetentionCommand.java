package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.client.Retention;
import io.statehouse.client.RetentionPolicy;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.Timeline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code retention} command, which shows and sets how much history a namespace keeps. */
@Command(
        name = "retention",
        description = "Shows or sets how much history a namespace keeps.",
        subcommands = {RetentionCommand.Get.class, RetentionCommand.Set.class, ResumeDeletionCommand.class})
public final class RetentionCommand {
    static final String SUSPENDED = "Suspended since a restore; see statehousectl retention resume";

    @Command(
            name = "get",
            description = "Shows how much history a namespace keeps, the oldest commit that can be read, and the"
                    + " timelines that hold older history back.",
            footer = {"", "Example:", "  statehousectl retention get default"})
    static final class Get extends CliCommand {
        @Parameters(index = "0", paramLabel = "NAMESPACE", description = "The namespace.")
        String namespace = "";

        @Override
        public void run() {
            Retention retention = session.client().history().retention(namespace);
            List<Timeline> holders = holders(session.client(), retention);
            if (session.isJson()) {
                session.output().line(json(retention, holders));
            } else {
                session.output().line("Namespace: " + retention.namespace());
                session.output().line("Keeps: " + words(retention.policy()));
                if (retention.suspended()) {
                    session.output().line(SUSPENDED);
                }
                session.output()
                        .line("Readable since: "
                                + (retention.floorTs() == 0 ? "the beginning" : "commit_ts " + retention.floorTs()));
                holders.forEach(holder -> session.output()
                        .line("Held back by: timeline " + holder.name() + ", for the history up to commit_ts "
                                + holder.forkTs()));
            }
        }
    }

    @Command(
            name = "set",
            description = {
                "Sets how much history a namespace keeps from now on. Each rule applies independently and"
                        + " deletes history permanently. The newest version of every key stays, and so does the"
                        + " state of the last ten seconds.",
                "A new or shorter --idle shows how many conversations it would delete, and asks in a terminal."
            },
            footer = {
                "",
                "Examples:",
                "  statehousectl retention set default --max-age 30d",
                "  statehousectl retention set langgraph --max-age 7d --idle 30d",
                "  statehousectl retention set scratch --max-commits 10000 --keep-versions 5",
                "  statehousectl retention set default --none"
            })
    static final class Set extends CliCommand {
        @Parameters(index = "0", paramLabel = "NAMESPACE", description = "The namespace.")
        String namespace = "";

        @Option(
                names = "--max-age",
                paramLabel = "TIME",
                description = "Keep the history of the last TIME: 90s, 15m, 12h, 30d.")
        String maxAge = "";

        @Option(
                names = "--max-commits",
                paramLabel = "N",
                description = "Keep the history of the last N commits of the namespace.")
        @Nullable
        Long maxCommits;

        @Option(names = "--keep-versions", paramLabel = "N", description = "Keep the last N versions of each key.")
        @Nullable
        Long keepVersions;

        @Option(
                names = "--idle",
                paramLabel = "TIME",
                description = "Delete sessions and adapter threads after TIME without a write.")
        String idle = "";

        @Option(names = "--none", description = "Keep all history from now on.")
        boolean isNone;

        @Mixin
        DeletionOptions deletion = new DeletionOptions();

        @Override
        public void run() throws IOException {
            boolean hasRule = !maxAge.isEmpty() || maxCommits != null || keepVersions != null || !idle.isEmpty();
            if (hasRule == isNone) {
                throw new UsageError(
                        "specify --none, or at least one of --max-age, --max-commits, --keep-versions, --idle");
            }
            RetentionPolicy policy = new RetentionPolicy(
                    maxAge.isEmpty() ? Duration.ZERO : OptionValues.age(maxAge, "--max-age"),
                    OptionValues.positive(maxCommits, "--max-commits"),
                    OptionValues.positive(keepVersions, "--keep-versions"),
                    idle.isEmpty() ? Duration.ZERO : OptionValues.age(idle, "--idle"));
            if (deletion.isDryRun) {
                RetentionPreview preview = RetentionPreview.of(session.client(), namespace, policy);
                session.output().line(session.isJson() ? preview.json() : preview.text());
                return;
            }
            if (expiresSooner(policy) && !confirm(policy)) {
                exit = CommandExit.ERROR;
                return;
            }
            session.client().history().setRetention(namespace, policy);
            Retention stored = session.client().history().retention(namespace);
            // An earlier release ignores the field.
            if (!policy.idle().isZero() && stored.policy().idle().isZero()) {
                throw new UsageError(
                        "the cluster does not support --idle, and set only the other rules; upgrade all members");
            }
            if (session.isJson()) {
                session.output().line(json(stored, List.of()));
            } else {
                session.output().success("Namespace " + namespace + " keeps " + words(policy));
            }
            if (stored.suspended()) {
                session.output().remark(SUSPENDED);
            }
        }

        private boolean expiresSooner(RetentionPolicy policy) {
            if (policy.idle().isZero()) {
                return false;
            }
            Duration before =
                    session.client().history().retention(namespace).policy().idle();
            return before.isZero() || policy.idle().compareTo(before) < 0;
        }

        private boolean confirm(RetentionPolicy policy) throws IOException {
            try {
                session.output()
                        .remark(RetentionPreview.of(session.client(), namespace, policy)
                                .text());
            } catch (StatehouseException.Refused e) {
                // An earlier release has no preview. Any other refusal also applies to setting the policy.
                session.output().remark("The conversations that would be deleted were not counted: " + e.getMessage());
            }
            return deletion.confirm(session, "Set the idle time to " + OptionValues.age(policy.idle()) + "?");
        }
    }

    /** Returns the timelines forked from main, oldest fork first. Their descendants retain no more of its history. */
    private static List<Timeline> holders(StatehouseClient client, Retention retention) {
        if (!retention.policy().removesHistory()) {
            return List.of();
        }
        return client.inNamespace(retention.namespace()).timelines().list().stream()
                .filter(timeline -> timeline.parent().equals(Timeline.MAIN))
                .sorted(Comparator.comparingLong(Timeline::forkTs))
                .toList();
    }

    static String words(RetentionPolicy policy) {
        List<String> rules = new ArrayList<>();
        if (!policy.maxAge().isZero()) {
            rules.add("the last " + OptionValues.age(policy.maxAge()));
        }
        if (policy.maxCommits() > 0) {
            rules.add("the last " + policy.maxCommits() + " commits");
        }
        if (policy.keepVersions() > 0) {
            rules.add("the last " + policy.keepVersions() + " versions of each key");
        }
        if (policy.idle().isZero()) {
            return rules.isEmpty() ? "everything" : String.join(", ", rules);
        }
        return (rules.isEmpty() ? "all history" : String.join(", ", rules)) + "; conversations expire after "
                + OptionValues.age(policy.idle()) + " without a write";
    }

    private static JsonLine json(Retention retention, List<Timeline> holders) {
        RetentionPolicy policy = retention.policy();
        JsonLine line = new JsonLine()
                .text("namespace", retention.namespace())
                .number("max_age_ms", policy.maxAge().toMillis())
                .number("max_commits", policy.maxCommits())
                .number("keep_versions", policy.keepVersions())
                .number("floor_ts", retention.floorTs())
                .number("read_ts", retention.readTs());
        if (!policy.idle().isZero()) {
            line = line.number("idle_ms", policy.idle().toMillis());
        }
        if (retention.suspended()) {
            line = line.truth("suspended", true);
        }
        List<JsonLine> held = holders.stream()
                .map(holder -> new JsonLine().text("timeline", holder.name()).number("fork_ts", holder.forkTs()))
                .toList();
        return held.isEmpty() ? line : line.array("held_by", held);
    }
}
