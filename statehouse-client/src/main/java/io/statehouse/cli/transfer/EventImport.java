package io.statehouse.cli.transfer;

import io.statehouse.cli.command.CommandContext;
import io.statehouse.cli.command.ErrorText;
import io.statehouse.cli.command.ProgressOutput;
import io.statehouse.cli.input.InputText;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonLine;
import io.statehouse.cli.output.Plural;
import io.statehouse.client.Commit;
import io.statehouse.client.CommitResult;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.StatehouseException.Refused;
import io.statehouse.proto.file.Checksums;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;

/**
 * Commits the commits of an export again, in their order.
 *
 * <p>Each has a transaction id that is made of where it comes from, so that an import that was interrupted goes on where it
 * stopped when it is run again, however much later. What it was before is kept as labels.
 */
final class EventImport {
    private static final int ORIGIN_DIGITS = 24;
    private static final String COMMIT_TS = "import.commit_ts";
    private static final String COMMITTED_AT = "import.committed_at";
    private static final String TXN_ID = "import.txn_id";

    private final CommandContext session;
    private final ProgressOutput remarks;
    private boolean isOntoTimeline;

    /** Commits made by this run, and those that an earlier one had made. */
    private long applied;

    private long found;

    /** Commits that were too large for one transaction. */
    private long split;

    /** Changes of {@link ForeignKeys}. */
    private long leftOut;

    private long lastCommitTs;
    private boolean isBeyondWhatIsThere;

    /** Where the import began: what is left of a time to live does not depend on the clock of this machine. */
    private Instant clusterTime = Instant.EPOCH;

    private long clusterTimeNanos;

    EventImport(CommandContext session) {
        this.session = session;
        this.remarks = new ProgressOutput(session);
    }

    /** Imports a file, or {@code -} for stdin. A file is read and checked whole before anything is sent. */
    void run(String fileOrDash) throws IOException {
        if (fileOrDash.equals("-")) {
            run(session.in(), "stdin");
            return;
        }
        Path path = InputText.file(fileOrDash);
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            // A pipe, such as the <(...) of a shell, can be read once.
            try (InputStream in = Files.newInputStream(path)) {
                run(in, fileOrDash);
            }
            return;
        }
        try (InputStream in = Files.newInputStream(path)) {
            ExportReader reader = ExportReader.open(in, fileOrDash);
            while (reader.next() != null) {
                remarks.print(() -> "line " + reader.line() + " is valid");
            }
        }
        try (InputStream in = Files.newInputStream(path)) {
            run(in, fileOrDash);
        }
    }

    private void run(InputStream in, String name) throws IOException {
        ExportReader reader = ExportReader.open(in, name);
        clusterTime = session.client().admin().logTime();
        clusterTimeNanos = System.nanoTime();
        long timeline = session.timelineMadeBy();
        isOntoTimeline = timeline != 0;
        String origin = originOf(reader.header(), timeline);
        var expired = new ExpiredValues(reader.header().untilTime());
        var lists = new ListCounters(session.client());
        long last = 0;
        for (var line = reader.next(); line != null; line = reader.next()) {
            last = line.commitTs();
            try {
                lists.prepare(line, isOntoTimeline);
                apply(line, origin + line.commitTs(), reader.header().untilTime(), expired);
            } catch (StatehouseException e) {
                throw new UsageError(
                        "line " + reader.line() + ": " + ErrorText.of(e, session, ErrorText.Repetition.AT_ONCE) + "; "
                                + (applied + found) + " commits were imported; run the same command again to resume",
                        e);
            }
        }
        int part = 0;
        for (Commit.Builder deletes : expired.deletes()) {
            part++;
            String id = origin + last + "-expired-" + part;
            if (!isThere(id)) {
                lastCommitTs = session.client().commit(deletes.id(id).build()).commitTs();
            }
        }
    }

    /** @param timeline the commit that made the one that is imported to; an id stands for one transaction on all of them */
    private static String originOf(ExportedLine.Header header, long timeline) {
        String to = timeline == 0 ? "" : "\n" + timeline;
        byte[] source = (header.clusterId() + "\n" + header.namespace() + to).getBytes(StandardCharsets.UTF_8);
        String sum = HexFormat.of().formatHex(Checksums.sha256().digest(source));
        return "import-" + sum.substring(0, ORIGIN_DIGITS) + "-";
    }

    /** A part behind the first one has an id of its own, so that a repetition goes on behind those that are there. */
    private void apply(ExportedLine.Committed line, String id, Instant untilTime, ExpiredValues expired) {
        ImportParts parts = ImportParts.of(line, isOntoTimeline);
        parts.transactions().forEach(expired::add);
        int count = parts.transactions().size();
        boolean isNew = false;
        for (int part = 1; part <= count; part++) {
            isNew |= commit(parts.transactions().get(part - 1), part == 1 ? id : id + "-" + part, untilTime);
        }
        if (isNew) {
            applied++;
        } else if (count > 0) {
            found++;
        }
        split += count > 1 ? 1 : 0;
        leftOut += parts.leftOut();
        remarks.print(() -> "commit_ts " + line.commitTs() + " of the export");
    }

    /** Whether this run has made the commit. */
    private boolean commit(ExportedLine.Committed line, String id, Instant untilTime) {
        // Applied in order, so behind the first one that is not there none is.
        if (!isBeyondWhatIsThere && isThere(id)) {
            return false;
        }
        isBeyondWhatIsThere = true;
        Commit.Builder commit = line.builder(untilTime, clusterTime.plusNanos(System.nanoTime() - clusterTimeNanos));
        String originalId = commit.build().id();
        CommitResult result = session.client()
                .commit(commit.id(id)
                        .label(COMMIT_TS, Long.toString(line.commitTs()))
                        .label(COMMITTED_AT, line.committedAt())
                        .label(TXN_ID, originalId == null ? "" : originalId)
                        .build());
        lastCommitTs = result.commitTs();
        return !result.replayed();
    }

    /** The journal knows it for ever; the ids kept for retries are forgotten after a day. */
    private boolean isThere(String id) {
        try {
            lastCommitTs = session.client().history().explain(id, false).event().commitTs();
            return true;
        } catch (Refused e) {
            if (e.code() == RefusalCode.TRANSACTION_NOT_FOUND) {
                return false;
            }
            if (e.code() == RefusalCode.LIMIT_EXCEEDED) {
                // It was found, and with all that it had read it is larger than an answer.
                return true;
            }
            throw e;
        }
    }

    JsonLine json() {
        return new JsonLine()
                .number("commits", applied)
                .number("already_there", found)
                .number("split", split)
                .number("left_out", leftOut)
                .number("commit_ts", lastCommitTs);
    }

    /** What people are told instead. */
    String summary() {
        return "Imported " + Plural.of(applied, "commit") + (found == 0 ? "" : " (already present: " + found + ")")
                + ", the last at commit_ts " + lastCommitTs;
    }

    void reportDifferences() {
        if (split > 0) {
            session.output()
                    .remark(Plural.of(split, "commit") + " exceeded the limits of one transaction and had to be split");
        }
        if (leftOut > 0) {
            session.output()
                    .remark("Skipped " + Plural.of(leftOut, "change")
                            + ": leases, approvals, budgets and tool calls, which all timelines share; checkpoints,"
                            + " which refer to the old commit numbers; and the session index, which is rebuilt");
        }
    }
}
