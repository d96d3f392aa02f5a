package io.statehouse.cluster.chaos.workload;

import com.google.protobuf.ByteString;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.proto.v1.AbortRequest;
import io.statehouse.proto.v1.BeginTransactionRequest;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.StatehouseServiceGrpc.StatehouseServiceBlockingStub;
import io.statehouse.proto.v1.WriteRequest;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * W10: transactions are staged one operation at a time on any node, then aborted or committed, sometimes repeatedly and
 * through other nodes.
 *
 * <p>It uses the bare stub of the published contract, as that contract's clients do, so there is no client failover.
 */
public final class StagedLoad extends Workload {
    private static final Duration CALL_MAX = Duration.ofMillis(600);
    private static final int WRITES_MAX = 3;
    private static final int ABORT_PERCENT = 20;
    private static final int TRIES_MAX = 3;
    private static final int KEYS = 8;
    private static final Agent AGENT = Words.agent("staged");

    private final AtomicLong values = new AtomicLong();

    public StagedLoad() {
        super(Load.STAGED, "staged", 1);
    }

    @Override
    Actor hire(Desk desk) {
        return () -> {
            Response begun = desk.record(new Request.Begin(), () -> {
                var request = BeginTransactionRequest.getDefaultInstance();
                return new Response.Begun(
                        new TxnId(stub(desk).beginTransaction(request).getTxnId()));
            });
            if (begun instanceof Response.Begun transaction) {
                goOn(transaction.txnId(), desk);
            }
        };
    }

    private static StatehouseServiceBlockingStub stub(Desk desk) {
        return desk.stub(StatehouseServiceGrpc::newBlockingStub, CALL_MAX);
    }

    private void goOn(TxnId id, Desk desk) {
        int writes = 1 + desk.random().nextInt(WRITES_MAX);
        int staged = 0;
        for (int write = 0; write < writes; write++) {
            staged += stage(id, desk) ? 1 : 0;
        }
        // An empty commit belongs to no namespace, so no namespace's journal would show it.
        if (staged == 0 || desk.chance(ABORT_PERCENT)) {
            abort(id, desk);
        } else {
            commit(id, desk);
        }
    }

    /** Returns whether the operation was certainly staged. */
    private boolean stage(TxnId id, Desk desk) {
        Key key = AGENT.key("key-" + desk.random().nextInt(KEYS));
        long value = values.incrementAndGet();
        Response response = desk.record(new Request.Stage(id, Words.put(key, value)), () -> {
            var unusedAnswer = stub(desk)
                    .write(WriteRequest.newBuilder()
                            .setTxnId(id.value())
                            .setNamespace(key.agent().namespace())
                            .setAgentId(key.agent().id())
                            .setKey(key.name())
                            .setJson(ByteString.copyFromUtf8(Long.toString(value)))
                            .build());
            return new Response.Done();
        });
        return response instanceof Response.Done;
    }

    private static void commit(TxnId id, Desk desk) {
        var request = CommitRequest.newBuilder().setTxnId(id.value()).build();
        Response answer = null;
        for (int attempt = 0; attempt < TRIES_MAX && answer == null; attempt++) {
            answer = desk.record(new Request.CommitStaged(id), () -> {
                var done = stub(desk).commit(request);
                return new Response.Committed(
                        new CommitTs(done.getCommitTs()), done.getVersionsList(), done.getReplayed());
            });
        }
    }

    private static void abort(TxnId id, Desk desk) {
        var request = AbortRequest.newBuilder().setTxnId(id.value()).build();
        var _ = desk.record(new Request.Abort(id), () -> {
            var unusedAnswer = stub(desk).abort(request);
            return new Response.Done();
        });
    }
}
