package io.statehouse.statemachine.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.statehouse.proto.storage.v1.LoggedKey;
import io.statehouse.proto.storage.v1.LoggedLabel;
import io.statehouse.proto.storage.v1.LoggedOrigin;
import io.statehouse.proto.storage.v1.LoggedRead;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.LargeValue;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.RecordedRead;
import java.util.ArrayList;
import java.util.List;

/** Conversions that several stored formats share, and zero-copy parsing of messages. */
final class Stored {
    private Stored() {}

    /** Reads a message whose byte fields point into the array instead of copying it. */
    static <M extends Message> M parse(Parser<M> parser, byte[] bytes, String what) {
        return parse(parser, UnsafeByteOperations.unsafeWrap(bytes).newCodedInput(), what);
    }

    static <M extends Message> M parse(Parser<M> parser, CodedInputStream input, String what) {
        try {
            input.enableAliasing(true);
            M message = parser.parseFrom(input);
            input.checkLastTagWas(0);
            return message;
        } catch (InvalidProtocolBufferException e) {
            throw new StoreFailedException("cannot read " + what + "; this replica must stop", e);
        }
    }

    static ByteString wrap(JsonBytes json) {
        return UnsafeByteOperations.unsafeWrap(json.stored());
    }

    /** Returns the size of a value, whether inline or in parts. */
    static long sizeOf(ByteString json) {
        JsonBytes head = json(json.substring(0, Math.min(json.size(), LargeValue.HEAD_BYTES)));
        return head.isInParts() ? head.size() : json.size();
    }

    static JsonBytes json(ByteString bytes) {
        return JsonBytes.ofTrusted(bytes.toByteArray());
    }

    static LoggedKey toStored(Key key) {
        Agent agent = key.agent();
        return LoggedKey.newBuilder()
                .setTimeline(agent.timeline().id())
                .setNamespace(agent.namespace())
                .setAgent(agent.id())
                .setName(key.name())
                .build();
    }

    static Key toKey(LoggedKey key) {
        // Nearly all keys are on main. Sharing that instance lets key comparisons touch less memory.
        TimelineId timeline =
                key.getTimeline() == TimelineId.MAIN.id() ? TimelineId.MAIN : new TimelineId(key.getTimeline());
        return new Agent(timeline, key.getNamespace(), key.getAgent()).key(key.getName());
    }

    static LoggedRead toStored(RecordedRead read) {
        return LoggedRead.newBuilder()
                .setKey(toStored(read.key()))
                .setVersion(read.version())
                .build();
    }

    static List<RecordedRead> toReads(List<LoggedRead> stored) {
        List<RecordedRead> reads = new ArrayList<>(stored.size());
        for (LoggedRead read : stored) {
            reads.add(new RecordedRead(toKey(read.getKey()), read.getVersion()));
        }
        return reads;
    }

    static LoggedOrigin toStored(CommitOrigin origin) {
        LoggedOrigin.Builder stored =
                LoggedOrigin.newBuilder().setActor(origin.actor()).setTraceId(origin.traceId());
        for (CommitOrigin.Label label : origin.labels()) {
            stored.addLabels(LoggedLabel.newBuilder().setName(label.name()).setValue(label.value()));
        }
        return stored.build();
    }

    static CommitOrigin toOrigin(LoggedOrigin stored) {
        if (stored.equals(LoggedOrigin.getDefaultInstance())) {
            return CommitOrigin.NONE;
        }
        List<CommitOrigin.Label> labels = new ArrayList<>(stored.getLabelsCount());
        for (LoggedLabel label : stored.getLabelsList()) {
            labels.add(new CommitOrigin.Label(label.getName(), label.getValue()));
        }
        return new CommitOrigin(stored.getActor(), stored.getTraceId(), labels);
    }
}
