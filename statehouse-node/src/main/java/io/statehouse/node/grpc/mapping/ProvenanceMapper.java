package io.statehouse.node.grpc.mapping;

import io.statehouse.node.error.Refusals;
import io.statehouse.node.history.ProvenanceService;
import io.statehouse.proto.v1.DownstreamRead;
import io.statehouse.proto.v1.ExplainRequest;
import io.statehouse.proto.v1.ExplainResponse;
import io.statehouse.proto.v1.ExplainedRead;
import io.statehouse.proto.v1.Label;
import io.statehouse.proto.v1.VersionRef;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.journal.Provenance;
import io.statehouse.statemachine.state.StoredEntry;
import org.jspecify.annotations.Nullable;

/** Converts provenance requests and responses between wire messages and service types. */
public final class ProvenanceMapper {
    private static final int READERS_PER_PAGE = 100;

    private ProvenanceMapper() {}

    public static ProvenanceService.Query query(ExplainRequest request) {
        int readersMax = request.getDownstreamPageSize() == 0 ? READERS_PER_PAGE : request.getDownstreamPageSize();
        if (readersMax < 0) {
            throw Refusals.limitExceeded(
                    "downstream_page_size", ProvenanceService.PAGE_SIZE_MAX, Integer.toUnsignedLong(readersMax));
        }
        return new ProvenanceService.Query(
                subject(request), ApiMapper.freshness(request.getOptions()), null, position(request), readersMax);
    }

    private static ProvenanceService.Subject subject(ExplainRequest request) {
        return switch (request.getSubjectCase()) {
            case TXN_ID -> new ProvenanceService.Subject.Transaction(new TxnId(request.getTxnId()));
            case VERSION -> version(request.getVersion());
            case SUBJECT_NOT_SET -> throw Refusals.invalid("subject", "empty");
        };
    }

    public static ProvenanceService.Subject version(VersionRef ref) {
        Key key = ApiMapper.key(ref.getTimeline(), ref.getNamespace(), ref.getAgentId(), ref.getKey());
        return new ProvenanceService.Subject.Version(key, ApiMapper.unsigned(ref.getVersion()));
    }

    private static Provenance.@Nullable Position position(ExplainRequest request) {
        if (!request.getDownstream()) {
            return null;
        }
        if (request.getDownstreamPageToken().isEmpty()) {
            return Provenance.Position.START;
        }
        PageToken token = PageToken.decode(request.getDownstreamPageToken());
        try {
            int event = Integer.parseInt(token.after());
            if (event >= 0) {
                return new Provenance.Position(event, token.at());
            }
        } catch (NumberFormatException e) {
            // Rejected below, like a negative number.
        }
        throw Refusals.invalid("downstream_page_token", "invalid page token");
    }

    public static ExplainResponse response(ValueForm form, ProvenanceService.Explanation explanation) {
        // The event is never split: an explanation that exceeds the response limit is rejected.
        EventMapper events = new EventMapper(false, form, Integer.MAX_VALUE);
        ExplainResponse.Builder response = ExplainResponse.newBuilder().setEvent(events.whole(explanation.commit()));
        explanation.reads().forEach(read -> response.addReads(read(form, read)));
        explanation.readers().forEach(reader -> response.addDownstream(reader(reader)));
        Provenance.Position next = explanation.next();
        if (next != null) {
            response.setNextDownstreamPageToken(new PageToken(next.after(), Integer.toString(next.event())).encode());
        }
        return response.build();
    }

    private static ExplainedRead read(ValueForm form, Provenance.Read read) {
        ExplainedRead.Builder message = ExplainedRead.newBuilder()
                .setRef(ref(read.record().key(), read.record().version()))
                .setErased(read.isErased());
        StoredEntry entry = read.entry();
        if (entry == null) {
            return message.build();
        }
        JsonBytes value = entry.value();
        message.setCommitTs(entry.commitTs().value())
                .setTxnId(entry.txnId().value())
                .setExists(value != null);
        if (value != null && form.isStart()) {
            String namespace = read.record().key().agent().namespace();
            message.setStart(form.start(namespace, value)).setValueBytes(value.size());
        } else if (value != null && value.isInParts()) {
            message.setJson(ValueForm.inParts(value).json()).setParts(PartsMapper.parts(value));
        } else if (value != null) {
            message.setJson(ResultMapper.bytes(value));
        }
        return message.build();
    }

    private static DownstreamRead reader(ProvenanceService.Reader labeled) {
        Provenance.Reader reader = labeled.read();
        return DownstreamRead.newBuilder()
                .setTxnId(reader.txnId().value())
                .setCommitTs(reader.commitTs().value())
                .setRef(ref(reader.key(), reader.version()))
                .addAllLabels(labeled.labels().stream()
                        .map(label -> Label.newBuilder()
                                .setName(label.name())
                                .setValue(label.value())
                                .build())
                        .toList())
                .build();
    }

    public static VersionRef ref(Key key, long version) {
        return VersionRef.newBuilder()
                .setTimeline(key.agent().timeline().id())
                .setNamespace(key.agent().namespace())
                .setAgentId(key.agent().id())
                .setKey(key.name())
                .setVersion(version)
                .build();
    }
}
