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
 * The form in which a caller reads values, and how much of a Struct the caller can take.
 *
 * <p>A Struct can be five times as large as its JSON text, and nests three messages for each level. One that the caller cannot
 * take is refused where it was asked for alone. Among others it is replaced by the reason, so that one value does not end a
 * listing or a replay for good.
 *
 * @param messagesDeepMax how deeply messages may nest for the caller's library, the answer itself not counted
 * @param takesParts whether a value that is too large for a message and asked for alone is answered by its parts
 * @param starts reads how values begin, where no more of them is wanted
 */
public record ValueForm(ValueFormat format, int messagesDeepMax, boolean takesParts, ValueStarts starts) {
    /** The only field of a Struct that says why the value is not there. */
    static final String ERROR_FIELD = "statehouse.error";

    /** Between the answer and a Struct that is one of many stands one message, such as an operation. */
    private static final int MESSAGES_BETWEEN = 1;

    /** How much is answered of a value of which only the beginning is wanted. */
    private static final int START_BYTES = 1_024;

    /** The form that a request asks for, as the caller of this thread can take it. */
    public static ValueForm of(ValueFormat format, ValueStarts starts) {
        return switch (format) {
            case VALUE_FORMAT_STRUCT -> new ValueForm(format, Calls.messagesDeepMax(), false, starts);
            case VALUE_FORMAT_JSON, VALUE_FORMAT_DATA, VALUE_FORMAT_START ->
                new ValueForm(format, Integer.MAX_VALUE, false, starts);
            case UNRECOGNIZED -> throw Refusals.invalid("options.format", "unknown: " + format);
        };
    }

    /** The same for values that are asked for alone. */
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

    /** How a value of a namespace begins. */
    ByteString start(String namespace, JsonBytes value) {
        return UnsafeByteOperations.unsafeWrap(starts.of(namespace, value, START_BYTES));
    }

    /** What is answered as bytes; null = the JSON text is. */
    @Nullable
    Data data(JsonBytes value) {
        return format == ValueFormat.VALUE_FORMAT_DATA ? DataUrl.toData(value) : null;
    }

    /** A Struct among others; with an error it holds the reason and not the value. */
    record Listed(Struct struct, @Nullable StatehouseError error) {
        /** The same as JSON text. */
        JsonBytes text() {
            return new StructJson(1).toJson(struct);
        }

        ByteString json() {
            return ResultMapper.bytes(text());
        }
    }

    /** A value that was asked for alone, as a Struct of any size. */
    Struct alone(JsonBytes value) {
        int depth = depth(value);
        if (depth > messagesDeepMax) {
            throw tooDeep(depth);
        }
        return StructJson.toStruct(value);
    }

    /** A value among others, as a Struct of any size. */
    Listed listed(JsonBytes value) {
        int depth = depth(value) + MESSAGES_BETWEEN;
        return depth > messagesDeepMax ? instead(tooDeep(depth)) : new Listed(StructJson.toStruct(value), null);
    }

    /** The same, no larger than there is room. */
    Listed listed(JsonBytes value, long bytesMax) {
        Listed listed = listed(value);
        return listed.struct().getSerializedSize() > bytesMax ? tooLarge(listed.struct(), bytesMax) : listed;
    }

    /** What stands for a Struct that there is no room for. */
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

    /** What stands among others for a value that is too large for a message. */
    static Listed inParts(JsonBytes value) {
        return instead(Refusals.inParts(value.size()));
    }

    /** Only looked at for callers who have a limit. */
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
