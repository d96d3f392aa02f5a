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

/** Debian's Chromium without a window, told what to do by its own protocol: it needs no driver and no library. */
final class Browser implements AutoCloseable {
    private static final String PROGRAM = "/usr/bin/chromium";
    /** The machine may do much else; whoever waits for so long would wait for ever. */
    static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("statehouse.browser.seconds", 300));

    /** Between two looks, each of which costs the page a layout. */
    private static final Duration LOOK = Duration.ofMillis(100);

    private static final Duration GENTLY = Duration.ofSeconds(5);

    private final Process process;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<Integer, CompletableFuture<Map<?, ?>>> asked = new ConcurrentHashMap<>();
    private final AtomicInteger number = new AtomicInteger();
    private final List<String> complaints = new CopyOnWriteArrayList<>();
    private final WebSocket socket;
    private String before = "";

    /** @param directory where it keeps what it needs */
    Browser(Path directory) throws IOException {
        Path profile = Files.createTempDirectory(directory, "browser");
        process = new ProcessBuilder(
                        PROGRAM,
                        "--headless=new",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--no-first-run",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + profile,
                        "about:blank")
                .redirectErrorStream(true)
                .redirectOutput(profile.resolve("output").toFile())
                .start();
        Path port = profile.resolve("DevToolsActivePort");
        String address = Await.value("the browser listens", PATIENCE, () -> firstLine(port));
        socket = http.newWebSocketBuilder()
                .buildAsync(URI.create(pageOf(address)), new Heard())
                .join();
        List.of("Page.enable", "Runtime.enable", "Log.enable", "Network.enable")
                .forEach(method -> tell(method, Map.of()));
    }

    /** What is missing here to run one; empty = nothing. */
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

    /** Puts together what comes in pieces. */
    private final class Heard implements WebSocket.Listener {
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
            complaints.add(String.valueOf(message.get("params")));
        }
    }

    private Map<?, ?> tell(String method, Map<String, ?> params) {
        int id = number.incrementAndGet();
        var answer = new CompletableFuture<Map<?, ?>>();
        asked.put(id, answer);
        socket.sendText(
                        Json.of(Map.of("id", id, "method", method, "params", params))
                                .text(),
                        true)
                .join();
        Map<?, ?> message =
                answer.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        if (message.get("result") instanceof Map<?, ?> result) {
            return result;
        }
        throw new AssertionError(method + ": " + message);
    }

    /** Opens a page; what the one before it still says is forgotten. */
    void open(String address) {
        tell("Page.navigate", Map.of("url", "about:blank"));
        complaints.clear();
        tell("Page.navigate", Map.of("url", address));
    }

    /** Runs a script in every page before the page's own; empty = none. */
    void runBefore(String script) {
        if (!before.isEmpty()) {
            tell("Page.removeScriptToEvaluateOnNewDocument", Map.of("identifier", before));
        }
        before = script.isEmpty()
                ? ""
                : String.valueOf(tell("Page.addScriptToEvaluateOnNewDocument", Map.of("source", script))
                        .get("identifier"));
    }

    /** Whether the browser has a network. */
    void connect(boolean isConnected) {
        tell(
                "Network.emulateNetworkConditions",
                Map.of("offline", !isConnected, "latency", 0, "downloadThroughput", -1, "uploadThroughput", -1));
    }

    /** How wide the page is, and which theme the system has. */
    void show(int width, int height, String theme) {
        tell(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        tell(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", theme))));
    }

    /** What a script in the page comes to, as text. */
    String ask(String script) {
        return evaluate("String(" + script + ")");
    }

    /** Runs a script, waits for its promise if it returns one, and returns the result as text. */
    String evaluate(String script) {
        Map<?, ?> answer =
                tell("Runtime.evaluate", Map.of("expression", script, "awaitPromise", true, "returnByValue", true));
        if (answer.get("exceptionDetails") != null) {
            throw new AssertionError(script + ": " + answer);
        }
        return String.valueOf(((Map<?, ?>) Objects.requireNonNull(answer.get("result"))).get("value"));
    }

    /** All that can be read; nothing while the page has only begun to arrive. */
    String text() {
        return ask("document.body?.innerText ?? ''");
    }

    void await(String text) {
        await("the page says " + text, () -> text().contains(text));
    }

    /** Waits until a script in the page comes to true. */
    void awaitTrue(String script) {
        await(script, () -> ask(script).equals("true"));
    }

    private void await(String what, Supplier<Boolean> condition) {
        try {
            Await.until(what, PATIENCE, () -> {
                boolean holds = holds(condition);
                if (!holds) {
                    Await.pause(LOOK);
                }
                return holds;
            });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "; it says:\n" + text() + "\n" + complaints, e);
        }
    }

    /** A page that is left while it is asked does not answer; then the next one is asked. */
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

    /** Waits until everything that is shown answers what the address asks for. */
    void awaitSettled() {
        awaitTrue("document.querySelector('h1') !== null"
                + " && document.querySelector('.loading, .old, [aria-busy=true]') === null");
    }

    /** Waits until what was changed last is drawn. */
    void awaitDrawn() {
        tell(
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
        String middle = ask("(one => { one.scrollIntoView({ block: 'center' }); const box = one.getClientRects()[0];"
                + " return JSON.stringify([box.x + box.width / 2, box.y + box.height / 2].map(Math.round)); })("
                + element + ")");
        int[] point = Json.parse(middle).toList().stream()
                .mapToInt(value -> ((Number) Objects.requireNonNull(value)).intValue())
                .toArray();
        drag(point[0], point[0], point[1], 0);
    }

    void downloadTo(Path directory) {
        tell("Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", directory.toString()));
    }

    /** Presses the mouse, moves it in steps from left to right or back, and lets go. */
    void drag(int fromX, int toX, int y, int steps) {
        mouse("mousePressed", fromX, y);
        for (int step = 1; step <= steps; step++) {
            mouse("mouseMoved", fromX + (toX - fromX) * step / steps, y);
        }
        mouse("mouseReleased", toX, y);
    }

    private void mouse(String type, int x, int y) {
        tell(
                "Input.dispatchMouseEvent",
                Map.of("type", type, "x", x, "y", y, "button", "left", "buttons", 1, "clickCount", 1));
    }

    /** Types letters one by one. */
    void type(String letters) {
        letters.codePoints().mapToObj(Character::toString).forEach(this::press);
    }

    /** A letter, or a key such as Enter or ArrowLeft. */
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
        tell("Input.dispatchKeyEvent", down);
        tell("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", key, "windowsVirtualKeyCode", code));
    }

    /** Errors and warnings of this page, and what broke its policy. */
    List<String> complaints() {
        return List.copyOf(complaints);
    }

    void photograph(Path file) throws IOException {
        String picture = String.valueOf(
                tell("Page.captureScreenshot", Map.of("format", "png")).get("data"));
        Files.write(file, Base64.getDecoder().decode(picture));
    }

    @Override
    public void close() {
        http.shutdownNow();
        process.destroy();
        try {
            if (!process.waitFor(GENTLY.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
