package io.statehouse.node.config;

import io.statehouse.node.audit.AuditPlace;
import io.statehouse.raft.backup.RestorePoint;
import io.statehouse.statemachine.CommitTs;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** The command line of the work that is done while no node runs. */
final class OfflineFlags {
    private static final String RESTORE = "restore";
    private static final String REBUILD = "rebuild";
    private static final String SALVAGE = "salvage";
    private static final String REPAIR_LOG = "repair-log";
    private static final String VERIFY_AUDIT = "verify-audit";

    private static final String CONTAINS = "--contains";
    private static final String TO_COMMIT_TS = "--to-commit-ts";
    private static final String TO_TIME = "--to-time";

    private OfflineFlags() {}

    /** @param usual makes a command with the flags that all have */
    static void addTo(CommandSpec main, Supplier<CommandSpec> usual) {
        main.addSubcommand(RESTORE, restore(usual.get()));
        main.addSubcommand(
                REBUILD,
                described(
                        usual.get(),
                        "Derives the state of a data directory anew from its events and compares both row by row.",
                        "The directory is left as it was. The node must not run. Ends with 76 when they differ."));
        main.addSubcommand(SALVAGE, salvage(usual.get()));
        main.addSubcommand(
                REPAIR_LOG,
                described(
                        usual.get(),
                        "Proves the Raft log of a node that does not run, as its start does.",
                        "A last record that a crash cut short, and that was never acknowledged, is taken off. Everything else"
                                + " that is not as it must be is refused with 66, and nothing is changed."));
        main.addSubcommand(VERIFY_AUDIT, verifyAudit(usual.get()));
    }

    private static CommandSpec restore(CommandSpec spec) {
        return described(
                        spec,
                        "Makes an empty data directory into one of a founding member that begins with a backup.",
                        "Every founding member is restored the same way, from the same backup to the same point.")
                .addPositional(path("1", "BACKUP", "The directory that statehousectl backup wrote."))
                .addOption(option(TO_COMMIT_TS, Long.class, "COMMIT_TS", "Only up to this commit, included."))
                .addOption(option(
                        TO_TIME,
                        String.class,
                        "TIME",
                        "Only up to the latest commit at or before it, such as 2026-11-21T10:15:30Z."));
    }

    private static CommandSpec salvage(CommandSpec spec) {
        return described(
                        spec,
                        "Makes a backup of all that a node holds whose majority is lost for good: its state, and its log to"
                                + " the end.",
                        "A new cluster is restored from it. The node must not run. Of several survivors take the one whose"
                                + " log ends with the greatest term, and in it the greatest index.")
                .addPositional(path("1", "BACKUP", "The directory to write; it must not exist."));
    }

    private static CommandSpec verifyAudit(CommandSpec spec) {
        return described(
                        spec,
                        "Proves that the lines of an audit are as they were written, and none missing between the first and the last.",
                        "The node may run. Ends with 70, and the file and the line, when it is not so.")
                .addPositional(path(
                        "0..1",
                        "PATH",
                        "A directory or file of an audit, such as a copy; else that of the data directory."))
                .addOption(option(
                        CONTAINS,
                        String.class,
                        "CHAIN",
                        "A chain that a line of the node's log has shown: its line must still be there."));
    }

    private static CommandSpec described(CommandSpec spec, String... description) {
        spec.usageMessage().description(description).abbreviateSynopsis(true);
        return spec;
    }

    private static PositionalParamSpec path(String arity, String label, String description) {
        return PositionalParamSpec.builder()
                .index("0")
                .arity(arity)
                .type(Path.class)
                .paramLabel(label)
                .description(description)
                .build();
    }

    private static OptionSpec option(String name, Class<?> type, String label, String description) {
        return OptionSpec.builder(name)
                .type(type)
                .paramLabel(label)
                .description(description)
                .build();
    }

    static OfflineCommand wish(ParseResult result, Settings settings) {
        Path dataDirectory = settings.directory(Setting.DATA_DIR);
        Path backup = result.matchedPositionalValue(0, Path.of(""));
        return switch (result.commandSpec().name()) {
            case REBUILD -> new OfflineCommand.Rebuild(dataDirectory);
            case REPAIR_LOG -> new OfflineCommand.RepairLog(dataDirectory);
            case VERIFY_AUDIT ->
                new OfflineCommand.VerifyAudit(
                        result.matchedPositionalValue(0, dataDirectory.resolve(AuditPlace.DIRECTORY)),
                        result.matchedOptionValue(CONTAINS, null));
            case SALVAGE -> new OfflineCommand.Salvage(backup, dataDirectory);
            default -> new OfflineCommand.Restore(backup, dataDirectory, settings.text(Setting.NODE_ID), point(result));
        };
    }

    private static RestorePoint point(ParseResult result) {
        @Nullable Long commit = result.matchedOptionValue(TO_COMMIT_TS, null);
        @Nullable String time = result.matchedOptionValue(TO_TIME, null);
        if (commit != null && time != null) {
            throw new ConfigException("say " + TO_COMMIT_TS + " or " + TO_TIME + ", not both");
        }
        if (time != null) {
            return new RestorePoint.AtTime(wallMillis(time));
        }
        if (commit == null) {
            return new RestorePoint.End();
        }
        if (commit < 1) {
            throw new ConfigException(TO_COMMIT_TS + " is " + commit + "; the first commit is 1");
        }
        return new RestorePoint.AtCommit(new CommitTs(commit));
    }

    private static long wallMillis(String time) {
        try {
            return OffsetDateTime.parse(time).toInstant().toEpochMilli();
        } catch (DateTimeException e) {
            throw new ConfigException(
                    TO_TIME + ": '" + time + "' is no time with its zone, such as 2026-11-21T10:15:30Z");
        }
    }
}
