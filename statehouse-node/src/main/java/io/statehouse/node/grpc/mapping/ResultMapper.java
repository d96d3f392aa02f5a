package io.statehouse.node.grpc.mapping;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.service.TransactionOutcome;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.Data;
import io.statehouse.proto.v1.DeletedKey;
import io.statehouse.proto.v1.GetStateAtVersionResponse;
import io.statehouse.proto.v1.GetStateResponse;
import io.statehouse.proto.v1.GetTransactionResponse;
import io.statehouse.proto.v1.ResolveTransactionResponse;
import io.statehouse.proto.v1.StateEntry;
import io.statehouse.proto.v1.TransactionStatus;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts results of the services to messages. */
public final class ResultMapper {
    private ResultMapper() {}

    public static CommitResponse commit(Reply.Committed committed) {
        return CommitResponse.newBuilder()
                .setCommitTs(committed.commitTs().value())
                .setWallTimeMs(committed.wallMillis())
                .addAllVersions(committed.versions())
                .setReplayed(committed.isReplayed())
                .addAllDeleted(deleted(committed))
                .build();
    }

    private static List<DeletedKey> deleted(Reply.Committed committed) {
        return committed.deleted().stream()
                .map(deleted -> DeletedKey.newBuilder()
                        .setTimeline(deleted.key().agent().timeline().id())
                        .setNamespace(deleted.key().agent().namespace())
                        .setAgentId(deleted.key().agent().id())
                        .setKey(deleted.key().name())
                        .setVersion(deleted.version())
                        .build())
                .toList();
    }

    /**
     * Converts one result of a multi-key read. A large value that the caller cannot receive is replaced by an error
     * description instead of failing the request.
     */
    static GetStateResponse oneOfMany(StateView view, Key key, @Nullable StoredEntry entry, ValueForm form) {
        JsonBytes value = entry == null ? null : entry.value();
        if (entry == null || value == null || !value.isInParts() || form.takesParts() || form.isStart()) {
            return state(view, key, entry, form);
        }
        JsonBytes reason = ValueForm.inParts(value).text();
        return state(
                view,
                key,
                new StoredEntry(reason, entry.version(), entry.commitTs(), entry.wallMillis(), entry.txnId()),
                form);
    }

    static GetStateResponse state(StateView view, Key key, @Nullable StoredEntry entry, ValueForm form) {
        GetStateResponse.Builder response =
                GetStateResponse.newBuilder().setReadTs(view.at().value());
        if (entry == null) {
            return response.build();
        }
        JsonBytes value = entry.value();
        if (value != null && form.isStart()) {
            response.setStart(form.start(key.agent().namespace(), value)).setValueBytes(value.size());
        } else if (value != null && value.isInParts() && form.takesParts()) {
            response.setParts(PartsMapper.parts(value));
        } else if (value != null && value.isInParts()) {
            throw Refusals.inParts(value.size());
        } else if (value != null && form.isStruct()) {
            response.setValue(form.alone(value));
        } else if (value != null) {
            Data data = form.data(value);
            var _ = data == null ? response.setJson(bytes(value)) : response.setData(data);
        }
        return response.setExists(value != null)
                .setVersion(entry.version())
                .setCommitTs(entry.commitTs().value())
                .setWallTimeMs(entry.wallMillis())
                .build();
    }

    static GetStateAtVersionResponse stateAtVersion(
            StateView view, Key key, @Nullable StoredEntry entry, ValueForm form) {
        return copyFields(state(view, key, entry, form), GetStateAtVersionResponse.newBuilder())
                .build();
    }

    /** Copies a message into a builder of another type that has the same fields. */
    private static <B extends Message.Builder> B copyFields(Message result, B copy) {
        result.getAllFields()
                .forEach((field, value) ->
                        copy.setField(copy.getDescriptorForType().findFieldByNumber(field.getNumber()), value));
        return copy;
    }

    /**
     * Converts an entry of a listing.
     *
     * @param bytesMax maximum size of the value as a Struct
     */
    static StateEntry entry(String namespace, NamedEntry named, ValueForm form, long bytesMax) {
        StoredEntry entry = named.entry();
        StateEntry.Builder response = StateEntry.newBuilder()
                .setKey(named.name())
                .setVersion(entry.version())
                .setCommitTs(entry.commitTs().value())
                .setWallTimeMs(entry.wallMillis());
        JsonBytes value = entry.value();
        if (value != null && form.isStart()) {
            response.setStart(form.start(namespace, value)).setValueBytes(value.size());
        } else if (value != null && (form.isStruct() || value.isInParts())) {
            ValueForm.Listed listed = value.isInParts() ? ValueForm.inParts(value) : form.listed(value, bytesMax);
            var _ = form.isStruct() ? response.setValue(listed.struct()) : response.setJson(listed.json());
            if (listed.error() != null) {
                response.setValueError(listed.error());
            }
            if (value.isInParts()) {
                response.setParts(PartsMapper.parts(value));
            }
        } else if (value != null) {
            Data data = form.data(value);
            var _ = data == null ? response.setJson(bytes(value)) : response.setData(data);
        }
        return response.build();
    }

    public static GetTransactionResponse fate(TransactionOutcome fate) {
        return copyFields(resolved(fate), GetTransactionResponse.newBuilder()).build();
    }

    public static ResolveTransactionResponse resolved(TransactionOutcome fate) {
        ResolveTransactionResponse.Builder response = ResolveTransactionResponse.newBuilder();
        return switch (fate) {
            case TransactionOutcome.Committed committed ->
                response.setStatus(TransactionStatus.TRANSACTION_STATUS_COMMITTED)
                        .setCommitTs(committed.reply().commitTs().value())
                        .setWallTimeMs(committed.reply().wallMillis())
                        .addAllVersions(committed.reply().versions())
                        .addAllDeleted(deleted(committed.reply()))
                        .build();
            case TransactionOutcome.Administered administered ->
                response.setStatus(TransactionStatus.TRANSACTION_STATUS_COMMITTED)
                        .setChanged(administered.changed())
                        .build();
            case TransactionOutcome.Aborted aborted ->
                response.setStatus(TransactionStatus.TRANSACTION_STATUS_ABORTED).build();
            case TransactionOutcome.Refused refused ->
                response.setStatus(TransactionStatus.TRANSACTION_STATUS_REFUSED)
                        .setRefusal(StatusMapper.toError(refused.why()))
                        .build();
            case TransactionOutcome.Staged staged ->
                response.setStatus(TransactionStatus.TRANSACTION_STATUS_STAGED).build();
            case TransactionOutcome.Unknown unknown ->
                response.setStatus(TransactionStatus.TRANSACTION_STATUS_UNKNOWN).build();
        };
    }

    /** Wraps the value's bytes without copying, which is safe because they never change. */
    public static ByteString bytes(JsonBytes value) {
        return UnsafeByteOperations.unsafeWrap(value.utf8());
    }
}
