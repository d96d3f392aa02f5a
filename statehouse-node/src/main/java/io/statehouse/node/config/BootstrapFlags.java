package io.statehouse.node.config;

import io.statehouse.proto.text.AmbiguousAmountException;
import io.statehouse.proto.text.Amounts;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** Defines and parses {@code statehoused bootstrap}. */
final class BootstrapFlags {
    static final String NAME = "bootstrap";
    static final List<Setting> SETTINGS =
            List.of(Setting.MEMBERS_FILE, Setting.RAFT_TLS_CERT, Setting.RAFT_TLS_KEY, Setting.RAFT_TLS_CA);

    private static final String UNTIL = "--until";
    private static final String TIMEOUT = "--timeout";
    private static final String TIMEOUT_DEFAULT = "10m";

    private BootstrapFlags() {}

    static CommandSpec define(CommandSpec spec) {
        return OfflineFlags.described(
                        spec,
                        "Founds a cluster of the running nodes in members.file, if every one of them is empty.",
                        "Changes nothing if one of them knows a cluster. The certificate needs URI:urn:statehouse:bootstrap.")
                .addOption(
                        OfflineFlags.option(
                                UNTIL,
                                String.class,
                                "TIME",
                                "Found no cluster after this time, such as 2026-11-21T10:15:30Z. Set it wherever the command may run again."))
                .addOption(OfflineFlags.option(
                        TIMEOUT,
                        String.class,
                        "DURATION",
                        "How long to wait for the nodes. Default: " + TIMEOUT_DEFAULT + "."));
    }

    static OfflineCommand toCommand(ParseResult result, Settings settings) {
        MembersFile members = MembersFile.from(settings);
        if (members == null) {
            throw new ConfigException(
                    NAME + " needs " + Setting.MEMBERS_FILE.flag() + ", with the list that the nodes have");
        }
        return new OfflineCommand.Bootstrap(
                members,
                NodeSecurity.raftFiles(settings),
                result.hasMatchedOption(UNTIL) ? until(result.matchedOptionValue(UNTIL, "")) : Instant.MAX,
                timeout(result.matchedOptionValue(TIMEOUT, TIMEOUT_DEFAULT)));
    }

    /** Accepts only an absolute time, since a relative one would never expire. */
    private static Instant until(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeException e) {
            throw new ConfigException(UNTIL + ": '" + text + "' is not a time such as 2026-11-21T10:15:30Z", e);
        }
    }

    private static Duration timeout(String text) {
        try {
            return Amounts.duration(text, "s")
                    .orElseThrow(() -> new ConfigException(TIMEOUT + ": '" + text + "' is not a duration such as 10m"));
        } catch (AmbiguousAmountException e) {
            throw new ConfigException(TIMEOUT + ": " + e.getMessage(), e);
        }
    }
}
