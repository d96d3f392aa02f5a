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
 * Imports the commits of an export, in order.
 *
 * <p>Each transaction id is derived from the source cluster, namespace and commit_ts, so rerunning an interrupted
 * import resumes it, however much later. The original id, commit_ts and time are stored as labels.
 */
final class EventImport {
    private static final int ORIGIN_DIGITS = 24;
    private static final String COMMIT_TS = "import.commit_ts";
    private static final String COMMITTED_AT = "import.committed_at";
    private static final String TXN_ID = "import.txn_id";

    private final CommandContext session;
    private final ProgressOutput remarks;
    private boolean isOntoTimeline;

    /** Counts of the commits that this run applied, and of those that an earlier run had applied. */
    private long applied;

    private long found;

    /** Commits that were too large for one transaction. */
    private long split;

    /** Number of changes skipped because of {@link ForeignKeys}. */
    private long leftOut;

    private long lastCommitTs;
    private boolean isPastImportedCommits;

    /** Log time at the start of the import, so that remaining TTLs do not depend on this machine's clock. */
    private Instant clusterTime = Instant.EPOCH;

    private long clusterTimeNanos;

    EventImport(CommandContext session) {
        this.session = session;
        this.remarks = new ProgressOutput(session);
    }

    /** Imports a file, or stdin for {@code -}. A regular file is validated completely before anything is sent. */
    void run(String fileOrDash) throws IOException {
        if (fileOrDash.equals("-")) {
            run(session.in(), "stdin");
            return;
        }
        Path path = InputText.file(fileOrDash);
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            // A pipe, such as a shell's <(...), can be read only once.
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
            if (!isAlreadyImported(id)) {
                lastCommitTs = session.client().commit(deletes.id(id).build()).commitTs();
            }
        }
    }

    /**
     * Returns the prefix of the transaction ids.
     *
     * @param timeline the commit_ts that created the target timeline; needed because all timelines share transaction
     *     ids
     */
    private static String originOf(ExportedLine.Header header, long timeline) {
        String to = timeline == 0 ? "" : "\n" + timeline;
        byte[] source = (header.clusterId() + "\n" + header.namespace() + to).getBytes(StandardCharsets.UTF_8);
        String sum = HexFormat.of().formatHex(Checksums.sha256().digest(source));
        return "import-" + sum.substring(0, ORIGIN_DIGITS) + "-";
    }

    /** Imports one commit. Each part of a split commit has its own id, so that a rerun can resume between parts. */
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

    /** Commits a transaction unless it was already imported, and returns whether this run applied it. */
    private boolean commit(ExportedLine.Committed line, String id, Instant untilTime) {
        // Commits are applied in order, so all commits after the first missing one are missing too.
        if (!isPastImportedCommits && isAlreadyImported(id)) {
            return false;
        }
        isPastImportedCommits = true;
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

    /** Looks an id up in the journal, which keeps it permanently; the ids kept for retries expire after a day. */
    private boolean isAlreadyImported(String id) {
        try {
            lastCommitTs = session.client().history().explain(id, false).event().commitTs();
            return true;
        } catch (Refused e) {
            if (e.code() == RefusalCode.TRANSACTION_NOT_FOUND) {
                return false;
            }
            if (e.code() == RefusalCode.LIMIT_EXCEEDED) {
                // The commit exists, but with its reads it exceeds the response size limit.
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

    /** Returns the human-readable result. */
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
