package io.statehouse.cli.credentials;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.statehouse.cli.input.UsageError;
import io.statehouse.client.SignInClient;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Signs in with a browser on this machine, which the provider redirects to a loopback port (RFC 8252).
 *
 * @param port 0 for any free port
 * @param prompt receives the URL to open
 */
public record LoopbackFlow(int port, Consumer<String> prompt) implements Credentials.Flow {
    private static final String HOST = "127.0.0.1";
    private static final String PATH = "/callback";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** With one thread, an unfinished request would block the redirect. */
    private static final int THREADS = 4;

    @Override
    public SignInClient.Tokens run(SignInClient client) throws InterruptedException {
        HttpServer server = bind();
        ExecutorService threads =
                Executors.newFixedThreadPool(THREADS, work -> new Thread(work, "statehousectl-redirect"));
        server.setExecutor(threads);
        server.start();
        try {
            return client.withAuthorizationCode(redirectUri(server), (url, state) -> awaitCode(server, url, state));
        } finally {
            server.stop(0);
            threads.shutdownNow();
        }
    }

    @SuppressWarnings("AddressSelection") // the registered redirect URI names this address, even if Java prefers IPv6
    private HttpServer bind() {
        try {
            return HttpServer.create(new InetSocketAddress(HOST, port), 0);
        } catch (IOException e) {
            throw new UsageError(
                    "cannot listen on " + HOST + ":" + port + ": " + e.getMessage() + "; choose another --port", e);
        }
    }

    private static String redirectUri(HttpServer server) {
        return "http://" + HOST + ":" + server.getAddress().getPort() + PATH;
    }

    private String awaitCode(HttpServer server, String url, String state) throws InterruptedException {
        BlockingQueue<Map<String, String>> redirects = new ArrayBlockingQueue<>(1);
        server.createContext(PATH, exchange -> receive(exchange, state, redirects::offer));
        prompt.accept(url);
        Map<String, String> query = redirects.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        if (query == null) {
            throw new UsageError("no browser returned within " + TIMEOUT.toMinutes() + " minutes; use a browser on this"
                    + " machine, and check that the provider allows the redirect URI " + redirectUri(server));
        }
        String code = query.get("code");
        if (code == null) {
            String description = query.get("error_description");
            throw new UsageError("the identity provider refused: " + query.getOrDefault("error", "it sent no code")
                    + (description == null ? "" : " (" + description + ")"));
        }
        return code;
    }

    /** Any web page can send requests to loopback, so one without the state neither completes nor ends the sign-in. */
    private static void receive(HttpExchange exchange, String state, Consumer<Map<String, String>> redirects)
            throws IOException {
        Map<String, String> query = query(exchange);
        if (!MessageDigest.isEqual(
                state.getBytes(UTF_8), query.getOrDefault("state", "").getBytes(UTF_8))) {
            respond(
                    exchange,
                    HttpURLConnection.HTTP_BAD_REQUEST,
                    "This page belongs to another sign-in. Open the URL that statehousectl printed last.");
            return;
        }
        try {
            respond(exchange, HttpURLConnection.HTTP_OK, "You can close this tab. The result is in your terminal.");
        } finally {
            redirects.accept(query);
        }
    }

    private static Map<String, String> query(HttpExchange exchange) {
        String text = Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), "");
        Map<String, String> query = new HashMap<>();
        for (String parameter : text.split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            if (parts.length == 2) {
                query.putIfAbsent(parts[0], URLDecoder.decode(parts[1], UTF_8));
            }
        }
        return query;
    }

    private static void respond(HttpExchange exchange, int status, String text) throws IOException {
        try (exchange) {
            byte[] body = (text + "\n").getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
            exchange.getResponseHeaders().set("Cache-Control", "no-store");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
