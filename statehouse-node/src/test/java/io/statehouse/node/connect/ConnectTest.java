package io.statehouse.node.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.statehouse.node.TestNode;
import io.statehouse.node.config.Setting;
import io.statehouse.node.contract.V1Client;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.GetStateResponse;
import io.statehouse.proto.v1.ListKeysRequest;
import io.statehouse.proto.v1.StatehouseError;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Calls with one answer. */
class ConnectTest {
    private static final String GET = "StatehouseService/GetState";
    private static final String COMMIT = "StatehouseService/Commit";
    private static final String LIST = "/statehouse.v1.StatehouseService/ListKeys";
    private static final int REQUEST_BYTES_MAX = 1 << 20;

    private static TestNode node;
    private static ConnectClient client;

    @BeforeAll
    static void start() {
        node = TestNode.start(Map.of(
                Setting.HTTP_ORIGINS,
                "https://good.example",
                Setting.REQUEST_BYTES_MAX,
                Integer.toString(REQUEST_BYTES_MAX)));
        client = new ConnectClient(node.httpPort());
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private static String put(String agent, String key, String action) {
        return "{\"txnId\":\"" + UUID.randomUUID() + "\",\"transaction\":{\"operations\":[{\"agentId\":\"" + agent
                + "\",\"key\":\"" + key + "\"," + action + "}]}}";
    }

    private static String read(String agent, String key) {
        return client.json(GET, "{\"agentId\":\"" + agent + "\",\"key\":\"" + key + "\"}")
                .body();
    }

    @Test
    void aValueIsReadAsItWasWritten() {
        for (String value : new String[] {
            "{\"id\":9007199254740993,\"cost\":129.90,\"deep\":[{}]}",
            "[1,null]",
            "\"text\"",
            "12345678901234567890",
            "null"
        }) {
            var answer = client.json(COMMIT, put("ada", "exact", "\"json\":" + value));

            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
            assertThat(read("ada", "exact")).contains("\"json\":" + value + ",", "\"exists\":true");
        }
    }

    @Test
    void aBodyIsReadAsEditorsSaveIt() {
        assertThat(client.json(COMMIT, "\ufeff" + put("ada", "marked", "\"json\":1") + "\r\n")
                        .statusCode())
                .isEqualTo(200);
        assertThat(read("ada", "marked")).contains("\"json\":1,");
    }

    @Test
    void manyValuesAreReadByOneCall() {
        assertThat(client.json(COMMIT, put("many", "k", "\"json\":{\"n\":1.50}"))
                        .statusCode())
                .isEqualTo(200);

        var answer = client.json(
                "StatehouseService/GetStates",
                "{\"gets\":[{\"agentId\":\"many\",\"key\":\"k\"}],\"scans\":[{\"agentId\":\"many\"}]}");

        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        assertThat(answer.body().split("\"json\":\\{\"n\":1.50}", -1))
                .as(answer.body())
                .hasSize(3);
    }

    @Test
    void editsAreWrittenAsJson() {
        assertThat(client.json(COMMIT, put("ada", "sum", "\"add\":2")).statusCode())
                .isEqualTo(200);
        assertThat(client.json(COMMIT, put("ada", "sum", "\"add\":0.5")).statusCode())
                .isEqualTo(200);

        assertThat(read("ada", "sum")).contains("\"json\":2.5,");
    }

    @Test
    void callsOfTheAgentLayerTakeAndAnswerJson() {
        var answer = client.json(
                "AgentService/Execute", "{\"method\":\"create_user\",\"params\":{\"username\":\"http-ada\"}}");

        assertThat(answer.body()).startsWith("{\"result\":{").contains("\"username\":\"http-ada\"");
    }

    @Test
    void generatedClientsGetTheMappingOfProtobuf() {
        String json = Base64.getEncoder().encodeToString("[1]".getBytes(StandardCharsets.UTF_8));
        String[] version = {"Connect-Protocol-Version", "1"};
        assertThat(client.json(COMMIT, put("ada", "mapped", "\"json\":\"" + json + "\""), version)
                        .statusCode())
                .isEqualTo(200);

        String asked = "{\"agentId\":\"ada\",\"key\":\"mapped\"";
        assertThat(client.json(GET, asked + "}", version).body()).contains("\"value\":{\"value\":[1]}");
        assertThat(client.json(GET, asked + ",\"options\":{\"format\":\"VALUE_FORMAT_JSON\"}}", version)
                        .body())
                .contains("\"json\":\"" + json + "\"");
        assertThat(client.json(GET, "{\"agentId\":\"nobody\",\"key\":\"k\"}", version)
                        .body())
                .doesNotContain("exists");
        assertThat(client.json(COMMIT, put("ada", "mapped", "\"json\":[1]"), version)
                        .body())
                .contains("transaction.operations[0].json: base64 of JSON text");
    }

    @Test
    void binaryMessagesAreTakenAndAnswered() throws InvalidProtocolBufferException {
        var _ = client.json(COMMIT, put("ada", "binary", "\"json\":{\"a\":1}"));
        var request = GetStateRequest.newBuilder().setAgentId("ada").setKey("binary");

        var answer = client.binary(GET, request.build().toByteArray());

        assertThat(answer.headers().firstValue("Content-Type")).contains("application/proto");
        assertThat(GetStateResponse.parseFrom(answer.body())
                        .getValue()
                        .getFieldsOrThrow("a")
                        .getNumberValue())
                .isEqualTo(1);
        TransactionOperation deep = TransactionOperation.newBuilder()
                .setAgentId("ada")
                .setKey("deep")
                .setValue(V1Client.nested(60))
                .build();
        CommitRequest commit = CommitRequest.newBuilder()
                .setTxnId(UUID.randomUUID().toString())
                .setTransaction(Transaction.newBuilder().addOperations(deep))
                .build();
        assertThat(client.binary(COMMIT, commit.toByteArray()).statusCode())
                .as("a value that nests more messages than protobuf reads by itself")
                .isEqualTo(200);
        assertThat(new String(client.binary(GET, new byte[] {1, 2, 3}).body(), StandardCharsets.UTF_8))
                .contains("invalid_argument", "not a readable message");
    }

    @Test
    void aCallWithoutSideEffectsIsAnsweredToGetToo() {
        var _ = client.json(COMMIT, put("got", "k", "\"json\":1"));
        String json = "{\"agentId\":\"got\"}";
        String base64 = Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(StandardCharsets.UTF_8));

        assertThat(client.get(LIST + "?message=" + URLEncoder.encode(json, StandardCharsets.UTF_8))
                        .body())
                .contains("\"keys\":[\"k\"]");
        assertThat(client.get(LIST + "?connect=v1&encoding=json&base64=1&message=" + base64)
                        .body())
                .contains("\"keys\":[\"k\"]");
        byte[] binary = ListKeysRequest.newBuilder().setAgentId("got").build().toByteArray();
        var answered = client.get(LIST + "?connect=v1&encoding=proto&base64=1&message="
                + Base64.getUrlEncoder().encodeToString(binary));
        assertThat(answered.headers().firstValue("Content-Type")).contains("application/proto");
        assertThat(client.get("/statehouse.v1.StatehouseService/Health").body()).isEqualTo("{\"status\":\"ok\"}\n");
        var refused = client.get("/statehouse.v1." + COMMIT + "?message=%7B%7D");
        assertThat(refused.statusCode()).isEqualTo(405);
        assertThat(refused.headers().firstValue("Allow")).contains("POST, OPTIONS");
    }

