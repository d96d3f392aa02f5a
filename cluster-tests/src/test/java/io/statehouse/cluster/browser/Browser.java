package io.statehouse.cluster.browser;

import io.statehouse.client.Json;
import io.statehouse.cluster.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Headless Chromium, controlled through the DevTools protocol, which needs no driver or library. */
final class Browser implements AutoCloseable {
    private static final String PROGRAM = "/usr/bin/chromium";
    /** Long enough for a heavily loaded machine. */
    static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("statehouse.browser.seconds", 300));

    /** The polling interval; each poll makes the page compute its layout. */
    private static final Duration POLL = Duration.ofMillis(100);

    private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(5);

    private final Process process;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<Integer, CompletableFuture<Map<?, ?>>> asked = new ConcurrentHashMap<>();
    private final AtomicInteger number = new AtomicInteger();
    private final List<String> consoleMessages = new CopyOnWriteArrayList<>();
    private final WebSocket socket;
    private String before = "";

    /** @param directory holds the browser profile */
    Browser(Path directory) throws IOException {
        Path profile = Files.createTempDirectory(directory, "browser");
        process = new ProcessBuilder(
                        PROGRAM,
                        "--headless=new",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--no-first-run",
                        "--disable-popup-blocking",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + profile,
                        "about:blank")
                .redirectErrorStream(true)
                .redirectOutput(profile.resolve("output").toFile())
                .start();
        Path port = profile.resolve("DevToolsActivePort");
        String address = Await.value("the browser listens", TIMEOUT, () -> firstLine(port));
        socket = http.newWebSocketBuilder()
                .buildAsync(URI.create(pageOf(address)), new MessageListener())
                .join();
        List.of("Page.enable", "Runtime.enable", "Log.enable", "Network.enable")
                .forEach(method -> send(method, Map.of()));
    }

    /** Returns why no browser can run here, or an empty string. */
    static String obstacle() {
        return Files.isExecutable(Path.of(PROGRAM)) ? "" : "there is no browser: apt-get install chromium";
    }

    private static @Nullable String firstLine(Path file) {
        try {
            return Files.exists(file)
                    ? Files.readString(file).lines().findFirst().orElse(null)
                    : null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String pageOf(String port) throws IOException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/json/list"))
                .build();
        try {
            String pages =
                    http.send(request, HttpResponse.BodyHandlers.ofString()).body();
            return Json.parse(pages).toList().stream()
                    .map(page -> (Map<?, ?>) Objects.requireNonNull(page))
                    .filter(page -> "page".equals(page.get("type")))
                    .map(page -> String.valueOf(page.get("webSocketDebuggerUrl")))
                    .findFirst()
                    .orElseThrow();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Reassembles fragmented WebSocket messages. */
    private final class MessageListener implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence data, boolean isLast) {
            text.append(data);
            if (isLast) {
                take(Json.parse(text.toString()).toMap());
                text.setLength(0);
            }
            from.request(1);
            return null;
        }
    }

    private void take(Map<String, ?> message) {
        if (message.get("id") instanceof Number id) {
            CompletableFuture<Map<?, ?>> answer = asked.remove(id.intValue());
            if (answer != null) {
                answer.complete(message);
            }
            return;
        }
        String event = String.valueOf(message.get("method"));
        boolean isComplaint = event.equals("Runtime.exceptionThrown")
                || event.equals("Runtime.consoleAPICalled")
                || event.equals("Log.entryAdded");
        if (isComplaint) {
            consoleMessages.add(String.valueOf(message.get("params")));
        }
    }

    private Map<?, ?> send(String method, Map<String, ?> params) {
        int id = number.incrementAndGet();
        var answer = new CompletableFuture<Map<?, ?>>();
        asked.put(id, answer);
        socket.sendText(
                        Json.of(Map.of("id", id, "method", method, "params", params))
                                .text(),
                        true)
                .join();
        Map<?, ?> message =
                answer.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
        if (message.get("result") instanceof Map<?, ?> result) {
            return result;
        }
        throw new AssertionError(method + ": " + message);
    }

    /** Opens a page and discards the previous page's console messages. */
    void open(String address) {
        send("Page.navigate", Map.of("url", "about:blank"));
        consoleMessages.clear();
        send("Page.navigate", Map.of("url", address));
    }

    /** Runs a script in every new page before the page's own scripts; empty for none. */
    void runBefore(String script) {
        if (!before.isEmpty()) {
            send("Page.removeScriptToEvaluateOnNewDocument", Map.of("identifier", before));
        }
        before = script.isEmpty()
                ? ""
                : String.valueOf(send("Page.addScriptToEvaluateOnNewDocument", Map.of("source", script))
                        .get("identifier"));
    }

    void clearCookies() {
        send("Network.clearBrowserCookies", Map.of());
    }

    /** Turns the browser's network on or off. */
    void connect(boolean isConnected) {
        send(
                "Network.emulateNetworkConditions",
                Map.of("offline", !isConnected, "latency", 0, "downloadThroughput", -1, "uploadThroughput", -1));
    }

    /** Sets the viewport and the preferred color scheme. */
    void show(int width, int height, String theme) {
        send(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        send(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", theme))));
    }

    /** Evaluates an expression in the page and returns its value as text. */
    String eval(String script) {
        return evalAsync("String(" + script + ")");
    }

    /** Runs a script, waits for its promise if it returns one, and returns the result as text. */
    String evalAsync(String script) {
        Map<?, ?> answer =
                send("Runtime.evaluate", Map.of("expression", script, "awaitPromise", true, "returnByValue", true));
        if (answer.get("exceptionDetails") != null) {
            throw new AssertionError(script + ": " + answer);
        }
        return String.valueOf(((Map<?, ?>) Objects.requireNonNull(answer.get("result"))).get("value"));
    }

    /** Returns the visible text; empty until the body exists. */
    String text() {
        return eval("document.body?.innerText ?? ''");
    }

    void await(String text) {
        await("the page says " + text, () -> text().contains(text));
    }

    /** Waits until an expression in the page is true. */
    void awaitTrue(String script) {
        await(script, () -> eval(script).equals("true"));
    }

    private void await(String what, Supplier<Boolean> condition) {
        try {
            Await.until(what, TIMEOUT, () -> {
                boolean holds = holds(condition);
                if (!holds) {
                    Await.pause(POLL);
                }
                return holds;
            });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "; it says:\n" + text() + "\n" + consoleMessages, e);
        }
    }

    /** A page that navigates during an evaluation does not respond, which counts as false. */
    private static boolean holds(Supplier<Boolean> condition) {
        try {
            return condition.get();
        } catch (AssertionError e) {
            if (String.valueOf(e.getMessage()).contains("Inspected target navigated or closed")) {
                return false;
            }
            throw e;
        }
    }

    /** Waits until nothing on the page is loading or stale. */
    void awaitSettled() {
        awaitTrue("document.querySelector('h1') !== null"
                + " && document.querySelector('.loading, .old, [aria-busy=true]') === null");
    }

    /** Waits until the last change is painted. */
    void awaitDrawn() {
        send(
                "Runtime.evaluate",
                Map.of(
                        "expression",
                        "new Promise(drawn => requestAnimationFrame(() => requestAnimationFrame(drawn)))",
                        "awaitPromise",
                        true));
    }

    /** Waits for the first enabled element with this text, and clicks on it with the mouse. */
    void click(String selector, String text) {
        String element = "[...document.querySelectorAll(" + Json.of(selector).text() + ")]"
                + ".find(one => !one.disabled && one.innerText.trim() === "
                + Json.of(text).text() + ")";
        awaitTrue("Boolean(" + element + ")");
        awaitSettled();
        String middle = eval("(one => { one.scrollIntoView({ block: 'center' }); const box = one.getClientRects()[0];"
                + " return JSON.stringify([box.x + box.width / 2, box.y + box.height / 2].map(Math.round)); })("
                + element + ")");
        int[] point = Json.parse(middle).toList().stream()
                .mapToInt(value -> ((Number) Objects.requireNonNull(value)).intValue())
                .toArray();
        drag(point[0], point[0], point[1], 0);
    }

    void downloadTo(Path directory) {
        send("Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", directory.toString()));
    }

    /** Drags the mouse horizontally in steps. */
    void drag(int fromX, int toX, int y, int steps) {
        mouse("mousePressed", fromX, y);
        for (int step = 1; step <= steps; step++) {
            mouse("mouseMoved", fromX + (toX - fromX) * step / steps, y);
        }
        mouse("mouseReleased", toX, y);
    }

    private void mouse(String type, int x, int y) {
        send(
                "Input.dispatchMouseEvent",
                Map.of("type", type, "x", x, "y", y, "button", "left", "buttons", 1, "clickCount", 1));
    }

    /** Types letters one by one. */
    void type(String letters) {
        letters.codePoints().mapToObj(Character::toString).forEach(this::press);
    }

    /** Presses a letter, or a named key such as Enter. */
    void press(String key) {
        boolean isLetter = key.codePointCount(0, key.length()) == 1;
        String text = isLetter ? key : key.equals("Enter") ? "\r" : "";
        int code = switch (key) {
            case "Enter" -> 13;
            case "Escape" -> 27;
            case "ArrowLeft" -> 37;
            case "ArrowRight" -> 39;
            case "Tab" -> 9;
            default -> 0;
        };
        Map<String, ?> down = Map.of("type", "keyDown", "key", key, "text", text, "windowsVirtualKeyCode", code);
        send("Input.dispatchKeyEvent", down);
        send("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", key, "windowsVirtualKeyCode", code));
    }

    /** Returns the page's console messages, exceptions and policy violations. */
    List<String> consoleMessages() {
        return List.copyOf(consoleMessages);
    }

    void screenshot(Path file) throws IOException {
        String picture = String.valueOf(
                send("Page.captureScreenshot", Map.of("format", "png")).get("data"));
        Files.write(file, Base64.getDecoder().decode(picture));
    }

    @Override
    public void close() {
        http.shutdownNow();
        process.destroy();
        try {
            if (!process.waitFor(SHUTDOWN_GRACE.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
