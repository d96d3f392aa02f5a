package io.statehouse.statemachine.decide;

import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.json.JsonAddition;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonParser;
import io.statehouse.statemachine.json.JsonPatch;
import io.statehouse.statemachine.json.JsonPatchException;
import io.statehouse.statemachine.json.JsonSyntaxException;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.json.MergePatch;
import org.jspecify.annotations.Nullable;

/** Applies edits to values, within the work budgets of a transaction and of a log entry. */
final class Edits {
    /** Once deletes by prefix take this much of the heap, further ones wait for the next log entry. */
    private static final long ENTRY_DELETED_BYTES_MAX = 16L << 20;

    private final Limits limits;
    private long workBytes;
    private long entryWorkBytes;
    private long deletedBytes;
    private long deletedBytesBefore;

    /** The last parsed argument, cached because a transaction often adds the same amounts to several keys. */
    private @Nullable Argument last;

    private record Argument(JsonBytes text, JsonNode tree) {}

    Edits(Limits limits) {
        this.limits = limits;
    }

    /** Starts the next transaction of the entry. */
    void begin() {
        workBytes = 0;
        deletedBytesBefore = deletedBytes;
    }

    /** Thrown when a limit is exceeded. */
    static final class TooLargeException extends Exception {
        private static final long serialVersionUID = 1L;

        private final transient Reply.LimitExceeded reply;

        TooLargeException(Reply.LimitExceeded reply) {
            super(reply.limit(), null, false, false);
            this.reply = reply;
        }

        Reply.LimitExceeded reply() {
            return reply;
        }
    }

    /** Returns the edited value. {@code before} is null if the key has no value. */
    JsonBytes apply(KeyOperation.Edit edit, @Nullable JsonBytes before) throws JsonPatchException, TooLargeException {
        if (before != null && before.isInParts()) {
            throw new JsonPatchException(
                    "the value has " + before.size() + " bytes; edits take values of up to " + limits.valueBytesMax());
        }
        charge(edit.argument().length() + (before == null ? 0L : before.length()));
        JsonNode argument = argument(edit.argument());
        JsonNode found = before == null ? null : parse(before);
        JsonBytes after = JsonWriter.write(
                switch (edit.change()) {
                    case ADD -> JsonAddition.add(found, argument, Limits.DECIMAL_DIGITS_MAX);
                    case MERGE_PATCH -> MergePatch.apply(found == null ? JsonNode.JsonObject.EMPTY : found, argument);
                    case JSON_PATCH ->
                        JsonPatch.of(argument)
                                .apply(
                                        found == null ? JsonNode.JsonObject.EMPTY : found,
                                        new JsonPatch.Bounds(limits.jsonDepthMax(), limits.valueBytesMax()),
                                        this::charge);
                });
        if (after.length() > limits.valueBytesMax()) {
            throw new TooLargeException(
                    new Reply.LimitExceeded("valueBytesMax", limits.valueBytesMax(), after.length()));
        }
        // A short patch can produce a large value, and all results of a log entry are in memory at once.
        charge(after.length());
        return after;
    }

    /** Charges work to both budgets before it is done. Operations other than edits use this too. */
    void charge(long bytes) throws TooLargeException {
        workBytes += bytes;
        if (workBytes > Limits.EDIT_WORK_BYTES_MAX) {
            throw new TooLargeException(
                    new Reply.LimitExceeded("editWorkBytesMax", Limits.EDIT_WORK_BYTES_MAX, workBytes));
        }
        if (entryWorkBytes + bytes > Limits.ENTRY_EDIT_WORK_BYTES_MAX) {
            throw new TooLargeException(new Reply.LimitExceeded(
                    Limits.ENTRY_EDIT_WORK, Limits.ENTRY_EDIT_WORK_BYTES_MAX, entryWorkBytes + bytes));
        }
        entryWorkBytes += bytes;
    }

    void countDelete(long heapBytes) {
        deletedBytes += heapBytes;
    }

    /** Has the transaction retried in a later entry if the ones before it have deleted too much by prefix. */
    void requireRoomForDeletes() throws TooLargeException {
        if (deletedBytesBefore > ENTRY_DELETED_BYTES_MAX) {
            throw new TooLargeException(
                    new Reply.LimitExceeded(Limits.ENTRY_EDIT_WORK, ENTRY_DELETED_BYTES_MAX, deletedBytesBefore));
        }
    }

    /** Returns the remaining work budget of the entry. */
    long entryRoom() {
        return Math.max(0, Limits.ENTRY_EDIT_WORK_BYTES_MAX - entryWorkBytes);
    }

    /**
     * Charges work that is already done, even if this refuses the transaction. Otherwise later transactions in the
     * entry could repeat the work without limit.
     */
    void spend(long bytes) throws TooLargeException {
        workBytes += bytes;
        entryWorkBytes += bytes;
        if (entryWorkBytes > Limits.ENTRY_EDIT_WORK_BYTES_MAX) {
            throw new TooLargeException(
                    new Reply.LimitExceeded(Limits.ENTRY_EDIT_WORK, Limits.ENTRY_EDIT_WORK_BYTES_MAX, entryWorkBytes));
        }
        if (workBytes > Limits.EDIT_WORK_BYTES_MAX) {
            throw new TooLargeException(
                    new Reply.LimitExceeded("editWorkBytesMax", Limits.EDIT_WORK_BYTES_MAX, workBytes));
        }
    }

    private JsonNode argument(JsonBytes text) throws JsonPatchException {
        Argument known = last;
        if (known == null || !known.text.equals(text)) {
            known = new Argument(text, parse(text));
            last = known;
        }
        return known.tree;
    }

    private JsonNode parse(JsonBytes json) throws JsonPatchException {
        try {
            return JsonParser.parse(json.utf8(), limits.jsonDepthMax());
        } catch (JsonSyntaxException e) {
            throw new JsonPatchException("not JSON: " + e.getMessage());
        }
    }
}