    @Test
    void anErrorHasACodeAStatusAndDetailsForClientsAndForPeople() throws InvalidProtocolBufferException {
        String conflict = put("ada", "k", "\"json\":1")
                .replace("]}}", "],\"conditions\":[{\"agentId\":\"ada\",\"key\":\"k\",\"versionEquals\":7}]}}");

        var answer = client.json(COMMIT, conflict);

        assertThat(answer.statusCode()).isEqualTo(409);
        assertThat(answer.body())
                .startsWith("{\"code\":\"aborted\",\"message\":\"condition 0 on key k does not hold")
                .contains("\"type\":\"statehouse.v1.StatehouseError\"", "\"debug\":{\"code\":\"CONFLICT\"");
        var value = Pattern.compile("\"value\":\"([^\"]+)\"").matcher(answer.body());
        assertThat(value.find()).isTrue();
        var error = StatehouseError.parseFrom(Base64.getDecoder().decode(value.group(1)));
        assertThat(error.getCode()).isEqualTo(ErrorCode.CONFLICT);
        assertThat(answer.headers().firstValue("Trailer-Statehouse-Trace")).isPresent();
        assertThat(new ConnectError(Status.Code.CANCELLED, "", List.of(), false).json())
                .as("the one code that the protocol spells otherwise")
                .isEqualTo("{\"code\":\"canceled\"}");
    }

