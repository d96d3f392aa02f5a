package io.statehouse.node.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.node.TestNode;
import io.statehouse.node.agent.Rpc;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls that answer with a stream. */
@Timeout(120)
@Tag("cluster")
class ConnectStreamTest {
    private static final String REPLAY = "StatehouseService/Replay";
    private static final String WATCH = "WatchService/Watch";
    private static final int EVENTS = 200;
    private static final int EVENT_BYTES = 100_000;

    /** What the buffers of a connection take of a reader that takes nothing, in events. */
    private static final int EVENTS_ON_THE_WAY_MAX = 100;

    private static TestNode node;
    private static ConnectClient client;

    @BeforeAll
    static void start() {
        node = TestNode.start();
        client = new ConnectClient(node.httpPort());
        String value = "x".repeat(EVENT_BYTES);
        Rpc.fewAtOnce(EVENTS, i -> commit("large", "\"" + value + "\""));
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private static void commit(String agent, String json, String... headers) {
        var answer = client.json(
                "StatehouseService/Commit",
                "{\"txnId\":\"" + UUID.randomUUID() + "\",\"transaction\":{\"operations\":[{\"agentId\":\"" + agent
                        + "\",\"key\":\"k\",\"json\":" + json + "}]}}",
                headers);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    @Test
    void aReplayComesInEnvelopesAndSaysThatItIsOver() throws IOException {
        commit("bob", "1");
        commit("bob", "2");

        try (var events = client.stream(REPLAY, "{\"agentId\":\"bob\"}")) {
            assertThat(events.response().headers().firstValue("Content-Type")).contains("application/connect+json");
            assertThat(events.next().text()).contains("\"json\":1,");
            assertThat(events.next().text()).contains("\"json\":2,");
            assertThat(events.end().text()).isEqualTo("{\"metadata\":{}}");
        }
    }

    @Test
    void anErrorIsInTheLastMessage() throws IOException {
        try (var events = client.stream(REPLAY, "{\"agentId\":\"bob\",\"allAgents\":true}")) {
            assertThat(events.response().statusCode()).isEqualTo(200);
            assertThat(events.end().text())
                    .startsWith("{\"error\":{\"code\":\"invalid_argument\",\"message\":\"agent_id: ")
                    .contains("\"metadata\":{\"statehouse-trace\":[");
        }
    }

    @Test
    void aScriptReadsAStreamLineByLine() {
        commit("dan", "1");
        String twoLines = Base64.getEncoder().encodeToString("[2,\r\n3]".getBytes(StandardCharsets.UTF_8));
        commit("dan", "\"" + twoLines + "\"", "Connect-Protocol-Version", "1");

        var replay = client.json(REPLAY, "{\"agentId\":\"dan\"}");

        assertThat(replay.headers().firstValue("Content-Type")).contains("application/x-ndjson");
        assertThat(replay.body().lines().toList())
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("{\"txnId\":").contains("\"json\":1,"),
                        second -> assertThat(second).contains("\"json\":[2,  3],"));
        var refused = client.json(REPLAY, "{\"agentId\":\"dan\",\"allAgents\":true}");
        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(refused.body()).startsWith("{\"code\":\"invalid_argument\"");
        var late = client.json(WATCH, "{\"agentId\":\"dan\"}", "Connect-Timeout-Ms", "300");
        assertThat(late.body().lines().reduce((before, last) -> last).orElseThrow())
                .startsWith("{\"code\":\"deadline_exceeded\"");
    }

    @Test
    void oneRequestIsTakenAndNoMore() {
        byte[] one = ConnectClient.envelope("{}".getBytes(StandardCharsets.UTF_8));
        byte[] two = ByteBuffer.allocate(2 * one.length).put(one).put(one).array();

        var answer = client.binary(REPLAY, two, "Content-Type", "application/connect+json");

        assertThat(new String(answer.body(), StandardCharsets.UTF_8)).contains("unimplemented", "several were sent");
    }

    @Test
    void aStreamEndsWithItsTime() throws IOException {
        try (var events = client.stream(WATCH, "{\"agentId\":\"bob\"}", "Connect-Timeout-Ms", "300")) {
            assertThat(events.end().text()).contains("deadline_exceeded");
        }
    }

    @Test
    void aCallerWhoHangsUpEndsTheCall() throws IOException {
        try (var events = client.stream(WATCH, "{\"agentId\":\"bob\",\"progressIntervalMs\":100}")) {
            assertThat(events.next().text()).contains("progressTs");
            assertThat(client.metric("statehouse_streams_open{rpc=\"Watch\"}")).isPositive();
        }

        await().until(() -> client.metric("statehouse_streams_open{rpc=\"Watch\"}") == 0);
    }

    /** A page whose watch was ended opens another one on its connection, for as long as that is answered. */
    @Test
    void aWatchThatIsOpenedWhileTheNodeStopsIsEndedToo() throws IOException {
        TestNode stopping = TestNode.start();
        try (var page = new ConnectClient(stopping.httpPort())) {
            ConnectClient.Stream watch = page.stream(WATCH, "{\"agentId\":\"bob\"}");
            assertThat(watch.next().text()).contains("progressTs");
            CompletableFuture<Void> stopped = CompletableFuture.runAsync(stopping::close);

            while (watch != null) {
                assertThat(watch.end().text()).as("ended, and not cut off").contains("unavailable");
                watch = reopened(page);
            }

            stopped.join();
        }
    }

    /** Null = the node takes no more calls. */
    private static ConnectClient.@Nullable Stream reopened(ConnectClient page) {
        try {
            return page.stream(WATCH, "{\"agentId\":\"bob\"}");
        } catch (UncheckedIOException e) {
            return null;
        }
    }

    @Test
    void nothingIsKeptForAReaderThatPausesAndNothingIsLost() throws IOException {
        String messages = "statehouse_stream_messages_total{rpc=\"Replay\"}";
        double before = client.metric(messages);
        try (Socket socket = new Socket()) {
            socket.setReceiveBufferSize(1 << 16);
            socket.setSoTimeout(60_000);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.httpPort()));
            byte[] request = ConnectClient.envelope("{\"agentId\":\"large\"}".getBytes(StandardCharsets.UTF_8));
            // Without chunks, so that the answer is nothing but envelopes.
            String head = "POST /statehouse.v1." + REPLAY + " HTTP/1.0\r\nHost: localhost\r\n"
                    + "Content-Type: application/connect+json\r\nContent-Length: " + request.length + "\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
            socket.getOutputStream().write(request);

            await().until(() -> client.metric(messages) > before);
            await().during(Duration.ofSeconds(2))
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> client.metric(messages) - before < EVENTS_ON_THE_WAY_MAX);

            assertThat(eventsIn(new DataInputStream(socket.getInputStream()))).isEqualTo(EVENTS);
        }
    }

    private static int eventsIn(DataInputStream input) throws IOException {
        int matched = 0;
        while (matched < 4) {
            matched = input.readUnsignedByte() == "\r\n\r\n".charAt(matched) ? matched + 1 : 0;
        }
        int events = 0;
        while (input.readUnsignedByte() != ConnectClient.END) {
            input.skipNBytes(input.readInt());
            events++;
        }
        return events;
    }
}
