package io.statehouse.node.archive;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A scripted HTTP server on loopback. It can play a proxy too, but never forwards anything. */
final class MockServer implements AutoCloseable {
    final List<Request> requests = new CopyOnWriteArrayList<>();

    private final ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Function<Request, Response> script;

    record Request(String method, String target, Map<String, String> headers) {
        String header(String name) {
            return headers.getOrDefault(name, "");
        }

        String query(String name) {
            Matcher value = Pattern.compile("[?&]" + name + "=([^&]*)").matcher(target);
            return value.find() ? URLDecoder.decode(value.group(1), StandardCharsets.UTF_8) : "";
        }
    }

    record Response(int status, String body, Map<String, String> headers) {
        static Response ok(String body) {
            return new Response(200, body, Map.of());
        }

        static Response error(int status, String code) {
            return new Response(status, "<Error><Code>" + code + "</Code></Error>", Map.of());
        }
    }

    MockServer(Function<Request, Response> script) throws IOException {
        this.script = script;
        Thread.ofPlatform().name("mock-server").daemon().start(this::serve);
    }

    String address() {
        return "127.0.0.1:" + socket.getLocalPort();
    }

    URI url() {
        return URI.create("http://" + address());
    }

    private void serve() {
        while (!socket.isClosed()) {
            try (Socket client = socket.accept()) {
                Request request = read(client);
                requests.add(request);
                Response response = script.apply(request);
                var text = new StringBuilder("HTTP/1.1 " + response.status() + " Mock\r\nConnection: close\r\n");
                response.headers().forEach((name, value) -> text.append(name + ": " + value + "\r\n"));
                text.append("Content-Length: " + response.body().length() + "\r\n\r\n" + response.body());
                client.getOutputStream().write(text.toString().getBytes(StandardCharsets.ISO_8859_1));
            } catch (IOException ignored) {
                // The client has gone, or the server was closed.
            }
        }
    }

    private static Request read(Socket client) throws IOException {
        var in = new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.ISO_8859_1));
        String first = in.readLine();
        if (first == null) {
            throw new IOException("no request");
        }
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
            String[] header = line.split(": ?", 2);
            headers.put(header[0], header[1]);
        }
        long _ = in.skip(Long.parseLong(headers.getOrDefault("Content-Length", "0")));
        String[] words = first.split(" ", -1);
        return new Request(words[0], words[1], headers);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