    @Test
    void aFieldThatThereIsNotIsRefusedByItsName() {
        assertThat(client.json(GET, "{\"agentId\":\"ada\",\"keey\":\"k\"}").body())
                .contains("keey: GetStateRequest has no such field; did you mean key?");
        var answer = client.json(COMMIT, put("ada", "unknown", "\"jsn\":1"));
        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body())
                .contains("transaction.operations[0].jsn: TransactionOperation has no such field; did you mean json?");
        assertThat(read("ada", "unknown")).contains("\"exists\":false");
    }

    @Test
    void whatIsNotJsonIsRefusedWithItsLineAndColumn() {
        assertThat(client.json(GET, "{\"agentId\":\"\u00e4\",\n  \"key\" \"k\"}")
                        .body())
                .contains("not JSON at line 2, column 9: ':' expected");
        assertThat(client.json(GET, "{\"agentId\":".repeat(10_000)).body()).contains("nested deeper than");
    }

    @Test
    void whatIsMeantIsSaidToWhoeverIsWrong() {
        assertThat(client.json("StatehouseService/getState", "{}").body())
                .contains("did you mean /statehouse.v1.StatehouseService/GetState?");
        assertThat(client.json("/HistoryService/Dif", "{}").body())
                .contains("did you mean /statehouse.v1.HistoryService/Diff?");
        var form = client.json(GET, "{}", "Content-Type", "application/x-www-form-urlencoded");
        assertThat(form.statusCode()).isEqualTo(415);
        assertThat(form.body()).contains("application/x-www-form-urlencoded; send application/json");
        assertThat(client.json("WatchService/Watch", "{}", "Connect-Protocol-Version", "1")
                        .body())
                .contains("send application/connect+json");
        var streamed = client.json("ReadStreamService/ReadStream", "{}");
        assertThat(streamed.statusCode()).isEqualTo(505);
        assertThat(streamed.body()).contains("use gRPC");
    }

    @Test
    void wrongHeadersAreRefusedByTheirNames() {
        assertThat(client.json(GET, "{}", "Connect-Timeout-Ms", "soon").body()).contains("Connect-Timeout-Ms is soon");
        assertThat(client.json(GET, "{}", "Connect-Protocol-Version", "2").body())
                .contains("unsupported Connect protocol version 2");
        assertThat(client.json(GET, "{}", "Content-Encoding", "br").body())
                .contains("unimplemented", "use gzip or identity");
        assertThat(client.json(GET, "{}", "Content-Encoding", "gzip").body()).contains("not gzip");
    }

    @Test
    void gzipIsTakenAndAnswered() throws IOException {
        byte[] request =
                put("ada", "long", "\"json\":\"" + "x".repeat(100_000) + "\"").getBytes(StandardCharsets.UTF_8);
        String[] headers = {"Content-Type", "application/json", "Content-Encoding", "gzip", "Accept-Encoding", "gzip"};
        assertThat(client.binary(COMMIT, Gzip.compress(request), headers).statusCode())
                .isEqualTo(200);

        var answer = client.binary(
                GET, Gzip.compress("{\"agentId\":\"ada\",\"key\":\"long\"}".getBytes(StandardCharsets.UTF_8)), headers);

        assertThat(answer.headers().firstValue("Content-Encoding")).contains("gzip");
        assertThat(answer.body().length).isLessThan(2_000);
        assertThat(new String(Gzip.expand(answer.body(), 1 << 20), StandardCharsets.UTF_8))
                .contains("x".repeat(100_000));
    }

    private static Socket begin(String length, String body) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.httpPort());
        socket.getOutputStream()
                .write(("POST /statehouse.v1." + GET + " HTTP/1.1\r\nHost: localhost\r\n"
                                + "Content-Type: application/json\r\n" + length + "\r\n\r\n" + body)
                        .getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    /** What is answered to a request that never ends. */
    private static String answerToBeginning(String length, String body) throws IOException {
        try (Socket socket = begin(length, body)) {
            StringBuilder answer = new StringBuilder();
            while (answer.indexOf("}\n") < 0) {
                int next = socket.getInputStream().read();
                assertThat(next).as(answer.toString()).isNotNegative();
                answer.append((char) next);
            }
            return answer.toString();
        }
    }

    @Test
    void aRequestAboveTheLimitIsRefusedAtOnce() throws IOException {
        String tooLarge = "requestBytesMax is " + REQUEST_BYTES_MAX;
        assertThat(answerToBeginning("Content-Length: " + 2 * REQUEST_BYTES_MAX, "{"))
                .startsWith("HTTP/1.1 413")
                .contains(tooLarge);
        try (Socket polite = begin("Expect: 100-continue\r\nContent-Length: " + 2 * REQUEST_BYTES_MAX, "")) {
            polite.setSoTimeout(60_000);
            assertThat(new String(polite.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .as("all that is said, and nobody waits for what is not sent")
                    .startsWith("HTTP/1.1 413");
        }
        String chunk = Integer.toHexString(2 * REQUEST_BYTES_MAX) + "\r\n" + " ".repeat(2 * REQUEST_BYTES_MAX);
        assertThat(answerToBeginning("Transfer-Encoding: chunked", chunk))
                .startsWith("HTTP/1.1 413")
                .contains(tooLarge);
        byte[] large = (" ".repeat(REQUEST_BYTES_MAX) + "{}").getBytes(StandardCharsets.UTF_8);
        String[] json = {"Content-Type", "application/json"};
        assertThat(new String(client.binary(GET, large, json).body(), StandardCharsets.UTF_8))
                .contains("resource_exhausted", tooLarge);
        String[] compressed = {"Content-Type", "application/json", "Content-Encoding", "gzip"};
        assertThat(new String(
                        client.binary(GET, Gzip.compress(new byte[8 * REQUEST_BYTES_MAX]), compressed)
                                .body(),
                        StandardCharsets.UTF_8))
                .as("no more is expanded than may be taken")
                .contains("resource_exhausted", "the request has " + (REQUEST_BYTES_MAX + 1));
    }

    @Test
    void pagesOfAllowedOriginsMayCall() throws IOException {
        assertThat(options("https://good.example"))
                .startsWith("HTTP/1.1 204")
                .contains("Access-Control-Allow-Origin: https://good.example")
                .contains("Access-Control-Allow-Methods: GET, POST")
                .contains("connect-protocol-version")
                .containsPattern("Access-Control-Expose-Headers: .*trailer-statehouse-trace");
        assertThat(options("https://evil.example")).startsWith("HTTP/1.1 403");
    }

    private static String options(String origin) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.httpPort())) {
            socket.getOutputStream()
                    .write(("OPTIONS /statehouse.v1." + GET
                                    + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nOrigin: " + origin
                                    + "\r\nAccess-Control-Request-Method: POST\r\n\r\n")
                            .getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** The state that is asked for never comes. */
    @Test
    void aCallEndsWithItsTime() {
        var answer = client.json(
                GET,
                "{\"agentId\":\"ada\",\"key\":\"k\",\"options\":{\"consistency\":\"CONSISTENCY_AT_LEAST\","
                        + "\"atLeastCommitTs\":1000000}}",
                "Connect-Timeout-Ms",
                "200");

        assertThat(answer.statusCode()).as(answer.body()).isBetween(503, 504);
    }
}
