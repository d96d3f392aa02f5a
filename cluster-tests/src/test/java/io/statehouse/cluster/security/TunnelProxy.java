package io.statehouse.cluster.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.statehouse.proto.address.HostPort;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP proxy that requires a password, and tunnels each allowed {@code host:port} to that port on loopback. */
final class TunnelProxy implements AutoCloseable {
    private static final String CREDENTIALS = "Basic " + Base64.getEncoder().encodeToString("ada:p@ss".getBytes(UTF_8));

    /** The target of every request. */
    final List<String> targets = new CopyOnWriteArrayList<>();

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Set<String> allowed;

    TunnelProxy(Set<String> allowed) throws IOException {
        this.allowed = allowed;
        threads.execute(this::accept);
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    String url() {
        return "http://ada:p%40ss@" + address();
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdownNow();
    }

    private void accept() {
        try {
            while (!server.isClosed()) {
                Socket client = server.accept();
                threads.execute(() -> serve(client));
            }
        } catch (IOException e) {
            // The proxy was closed.
        }
    }

    private void serve(Socket client) {
        try (client) {
            // Clients wait for the response, so the reader buffers nothing beyond the headers.
            List<String> head = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .toList();
            String target = head.isEmpty() ? "" : head.getFirst().split(" ", -1)[1];
            targets.add(target);
            if (!allowed.contains(target) || head.stream().noneMatch(line -> line.endsWith(CREDENTIALS))) {
                respond(
                        client,
                        "407 Proxy Authentication Required\r\nProxy-Authenticate: Basic realm=\"test\"\r\nContent-Length: 0");
                return;
            }
            try (var upstream = new Socket(
                    InetAddress.getLoopbackAddress(), HostPort.parse(target).port())) {
                respond(client, "200 OK");
                threads.execute(() -> copy(upstream, client));
                copy(client, upstream);
            }
        } catch (IOException e) {
            // The client sees a closed connection.
        }
    }

    private static void respond(Socket client, String head) throws IOException {
        client.getOutputStream().write(("HTTP/1.1 " + head + "\r\n\r\n").getBytes(UTF_8));
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            // Either side may end the tunnel.
        }
    }
}
