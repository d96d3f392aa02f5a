package io.statehouse.node.grpc.mapping;

import com.google.protobuf.ByteString;
import com.google.protobuf.Struct;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.Value;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.service.ValueStarts;
import io.statehouse.proto.v1.Data;
import io.statehouse.proto.v1.ReadOptions;
import io.statehouse.proto.v1.StatehouseError;
import io.statehouse.proto.v1.ValueFormat;
import io.statehouse.statemachine.JsonBytes;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The format in which a caller reads values, and the caller's limits on Structs.
 *
 * <p>A Struct can be five times as large as its JSON text, and nests three messages per JSON level. A Struct that
 * exceeds the caller's limits fails a single-key read. In a listing or a replay it is replaced by an error description,
 * so that one value cannot block the rest permanently.
 *
 * @param messagesDeepMax maximum message nesting that the caller's library accepts, excluding the response itself
 * @param takesParts whether a single-key read of a value too large for a message returns references to its parts
 * @param starts reads value prefixes
 */
public record ValueForm(ValueFormat format, int messagesDeepMax, boolean takesParts, ValueStarts starts) {
    /** The only field of a Struct that replaces a value; it holds the reason. */
    static final String ERROR_FIELD = "statehouse.error";

    /** In a listing or a replay, one message, such as an operation, lies between the response and the Struct. */
    private static final int MESSAGES_BETWEEN = 1;

    /** Length of the prefix returned when only the start of a value is requested. */
    private static final int START_BYTES = 1_024;

    /** Returns the requested format with the current caller's limits. */
    public static ValueForm of(ValueFormat format, ValueStarts starts) {
        return switch (format) {
            case VALUE_FORMAT_STRUCT -> new ValueForm(format, Calls.messagesDeepMax(), false, starts);
            case VALUE_FORMAT_JSON, VALUE_FORMAT_DATA, VALUE_FORMAT_START ->
                new ValueForm(format, Integer.MAX_VALUE, false, starts);
            case UNRECOGNIZED -> throw Refusals.invalid("options.format", "unknown: " + format);
        };
    }

    /** Returns the requested format, including the option to receive large values as parts. */
    static ValueForm of(ReadOptions options, ValueStarts starts) {
        ValueForm form = of(options.getFormat(), starts);
        return new ValueForm(form.format, form.messagesDeepMax, options.getParts(), starts);
    }

    boolean isStruct() {
        return format == ValueFormat.VALUE_FORMAT_STRUCT;
    }

    boolean isStart() {
        return format == ValueFormat.VALUE_FORMAT_START;
    }

    /** Returns a prefix of the value. */
    ByteString start(String namespace, JsonBytes value) {
        return UnsafeByteOperations.unsafeWrap(starts.of(namespace, value, START_BYTES));
    }

    /** Returns the value as binary data, or null if it is to be returned as JSON text. */
    @Nullable
    Data data(JsonBytes value) {
        return format == ValueFormat.VALUE_FORMAT_DATA ? DataUrl.toData(value) : null;
    }

    /** A value in a listing or a replay. If there is an error, the Struct holds the reason instead of the value. */
    record Listed(Struct struct, @Nullable StatehouseError error) {
        /** Returns the Struct as JSON text. */
        JsonBytes text() {
            return new StructJson(1).toJson(struct);
        }

        ByteString json() {
            return ResultMapper.bytes(text());
        }
    }

    /** Converts the value of a single-key read to a Struct of any size. Throws if it nests too deeply. */
    Struct alone(JsonBytes value) {
        int depth = depth(value);
        if (depth > messagesDeepMax) {
            throw tooDeep(depth);
        }
        return StructJson.toStruct(value);
    }

    /** Converts a listed value to a Struct of any size, or to a placeholder if it nests too deeply. */
    Listed listed(JsonBytes value) {
        int depth = depth(value) + MESSAGES_BETWEEN;
        return depth > messagesDeepMax ? instead(tooDeep(depth)) : new Listed(StructJson.toStruct(value), null);
    }

    /** Converts a listed value to a Struct, or to a placeholder if it is too deep or too large. */
    Listed listed(JsonBytes value, long bytesMax) {
        Listed listed = listed(value);
        return listed.struct().getSerializedSize() > bytesMax ? tooLarge(listed.struct(), bytesMax) : listed;
    }

    /** Returns the placeholder for a Struct that is too large. */
    static Listed tooLarge(Struct struct, long bytesMax) {
        int bytes = struct.getSerializedSize();
        return instead(refused(
                "has " + bytes + " bytes, but a response is limited to " + bytesMax
                        + " (response.bytes.max); read it as JSON (options.format), or individually with"
                        + " GetStateAtVersion",
                "responseBytesMax",
                bytesMax,
                bytes));
    }

    /** Returns the placeholder for a listed value that is stored in parts. */
    static Listed inParts(JsonBytes value) {
        return instead(Refusals.inParts(value.size()));
    }

    /** Returns the nesting depth, or 0 without parsing the value if the caller has no limit. */
    private int depth(JsonBytes value) {
        return messagesDeepMax == Integer.MAX_VALUE ? 0 : StructJson.messagesDeep(value);
    }

    private ServiceException tooDeep(int depth) {
        return refused(
                "nests " + depth + " messages, but the caller's protobuf library allows " + messagesDeepMax
                        + "; read it as JSON (options.format)",
                "protobufDepthMax",
                messagesDeepMax,
                depth);
    }

    private static ServiceException refused(String why, String limit, long max, long actual) {
        return new ServiceException(
                ErrorKind.LIMIT_EXCEEDED,
                "this value as a google.protobuf.Struct " + why,
                Map.of("limit", limit, "max", Long.toString(max), "actual", Long.toString(actual)));
    }

    private static Listed instead(ServiceException why) {
        Value text = Value.newBuilder().setStringValue(why.text()).build();
        return new Listed(Struct.newBuilder().putFields(ERROR_FIELD, text).build(), StatusMapper.toError(why));
    }
}
