package io.statehouse.node.grpc.mapping;

import io.statehouse.proto.v1.Label;
import io.statehouse.proto.v1.Operation;
import io.statehouse.proto.v1.Origin;
import io.statehouse.proto.v1.ReadRecord;
import io.statehouse.proto.v1.ReplayEvent;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.ArrayList;
import java.util.List;

/** Converts committed transactions to messages that fit a client's limits. */
public record EventMapper(boolean isOfOneAgent, ValueForm form, int messageBytesMax) {
    /** Bytes reserved for the tag and length of an operation, a read or {@code part_of}. */
    private static final int FIELD_BYTES = 12;

    /**
     * Converts a commit to one message, or to several if it is too large. A message exceeds the limit only if it holds
     * a single value as JSON text.
     */
    public List<ReplayEvent> events(CommittedTransaction transaction) {
        ReplayEvent whole = whole(transaction);
        return whole.getSerializedSize() <= messageBytesMax ? List.of(whole) : parts(whole);
    }

    /** Converts a commit to a single message, regardless of size. */
    ReplayEvent whole(CommittedTransaction transaction) {
        ReplayEvent.Builder message = head(transaction);
        transaction.readSet().forEach(read -> message.addReadSet(readRecord(read)));
        transaction.events().forEach(event -> message.addOperations(operation(event)));
        return message.build();
    }

    private List<ReplayEvent> parts(ReplayEvent whole) {
        ReplayEvent head = whole.toBuilder().clearOperations().clearReadSet().build();
        int headBytes = head.getSerializedSize() + FIELD_BYTES;
        List<ReplayEvent.Builder> parts = new ArrayList<>();
        ReplayEvent.Builder part = head.toBuilder().addAllReadSet(whole.getReadSetList());
        long size = (long) part.build().getSerializedSize() + FIELD_BYTES;
        boolean isEmpty = part.getReadSetCount() == 0;
        for (Operation operation : whole.getOperationsList()) {
            Operation fitting = fitting(operation, messageBytesMax - headBytes - FIELD_BYTES);
            long added = (long) fitting.getSerializedSize() + FIELD_BYTES;
            if (!isEmpty && size + added > messageBytesMax) {
                parts.add(part);
                part = head.toBuilder();
                size = headBytes;
            }
            part.addOperations(fitting);
            size += added;
            isEmpty = false;
        }
        parts.forEach(unfinished -> unfinished.setPartOf(whole.getCommitTs()));
        parts.add(part);
        return parts.stream().map(ReplayEvent.Builder::build).toList();
    }

    /** Replaces a Struct that is too large even for a message of its own with an error. */
    private Operation fitting(Operation operation, int bytesMax) {
        if (!operation.hasValue() || operation.getSerializedSize() <= bytesMax) {
            return operation;
        }
        Operation.Builder instead = operation.toBuilder();
        setListed(instead, ValueForm.tooLarge(operation.getValue(), bytesMax));
        return instead.build();
    }

    private ReplayEvent.Builder head(CommittedTransaction transaction) {
        ReplayEvent.Builder message = ReplayEvent.newBuilder()
                .setTxnId(transaction.txnId().value())
                .setCommitTs(transaction.commitTs().value())
                .setWallTimeMs(transaction.wallMillis())
                .setOrigin(origin(transaction.origin()));
        if (!transaction.events().isEmpty()) {
            Agent agent = transaction.events().get(0).key().agent();
            message.setNamespace(agent.namespace());
            if (isOfOneAgent) {
                message.setAgentId(agent.id());
            }
        }
        return message;
    }

    public static ReadRecord readRecord(io.statehouse.statemachine.command.RecordedRead read) {
        return ReadRecord.newBuilder()
                .setTimeline(read.key().agent().timeline().id())
                .setNamespace(read.key().agent().namespace())
                .setAgentId(read.key().agent().id())
                .setKey(read.key().name())
                .setVersion(read.version())
                .build();
    }

    public static Origin origin(io.statehouse.statemachine.command.CommitOrigin origin) {
        Origin.Builder message = Origin.newBuilder().setActor(origin.actor()).setTraceId(origin.traceId());
        origin.labels()
                .forEach(label -> message.addLabels(
                        Label.newBuilder().setName(label.name()).setValue(label.value())));
        return message.build();
    }

    private Operation operation(KeyEvent event) {
        Key key = event.key();
        Operation.Builder operation = Operation.newBuilder()
                .setTimeline(key.agent().timeline().id())
                .setKey(key.name())
                .setVersion(event.version());
        if (!isOfOneAgent) {
            operation
                    .setNamespace(key.agent().namespace())
                    .setAgentId(key.agent().id());
        }
        switch (event) {
            case KeyEvent.EntryPut put -> setValue(operation, put);
            case KeyEvent.EntryDeleted deleted ->
                operation.setExpired(deleted.isExpiry()).setErased(deleted.isErasedPut());
            case KeyEvent.EntryErased erased -> operation.setErased(true);
        }
        return operation.build();
    }

    private void setValue(Operation.Builder operation, KeyEvent.EntryPut put) {
        operation.setExpiresMs(put.expiresMillis());
        if (form.isStart()) {
            operation
                    .setStart(form.start(put.key().agent().namespace(), put.value()))
                    .setValueBytes(put.value().size());
        } else if (put.value().isInParts()) {
            setListed(operation, ValueForm.inParts(put.value()));
            operation.setParts(PartsMapper.parts(put.value()));
        } else if (form.isStruct()) {
            setListed(operation, form.listed(put.value()));
        } else {
            operation.setJson(ResultMapper.bytes(put.value()));
        }
    }

    private void setListed(Operation.Builder operation, ValueForm.Listed listed) {
        var _ = form.isStruct() ? operation.setValue(listed.struct()) : operation.setJson(listed.json());
        if (listed.error() != null) {
            operation.setValueError(listed.error());
        }
    }
}
