package io.statehouse.cli.history;

import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.input.InputText;
import io.statehouse.cli.input.Moment;
import io.statehouse.cli.input.OptionValues;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.JsonText;
import io.statehouse.cli.output.Plural;
import io.statehouse.client.Json;
import io.statehouse.client.MergeChoice;
import io.statehouse.client.NewTimeline;
import io.statehouse.client.Read;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.Timeline;
import io.statehouse.client.TimelineChange;
import io.statehouse.client.TimelineMerge;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code timeline} command, which manages branches of a namespace. */
@Command(
        name = "timeline",
        description = {
            "Creates, compares, merges and deletes timelines: branches of the namespace.",
            "A timeline starts with its parent's state at one commit; writes to it do not affect the"
                    + " parent. Other commands work on one with --timeline NAME."
        },
        subcommands = {
            TimelineCommand.Create.class,
            TimelineCommand.ListAll.class,
            TimelineCommand.Compare.class,
            TimelineCommand.Merge.class,
            TimelineCommand.Delete.class
        })
public final class TimelineCommand {
    @Command(
            name = "create",
            description = "Creates a timeline that branches from main, or from --timeline. Takes constant time,"
                    + " whatever the size of the namespace.",
            footer = {
                "",
                "Examples:",
                "  statehousectl timeline create try",
                "  statehousectl timeline create before-noon --at 2026-11-21T12:00 --ttl 7d",
                "  statehousectl --timeline try timeline create try-again"
            })
    static final class Create extends CliCommand {
        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description = "1 to 63 characters of a-z 0-9 . _ -, beginning with a letter or digit.")
        String name = "";

