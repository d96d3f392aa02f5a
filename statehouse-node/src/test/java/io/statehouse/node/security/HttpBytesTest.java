package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.node.config.Setting;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.statemachine.Grant;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The memory that requests over HTTP take is charged to their callers, as it is over gRPC. */
@Tag("cluster")
class HttpBytesTest {
    private static final int LARGE = 1_000_000;

    /** More of them than there is room for those of one caller. */
    private static final int LARGE_ONES = 60;

    private static final Duration SOON = Duration.ofSeconds(60);

    /** The state that it asks for never comes. */
    private static final String WAITING = "{\"namespace\":\"own\",\"agentId\":\"ada\",\"key\":\"k\",\"options\":"
            + "{\"consistency\":\"CONSISTENCY_AT_LEAST\",\"atLeastCommitTs\":1000000}}";

    private final List<Socket> sockets = new ArrayList<>();
    private SecuredNode node;
    private String greedy;

    @BeforeEach
    void start() {
        node = new SecuredNode(Map.of(Setting.CALL_TIMEOUT_MS, "" + SOON.toMillis()));
        String root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, Grant.EVERYWHERE);
        greedy = node.token(root, "greedy", AccessRole.ACCESS_ROLE_READER, "own");
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        node.close();
    }

    @Test
    void requestsThatNeverEndAreRefusedBeyondTheShareOfTheirToken() throws IOException {
        for (int i = 0; i < LARGE_ONES; i++) {
            send("Content-Length: " + (LARGE + 1), " ".repeat(LARGE).getBytes(StandardCharsets.US_ASCII));
        }

        assertRefusedForBytes();
    }

    @Test
    void compressedRequestsAreChargedForWhatTheyExpandTo() throws IOException {
        var body = new ByteArrayOutputStream();
        try (var zip = new GZIPOutputStream(body)) {
            zip.write((WAITING + " ".repeat(LARGE)).getBytes(StandardCharsets.US_ASCII));
        }
        for (int i = 0; i < LARGE_ONES; i++) {
            send("Content-Encoding: gzip\r\nContent-Length: " + body.size(), body.toByteArray());
        }

        assertRefusedForBytes();
    }

    private void send(String headers, byte[] body) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.httpPort());
        sockets.add(socket);
        String head = "POST /statehouse.v1.StatehouseService/GetState HTTP/1.1\r\nHost: localhost\r\n"
                + "Content-Type: application/json\r\nAuthorization: Bearer " + greedy + "\r\n" + headers + "\r\n\r\n";
        socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
        socket.getOutputStream().write(body);
    }

    private void assertRefusedForBytes() {
        var answers = new StringBuilder();
        await().atMost(SOON).until(() -> {
            sockets.forEach(socket -> answers.append(arrived(socket)));
            return answers.indexOf("}\n") >= 0;
        });
        assertThat(answers.toString())
                .startsWith("HTTP/1.1 429")
                .contains("token greedy holds", "requestBytesUnderWayMax");
    }

    private static String arrived(Socket socket) {
        try {
            var input = socket.getInputStream();
            return new String(input.readNBytes(input.available()), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
