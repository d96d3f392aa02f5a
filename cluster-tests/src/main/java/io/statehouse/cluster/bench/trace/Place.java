package io.statehouse.cluster.bench.trace;

import java.util.List;

/**
 * The methods on a commit's path, in order. They are given by name, because the agent instruments them as they load.
 */
public enum Place {
    CALL("io.statehouse.cluster.bench.trace.LoneCaller", "call", "the caller commits", ProcessRole.CLIENT),
    CLIENT_WRITE("io.grpc.netty.shaded.io.grpc.netty.WriteQueue", "flush", "writes to the socket", ProcessRole.CLIENT),
    API_READ("io.grpc.netty.NettyServerHandler", "onDataRead", "has read the request", ProcessRole.LEADER),
    TAKE("io.statehouse.node.grpc.endpoint.CommitStreamEndpoint", "take", "begins the request", ProcessRole.LEADER),
    QUEUE("io.statehouse.raft.propose.CommandQueue", "add", "queues the command", ProcessRole.LEADER),
    PROPOSE("io.statehouse.raft.propose.GroupCommit", "encode", "makes the entry", ProcessRole.LEADER),
    APPEND(
            "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker",
            "writeLogEntry",
            "appends the entry to the log",
            ProcessRole.LEADER),
    SEND(
            "org.apache.ratis.grpc.server.GrpcLogAppender",
            "sendRequest",
            "sends the entry to a follower",
            ProcessRole.LEADER),
    RECEIVE(
            "org.apache.ratis.grpc.server.GrpcServerProtocolService$ServerRequestStreamObserver",
            "onNext",
            "has the entry of the leader",
            ProcessRole.FOLLOWER),
    WRITE(
            "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker$WriteLog",
            "execute",
            "writes the entry",
            ProcessRole.LEADER,
            ProcessRole.FOLLOWER),
    FORCE(
            "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker",
            "flushOutStream",
            "forces it to the disk",
            ProcessRole.LEADER,
            ProcessRole.FOLLOWER),
    FORCED(
            "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker",
            "updateFlushedIndexIncreasingly",
            "has forced it to the disk",
            ProcessRole.LEADER,
            ProcessRole.FOLLOWER),
    REPLY(
            "org.apache.ratis.grpc.server.GrpcServerProtocolService$ServerRequestStreamObserver",
            "handleReply",
            "answers the leader",
            ProcessRole.FOLLOWER),
    ACKNOWLEDGED(
            "org.apache.ratis.grpc.server.GrpcLogAppender$AppendLogResponseHandler",
            "onNext",
            "has the answer of a follower",
            ProcessRole.LEADER),
    APPLY("io.statehouse.raft.server.RatisStateMachine", "applyTransaction", "applies the entry", ProcessRole.LEADER),
    APPLIED("io.statehouse.raft.propose.GroupCommit", "applied", "has applied the entry", ProcessRole.LEADER),
    ANSWER("io.statehouse.raft.propose.BatchInFlight", "respond", "hands out the replies", ProcessRole.LEADER),
    RESPOND("io.statehouse.node.grpc.stream.CallStream", "sendPending", "sends the answer", ProcessRole.LEADER),
    CLIENT_READ("io.statehouse.client.MultiplexedStream", "onNext", "has read the answer", ProcessRole.CLIENT),
    ANSWERED("io.statehouse.cluster.bench.trace.LoneCaller", "answered", "the caller goes on", ProcessRole.CLIENT);

    private final String type;
    private final String method;
    private final String act;

    @SuppressWarnings("ImmutableEnumChecker") // List.of makes it, and nobody can change it
    private final List<ProcessRole> roles;

    Place(String type, String method, String act, ProcessRole... roles) {
        this.type = type;
        this.method = method;
        this.act = act;
        this.roles = List.of(roles);
    }

    String type() {
        return type;
    }

    String method() {
        return method;
    }

    /** Describes the work done at this point. */
    public String act() {
        return act;
    }

    boolean isOf(ProcessRole role) {
        return roles.contains(role);
    }

    @Override
    public String toString() {
        return type.substring(type.lastIndexOf('.') + 1) + "." + method;
    }
}