        @Option(
                names = "--at",
                paramLabel = "COMMIT_TS|TIME",
                description = "Branch from the state as of this commit or time. Default: now.")
        @Nullable
        String at;

        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                description = "Delete the timeline after this time: 90s, 15m, 12h, 30d. Default: never.")
        @Nullable
        String timeToLive;

        @Option(
                names = "--no-effects",
                description = "Run no tools on this timeline: a tool call returns its recorded outcome, or is refused.")
        boolean isWithoutEffects;

        @Override
        public void run() {
            NewTimeline made = NewTimeline.of(name);
            if (at != null) {
                made = made.from(Moment.parse(at).of(Read.linearizable()));
            }
            if (timeToLive != null) {
                made = made.timeToLive(OptionValues.age(timeToLive, "--ttl"));
            }
            if (isWithoutEffects) {
                made = made.withoutEffects();
            }
            Timeline timeline = session.client().timelines().create(made);
            printResult(
                    json(timeline),
                    "Created timeline " + timeline.name() + " from " + timeline.parent() + " at commit "
                            + timeline.forkTs());
        }
    }

    @Command(
            name = "list",
            description = "Lists the timelines of the namespace other than main, with their parents.",
            footer = {"", "Example:", "  statehousectl timeline list"})
    static final class ListAll extends CliCommand {
        @Override
        public void run() {
            List<Timeline> timelines = session.client().timelines().list();
            list(
                    timelines,
                    TimelineCommand::json,
                    "Namespace '" + session.namespace() + "' has only the timeline main",
                    List.of("NAME", "FROM", "UP TO COMMIT", "CREATED", "ENDS"),
                    ListAll::row);
        }

        private static List<String> row(Timeline timeline) {
            Instant ends = timeline.endsAt();
            return List.of(
                    timeline.name(),
                    timeline.parent(),
                    Long.toString(timeline.forkTs()),
                    timeline.createdAt().toString(),
                    ends == null ? "never" : ends.toString());
        }
    }

    @Command(
            name = "compare",
            description = "Shows the keys that changed on a timeline since its creation or last merge and differ"
                    + " from its parent.",
            footer = {
                "",
                "Examples:",
                "  statehousectl timeline compare try",
                "  statehousectl timeline compare try --agent planner --values"
            })
    static final class Compare extends CliCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "The timeline.")
        String name = "";

        @Option(names = "--agent", paramLabel = "NAME", description = "Only changes to this agent's keys.")
        @Nullable
        String agent;

        @Option(
                names = "--values",
                description = "Show each key's value on the timeline, on the parent, and at the merge base.")
        boolean isWithValues;

        @Override
        public void run() {
            requireNamed(agent);
            List<TimelineChange> changes = session.client().timelines().compare(name).stream()
                    .filter(change -> agent == null || change.agentId().equals(agent))
                    .toList();
            if (isWithValues && !changes.isEmpty()) {
                showValues(changes);
                return;
            }
            String whose = agent == null ? "" : " of agent " + agent;
            list(
                    changes,
                    Compare::json,
                    "Timeline '" + name + "' has no changes" + whose + " compared with its parent",
                    List.of("AGENT", "KEY", "CHANGE", "PARENT"),
                    Compare::row);
        }

        /** Reads the values by version, so that they match the comparison even after later writes. */
        private void showValues(List<TimelineChange> changes) {
            StatehouseClient client = session.client();
            String parent = client.timelines().get(name).parent();
            StatehouseClient above = client.onTimeline(parent);
            StatehouseClient there = client.onTimeline(name);
            for (TimelineChange change : changes) {
                Json before = value(there, change.agentId(), change.key(), change.baseVersion());
                Json parents = value(above, change.agentId(), change.parentKey(), change.parentVersion());
                Json own = value(there, change.agentId(), change.key(), change.version());
                if (session.isJson()) {
                    session.output()
                            .line(json(change)
                                    .json("base_value", JsonText.of(before))
                                    .json("parent_value", JsonText.of(parents))
                                    .json("value", JsonText.of(own)));
                    continue;
                }
                session.output().line(String.join("  ", row(change)));
                if (change.appended() == 0) {
                    session.output().line("  before: " + shown(before));
                    session.output().line("  " + parent + ": " + shown(parents));
                    session.output().line("  " + name + ": " + shown(own));
                }
            }
        }

        private static @Nullable Json value(StatehouseClient on, String agentId, String key, long version) {
            return version == 0 ? null : on.getVersion(agentId, key, version).value();
        }

        private static String shown(@Nullable Json value) {
            return value == null ? "nothing" : JsonText.of(value);
        }

        private static List<String> row(TimelineChange change) {
            return List.of(
                    change.agentId(),
                    change.key(),
                    change.appended() > 0 ? change.appended() + " appended" : change.isDeleted() ? "deleted" : "put",
                    change.isConflict() ? "changed too" : "unchanged");
        }

        private static JsonLine json(TimelineChange change) {
            return new JsonLine()
                    .text("agent_id", change.agentId())
                    .text("key", change.key())
                    .number("version", change.version())
                    .number("parent_version", change.parentVersion())
                    .number("base_version", change.baseVersion())
                    .truth("deleted", change.isDeleted())
                    .number("appended", change.appended())
                    .truth("conflict", change.isConflict());
        }
    }

    @Command(
            name = "merge",
            description = {
                "Merges the changes of a timeline, or of one agent on it, into its parent in one transaction.",
                "If both changed a key, nothing is merged unless an option resolves the conflict. As in"
                        + " git, ours is the parent's value and theirs is the timeline's."
            },
            footer = {
                "",
                "Examples:",
                "  statehousectl timeline merge try",
                "  statehousectl timeline merge try --agent planner",
                "  statehousectl timeline merge try --conflicts theirs",
                "  statehousectl timeline merge try --ours planner budget --value planner goal '\"both\"'"
            })
    static final class Merge extends CliCommand {
        /** Arguments per {@code --value} option: agent, key and value. */
        private static final int VALUE_WORDS = 3;

        @Parameters(index = "0", paramLabel = "NAME", description = "The timeline.")
        String name = "";

        @Option(
                names = "--agent",
                paramLabel = "NAME",
                description = "Only changes to this agent's keys; the rest stays for later merges.")
        @Nullable
        String agent;

        @Option(
                names = "--conflicts",
                paramLabel = "refuse|ours|theirs",
                description = "How to resolve keys that both sides changed. Default: refuse.")
        String conflicts = "refuse";

        @Option(
                names = "--ours",
                arity = "2",
                paramLabel = "AGENT KEY",
                hideParamSyntax = true,
                description = "Keep the parent's value of this key. May be repeated.")
        List<String> ours = new ArrayList<>();

        @Option(
                names = "--theirs",
                arity = "2",
                paramLabel = "AGENT KEY",
                hideParamSyntax = true,
                description = "Take the timeline's value of this key. May be repeated.")
        List<String> theirs = new ArrayList<>();

        @Option(
                names = "--value",
                arity = "3",
                paramLabel = "AGENT KEY JSON|-|@FILE",
                hideParamSyntax = true,
                description = "Set this key to the given value. May be repeated.")
        List<String> values = new ArrayList<>();

        @Override
        public void run() throws IOException {
            requireNamed(agent);
            TimelineMerge merge = TimelineMerge.of(name).conflicts(choice());
            if (agent != null) {
                merge = merge.onlyAgent(agent);
            }
            for (int at = 0; at < ours.size(); at += 2) {
                merge = merge.ours(ours.get(at), ours.get(at + 1));
            }
            for (int at = 0; at < theirs.size(); at += 2) {
                merge = merge.theirs(theirs.get(at), theirs.get(at + 1));
            }
            for (int at = 0; at < values.size(); at += VALUE_WORDS) {
                Json value = InputText.argument(values.get(at + 2), session.in());
                merge = merge.value(values.get(at), values.get(at + 1), value);
            }
            int keys = session.client().timelines().merge(merge);
            printResult(
                    new JsonLine().text("merged", name).number("keys", keys),
                    "Merged " + (agent == null ? "" : "agent " + agent + " of ") + "timeline " + name + ": "
                            + Plural.of(keys, "key"));
        }

        private MergeChoice choice() {
            return switch (conflicts) {
                case "refuse" -> MergeChoice.REFUSE;
                case "ours" -> MergeChoice.OURS;
                case "theirs" -> MergeChoice.THEIRS;
                default -> throw new UsageError("--conflicts is '" + conflicts + "'; use refuse, ours or theirs");
            };
        }
    }

    @Command(
            name = "delete",
            description = "Deletes a timeline and its data. It must have no child timelines.",
            footer = {"", "Example:", "  statehousectl timeline delete try"})
    static final class Delete extends CliCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "The timeline.")
        String name = "";

        @Override
        public void run() {
            session.client().timelines().delete(name);
            printResult(new JsonLine().text("deleted", name), "Deleted timeline " + name);
        }
    }

    private static void requireNamed(@Nullable String agent) {
        if ("".equals(agent)) {
            // An unset shell variable expands to this, which would select the changes of all agents.
            throw new UsageError("--agent is ''; specify an agent, or omit the option to include all agents");
        }
    }

    private static JsonLine json(Timeline timeline) {
        Instant ends = timeline.endsAt();
        return new JsonLine()
                .text("name", timeline.name())
                .text("parent", timeline.parent())
                .number("fork_ts", timeline.forkTs())
                .number("created_ts", timeline.createdTs())
                .text("created_at", timeline.createdAt().toString())
                .json("ends_at", ends == null ? "null" : JsonText.quote(ends.toString()))
                .truth("without_effects", timeline.isWithoutEffects());
    }
}
