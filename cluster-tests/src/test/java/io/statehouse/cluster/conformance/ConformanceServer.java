package io.statehouse.cluster.conformance;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.statehouse.conformance.v1.ServerCompatRequest;
import io.statehouse.conformance.v1.ServerCompatResponse;
import io.statehouse.node.connect.ConnectCalls;
import io.statehouse.node.decision.WaiterThreads;
import io.statehouse.node.grpc.ServedMethods;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.Executors;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;

/** A server that the conformance suite starts: the classes by which a node speaks the Connect protocol, before the suite's service. */
public final class ConformanceServer {
    private static final int REQUEST_BYTES_MAX = 4 << 20;
    private static final int JSON_DEPTH_MAX = 100;

    private ConformanceServer() {}

    /** Learns from the suite which server it wants, tells it where that listens, and serves until it is killed. */
    public static void main(String[] arguments) throws Exception {
        DataInputStream input = new DataInputStream(System.in);
        ServerCompatRequest wanted = ServerCompatRequest.parseFrom(input.readNBytes(input.readInt()));
        int limit = wanted.getMessageReceiveLimit() == 0 ? REQUEST_BYTES_MAX : wanted.getMessageReceiveLimit();
        var served = new ServedMethods(
                List.of(ConformanceService.definition()),
                (call, headers) -> "",
                new Uncounted(),
                limit,
                JSON_DEPTH_MAX);
        var waiters = new WaiterThreads(
                Executors.newVirtualThreadPerTaskExecutor(),
                Runtime.getRuntime().availableProcessors());
        Server server = new Server();
        ServerConnector connector = new ServerConnector(server);
        connector.setHost("127.0.0.1");
        server.addConnector(connector);
        server.setHandler(new Calls(new ConnectCalls(served, waiters)));
        server.start();
        tell(System.out, connector.getLocalPort());
        server.join();
    }

    private static void tell(OutputStream output, int port) throws IOException {
        byte[] answer = ServerCompatResponse.newBuilder()
                .setHost("127.0.0.1")
                .setPort(port)
                .build()
                .toByteArray();
        DataOutputStream out = new DataOutputStream(output);
        out.writeInt(answer.length);
        out.write(answer);
        out.flush();
    }

    private static final class Uncounted extends ServerStreamTracer.Factory {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return new ServerStreamTracer() {};
        }
    }

    private static final class Calls extends Handler.Abstract {
        private final ConnectCalls calls;

        private Calls(ConnectCalls calls) {
            this.calls = calls;
        }

        @Override
        public boolean handle(Request request, Response response, Callback callback) {
            boolean isCall = calls.handles(Request.getPathInContext(request));
            if (isCall) {
                calls.handle(request, response, callback);
            }
            return isCall;
        }
    }
}
