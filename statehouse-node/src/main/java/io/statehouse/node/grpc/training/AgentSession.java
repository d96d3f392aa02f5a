package io.statehouse.node.grpc.training;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.statehouse.proto.v1.AgentRequest;
import io.statehouse.proto.v1.AgentResponse;
import io.statehouse.proto.v1.AgentServiceGrpc;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes the agent-layer calls of a recorded run: a lease, a session with events, and tool calls. */
final class AgentSession {
    private static final int STEPS = 3;
    private static final Pattern TOKEN = Pattern.compile("\"token\": ?(\\d+)");

    private final GrpcTransport node;
    private final String id = Requests.newId();

    AgentSession(GrpcTransport node) {
        this.node = node;
    }

    void run() {
        String lease = token(execute("lease.acquire", "{'resources':['%s'],'holder':'worker'}".formatted(id)));
        execute("events.create_session", "{'id':'%s'}".formatted(id));
        for (int step = 0; step < STEPS; step++) {
            execute("events.append", "{'session_id':'%s','type':'note','payload':{'step':%d}}".formatted(id, step));
            String key = id + "-" + step;
            String claim = token(execute(
                    "tools.claim", "{'key':'%s','tool':'search','input':{'q':1},'holder':'worker'}".formatted(key)));
            execute("tools.finish", "{'key':'%s','token':%s,'outcome':'succeeded','output':[1]}".formatted(key, claim));
        }
        call(AgentServiceGrpc.getQueryMethod(), "events.read", "{'id':'%s'}".formatted(id), "");
        execute("lease.release", "{'fences':[{'resource':'%s','token':%s}]}".formatted(id, lease));
    }

    private String execute(String method, String params) {
        return call(AgentServiceGrpc.getExecuteMethod(), method, params, Requests.newId());
    }

    /** Calls a method, whose parameters are JSON with single quotes. */
    private String call(MethodDescriptor<AgentRequest, AgentResponse> rpc, String method, String params, String txnId) {
        AgentRequest request = AgentRequest.newBuilder()
                .setNamespace(Requests.NAMESPACE)
                .setMethod(method)
                .setParams(ByteString.copyFromUtf8(params.replace('\'', '"')))
                .setTxnId(txnId)
                .build();
        return node.response(rpc, request).getResult().toStringUtf8();
    }

    private static String token(String result) {
        Matcher token = TOKEN.matcher(result);
        if (!token.find()) {
            throw new IllegalStateException("the result has no token: " + result);
        }
        return token.group(1);
    }
}
