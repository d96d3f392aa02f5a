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

/** Makes new values of old ones, within the bounds of the work for one transaction and for one log entry. */
final class Edits {
    /** Once deletes by prefix take this much of the heap, further ones wait for the next log entry. */
    private static final long ENTRY_DELETED_BYTES_MAX = 16L << 20;

    private final Limits limits;
    private long workBytes;
    private long entryWorkBytes;
    private long deletedBytes;
    private long deletedBytesBefore;

    /** The last one: a transaction often adds the same amounts to several sums. */
    private @Nullable Argument last;

    private record Argument(JsonBytes text, JsonNode tree) {}

    Edits(Limits limits) {
        this.limits = limits;
    }

    /** The next transaction of the entry. */
    void begin() {
        workBytes = 0;
        deletedBytesBefore = deletedBytes;
    }

    /** A bound was passed. */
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

    /** What a value becomes by an edit; null = there is no value. */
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
        // A short patch can make a large value, and all that a log entry makes is in memory together.
        charge(after.length());
        return after;
    }

    /** Counts work that something else than an edit takes. */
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

    /** How much work the entry has left. */
    long entryRoom() {
        return Math.max(0, Limits.ENTRY_EDIT_WORK_BYTES_MAX - entryWorkBytes);
    }

    /** Counts work that has been done, refused or not: else others in the entry could have it done again for nothing. */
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
