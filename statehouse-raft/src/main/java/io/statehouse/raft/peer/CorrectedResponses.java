package io.statehouse.raft.peer;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/** Corrects Ratis's responses to leaders and candidates before they are sent. */
final class CorrectedResponses implements ServerInterceptor {
    private final DeposedLeaders deposed;
    private final FlushedAppends flushed;

    CorrectedResponses(DeposedLeaders deposed, FlushedAppends flushed) {
        this.deposed = deposed;
        this.flushed = flushed;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var responded = new CorrectedCall<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(responded, headers)) {
            @Override
            public void onMessage(Q message) {
                responded.take(message);
                super.onMessage(message);
            }
        };
    }

    /** One call, which belongs to a single leader term or a single candidate. */
    private final class CorrectedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private volatile long leaderTerm;
        private volatile TermIndexProto candidateEnd = TermIndexProto.getDefaultInstance();

        private CorrectedCall(ServerCall<Q, R> call) {
            super(call);
        }

        private void take(Object request) {
            switch (request) {
                case AppendEntriesRequestProto append -> leaderTerm = append.getLeaderTerm();
                case RequestVoteRequestProto vote -> candidateEnd = vote.getCandidateLastEntry();
                default -> {}
            }
        }

        @Override
        @SuppressWarnings("unchecked") // The corrected response has the same type.
        public void sendMessage(R message) {
            super.sendMessage((R) corrected(message));
        }

        private Object corrected(Object message) {
            return switch (message) {
                case AppendEntriesReplyProto response -> flushed.afterFlush(deposed.response(leaderTerm, response));
                case RequestVoteReplyProto vote ->
                    DeposedLeaders.vote(candidateEnd, EmptyLogVotes.withoutEmptyPosition(vote));
                default -> message;
            };
        }
    }
}
