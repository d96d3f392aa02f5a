package io.statehouse.cli.transfer;

import io.statehouse.cli.data.TransactionText;
import io.statehouse.cli.input.UsageError;
import io.statehouse.cli.output.JsonText;
import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A parsed and validated line of an export. Unknown fields are errors. */
sealed interface ExportedLine {
    /** Start of the placeholder that earlier clients exported for a value that was too large for them to read. */
    String UNREAD_VALUE = "{\"statehouse.error\":\"this value has ";

    /** The first line. */
    record Header(String clusterId, String namespace, long untilCommitTs, Instant untilTime) implements ExportedLine {}

    /**
     * One commit.
     *
     * @param transaction the JSON that {@code commit -f} accepts
     * @param expiresAt the expiry time of each operation's value, or null for no expiry; empty if no value expires
     * @param versions the version that each operation created in the source; empty if the line has none
     */
    record Committed(
            long commitTs,
            String committedAt,
            String transaction,
            List<@Nullable Instant> expiresAt,
            List<Long> versions)
            implements ExportedLine {
        public Committed {
            // List.copyOf rejects null elements.
            expiresAt = Collections.unmodifiableList(new ArrayList<>(expiresAt));
            versions = List.copyOf(versions);
        }

        /** Returns the transaction, with TTLs that preserve the original expiry times that are after {@code now}. */
        Commit.Builder builder(Instant untilTime, Instant now) {
            return TransactionText.read(transaction, position -> timeToLive(position, untilTime, now));
        }

        /** Returns the expiry time of an operation's value, or null if it has none. */
        @Nullable
        Instant endOf(int position) {
            return position < expiresAt.size() ? expiresAt.get(position) : null;
        }

        /**
         * A value that expired before the export gets no TTL, because the export has a separate commit that deletes it.
         */
        private @Nullable Duration timeToLive(int position, Instant untilTime, Instant now) {
            Instant end = endOf(position);
            if (end == null || !end.isAfter(untilTime)) {
                return null;
            }
            return end.isAfter(now) ? Duration.between(now, end).plusMillis(1) : Duration.ofMillis(1);
        }
    }

    /** The last line. */
    record End(long commits, String sha256) implements ExportedLine {}

    /** Parses a line, or throws a {@link UsageError} that describes the problem. */
    static ExportedLine parse(String line) {
        try {
            Json.parse(line);
        } catch (IllegalArgumentException e) {
            throw new UsageError("is " + e.getMessage(), e);
        }
        if (!line.startsWith("{")) {
            throw new UsageError("is not a JSON object");
        }
        if (line.contains(UNREAD_VALUE)) {
            throw new UsageError("has an error message in place of a large value that could not be read: export"
                    + " again with this release's statehousectl");
        }
        var fields = new Fields(line);
        if (fields.has(ExportLines.HEADER)) {
            return header(fields);
        }
        return fields.has(ExportLines.END) ? end(fields) : committed(fields);
    }

    private static ExportedLine header(Fields fields) {
        long format = fields.number(ExportLines.HEADER);
        if (format != ExportLines.FORMAT) {
            throw new UsageError("has format " + format + "; this statehousectl supports " + ExportLines.FORMAT);
        }
        var header = new Header(
                fields.text("cluster_id"),
                fields.text("namespace"),
                fields.number("until_commit_ts"),
                instant(fields.text("until_time")));
        fields.requireEmpty();
        return header;
    }

    private static ExportedLine end(Fields fields) {
        fields.take(ExportLines.END);
        var end = new End(fields.number("commits"), fields.text("sha256"));
        fields.requireEmpty();
        return end;
    }

    private static ExportedLine committed(Fields fields) {
        List<@Nullable Instant> expiresAt = new ArrayList<>();
        for (String each : fields.arrayOrNothing("expires_at")) {
            expiresAt.add(each.equals("null") ? null : instant(JsonText.string(each)));
        }
        List<Long> versions = fields.numbersOrNothing("versions");
        fields.takeOrNothing("expired");
        String committedAt = fields.text("committed_at");
        instant(committedAt);
        var committed =
                new Committed(fields.number("commit_ts"), committedAt, fields.take("transaction"), expiresAt, versions);
        fields.requireEmpty();
        // Detect an invalid transaction before any commit is imported.
        requireCommit(committed);
        return committed;
    }

    private static void requireCommit(Committed committed) {
        try {
            committed.builder(Instant.EPOCH, Instant.EPOCH);
        } catch (UsageError e) {
            throw new UsageError("is not a commit: " + e.getMessage(), e);
        }
    }

    private static Instant instant(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeException e) {
            throw new UsageError("has an invalid time: '" + text + "'", e);
        }
    }

    /** The fields of a line, which are removed as they are read so that unknown ones remain. */
    final class Fields {
        private final Map<String, String> fields = new LinkedHashMap<>();

        Fields(String line) {
            for (var field : JsonText.fields(line)) {
                if (fields.put(field.name(), field.json()) != null) {
                    throw new UsageError("has the field '" + field.name() + "' twice");
                }
            }
        }

        boolean has(String name) {
            return fields.containsKey(name);
        }

        String take(String name) {
            String json = fields.remove(name);
            if (json == null) {
                throw new UsageError("is missing the field '" + name + "'");
            }
            return json;
        }

        @Nullable
        String takeOrNothing(String name) {
            return fields.remove(name);
        }

        long number(String name) {
            try {
                return Long.parseLong(take(name));
            } catch (NumberFormatException e) {
                throw new UsageError("has no integer in '" + name + "'", e);
            }
        }

        String text(String name) {
            String json = take(name);
            if (!json.startsWith("\"")) {
                throw new UsageError("has no string in '" + name + "'");
            }
            return JsonText.string(json);
        }

        List<String> arrayOrNothing(String name) {
            String json = takeOrNothing(name);
            if (json == null) {
                return List.of();
            }
            if (!json.startsWith("[")) {
                throw new UsageError("has no array in '" + name + "'");
            }
            return JsonText.elements(json);
        }

        List<Long> numbersOrNothing(String name) {
            try {
                return arrayOrNothing(name).stream().map(Long::valueOf).toList();
            } catch (NumberFormatException e) {
                throw new UsageError("has a value in '" + name + "' that is not an integer", e);
            }
        }

        void requireEmpty() {
            for (String name : fields.keySet()) {
                throw new UsageError("has an unknown field '" + name + "'");
            }
        }
    }
}
