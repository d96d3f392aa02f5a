package io.statehouse.node.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.statehouse.node.TestNode;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.contract.V1Client;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.ReadRecord;
import io.statehouse.proto.v1.Transaction;
import io.statehouse.proto.v1.TransactionOperation;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The tools, called as models call them. */
class McpToolsTest {
    private static TestNode node;
    private static McpClient client;

    @BeforeAll
    static void start() {
        node = TestNode.start();
        client = new McpClient(node.httpPort());
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private static String call(String tool, String arguments) {
        return JsonWriter.text(client.tool(tool, arguments).toNode());
    }

    private static List<String> names(DocumentBuilder answer, String list) {
        return McpClient.each(answer.node(list)).map(item -> item.text("key")).toList();
    }

    @Test
    void whatIsRememberedIsRecalledByKeyByPrefixAndAsItWas() {
        call("remember", "{\"key\":\"atlas/deadline\",\"value\":\"May\"}");
        String until = client.tool("changes", "{}").text("until");
        call("remember", "{\"key\":\"atlas/deadline\",\"value\":{\"month\":6}}");
        call("remember", "{\"key\":\"atlas/lead\",\"value\":\"Ada\"}");

        assertThat(call("recall", "{\"key\":\"atlas/deadline\"}")).contains("\"value\":{\"month\":6},\"version\":2");
        assertThat(call("recall", "{\"key\":\"atlas/deadline\",\"at\":\"" + until + "\"}"))
                .contains("\"value\":\"May\"");
        assertThat(names(client.tool("recall", "{\"prefix\":\"atlas/\"}"), "entries"))
                .containsExactly("atlas/deadline", "atlas/lead");
        DocumentBuilder page = client.tool("recall", "{\"prefix\":\"atlas/\",\"limit\":1}");
        assertThat(names(
                        client.tool("recall", "{\"prefix\":\"atlas/\",\"after\":\"" + page.text("next") + "\"}"),
                        "entries"))
                .containsExactly("atlas/lead");
        assertThat(names(client.tool("changes", "{\"since\":\"" + until + "\"}"), "changes"))
                .containsExactly("atlas/deadline", "atlas/lead");
    }

    @Test
    void whatIsForgottenIsNotRecalledAndStaysInTheHistory() {
        call("remember", "{\"key\":\"secret\",\"value\":1,\"agent\":\"eve\"}");
        call("remember", "{\"key\":\"secret\",\"value\":null,\"agent\":\"eve\"}");

        assertThat(call("recall", "{\"agent\":\"eve\"}")).isEqualTo("{\"entries\":[]}");
        assertThat(call("changes", "{\"agent\":\"eve\"}")).contains("\"value\":1", "\"forgotten\":true");
    }

    @Test
    void anExplanationNamesWhatAValueWasBasedOnAndWhatCameOfIt() {
        call("remember", "{\"key\":\"budget\",\"value\":400,\"agent\":\"planner\"}");
        call("remember", "{\"key\":\"hotel\",\"value\":\"Ritz\",\"based_on\":[\"budget\"],\"agent\":\"planner\"}");
        call("remember", "{\"key\":\"budget\",\"value\":90,\"agent\":\"planner\"}");

        DocumentBuilder why = client.tool("explain", "{\"key\":\"hotel\",\"agent\":\"planner\"}");
        assertThat(JsonWriter.text(why.node("based_on")))
                .isEqualTo("[{\"key\":\"budget\",\"version\":1,\"value\":400}]");
        assertThat(names(client.tool("explain", "{\"key\":\"budget\",\"version\":1,\"agent\":\"planner\"}"), "led_to"))
                .containsExactly("hotel");
    }

    @Test
    void aLargeCommitIsToldInSeveralAnswersOfWhichNothingIsMissing() {
        call("remember", "{\"key\":\"goal\",\"value\":1,\"agent\":\"many\"}");
        String since = client.tool("changes", "{\"agent\":\"many\"}").text("until");
        List<String> keys = IntStream.range(0, 1_000).mapToObj(key -> "k" + key).toList();
        commit(keys, List.of("goal"));
        commit(List.of("plan"), keys);

        List<String> heard = new ArrayList<>();
        while (!heard.contains("plan")) {
            DocumentBuilder answer = client.tool("changes", "{\"agent\":\"many\",\"since\":\"" + since + "\"}");
            assertThat(JsonWriter.text(answer.toNode())).hasSizeLessThan(70_000);
            heard.addAll(names(answer, "changes"));
            since = answer.text("until");
        }
        assertThat(heard).startsWith("k0").hasSize(1_001).containsAll(keys);
        DocumentBuilder newest = client.tool("changes", "{\"agent\":\"many\"}");
        assertThat(names(newest, "changes")).endsWith("k998", "k999", "plan").doesNotContain("k0");
        assertThat(newest.text("more")).contains("are omitted; call changes with since ");
    }

    @Test
    void anExplanationByAThousandKeysIsToldInSeveralAnswers() {
        List<String> keys = IntStream.range(0, 1_000).mapToObj(key -> "a" + key).toList();
        call("remember", "{\"key\":\"reason\",\"value\":1,\"agent\":\"many\"}");
        commit(keys, List.of("reason"));
        commit(List.of("result"), keys);

        assertThat(grounds("many", "result")).isEqualTo(keys);
        assertThat(call("explain", "{\"agent\":\"many\",\"key\":\"reason\"}"))
                .contains("\"a9\"", "990 keys of commit ", "call changes with agent many and since ")
                .doesNotContain("\"a10\"");
    }

    /** All of them together would fill more than an answer of the API. */
    @Test
    void anExplanationByLargeValuesIsToldInSeveralAnswers() {
        List<String> keys = IntStream.range(0, 6).mapToObj(key -> "large" + key).toList();
        String value = "x".repeat(1_000_000);
        keys.forEach(
                key -> call("remember", "{\"agent\":\"books\",\"key\":\"" + key + "\",\"value\":\"" + value + "\"}"));
        call(
                "remember",
                "{\"agent\":\"books\",\"key\":\"summary\",\"value\":1,\"based_on\":[\"" + String.join("\",\"", keys)
                        + "\"]}");

        assertThat(grounds("books", "summary")).isEqualTo(keys);
    }

    /** What a key was based on, from as many answers as it takes. */
    private static List<String> grounds(String agent, String key) {
        List<String> grounds = new ArrayList<>();
        String next = "";
        do {
            String asked = "{\"agent\":\"" + agent + "\",\"key\":\"" + key + "\",\"after\":\"" + next + "\"}";
            DocumentBuilder answer = client.tool("explain", asked);
            assertThat(JsonWriter.text(answer.toNode())).hasSizeLessThan(70_000);
            grounds.addAll(names(answer, "based_on"));
            next = answer.text("next");
        } while (!next.isEmpty());
        return grounds;
    }

    private static void commit(List<String> written, List<String> read) {
        var transaction = Transaction.newBuilder();
        ByteString value = ByteString.copyFromUtf8("\"" + "x".repeat(100) + "\"");
        written.forEach(key -> transaction.addOperations(
                TransactionOperation.newBuilder().setAgentId("many").setKey(key).setJson(value)));
        read.forEach(key -> transaction.addReadSet(
                ReadRecord.newBuilder().setAgentId("many").setKey(key).setVersion(1)));
        try (var caller = new V1Client(node.address(), "default")) {
            var _ = caller.stub()
                    .commit(CommitRequest.newBuilder()
                            .setTxnId(UUID.randomUUID().toString())
                            .setTransaction(transaction)
                            .build());
        }
    }

    @Test
    void aValueThatChangedMeanwhileIsNotOverwritten() {
        call("remember", "{\"key\":\"count\",\"value\":1,\"if_version\":0}");

        assertThat(call("remember", "{\"key\":\"count\",\"value\":2,\"if_version\":0}"))
                .contains("\"error\":\"CONFLICT\"", "has version 1, not 0");
        assertThat(call("recall", "{\"key\":\"count\"}")).contains("\"value\":1,");
    }

    @Test
    void aRefusalNamesTheNextStep() {
        call("remember", "{\"key\":\"gone\",\"value\":1}");
        call("remember", "{\"key\":\"gone\",\"value\":null}");
        assertThat(call("remember", "{\"key\":\"gone\",\"value\":2,\"if_version\":0}"))
                .contains("it was forgotten; to save it again, pass if_version 2");
        assertThat(call("remember", "{\"key\":\"gone\",\"value\":2,\"if_version\":2}"))
                .contains("\"version\":3");

        assertThat(call("explain", "{\"key\":\"never\"}"))
                .contains("agent shared has no key never; call recall without a key to list its keys");

        call("claim", "{\"action\":\"pay\",\"key\":\"invoice-20\"}");
        assertThat(call("finish", "{\"key\":\"invoice-20\",\"outcome\":\"succeeded\"}"))
                .contains("no unknown outcome: its status is running; finish it with the token of its claim");
    }

    @Test
    void anActionIsDoneOnce() {
        String action = "{\"action\":\"send_email\",\"input\":{\"to\":\"ada\"}}";
        DocumentBuilder claimed = client.tool("claim", action);
        assertThat(claimed.text("status")).isEqualTo("claimed");
        assertThat(client.tool("claim", action).text("status")).isEqualTo("running");

        call(
                "finish",
                "{\"key\":\"" + claimed.text("key") + "\",\"token\":" + claimed.number("token")
                        + ",\"outcome\":\"succeeded\",\"output\":\"id 17\"}");

        assertThat(call("claim", action)).contains("\"status\":\"succeeded\"", "\"output\":\"id 17\"");
    }

    /** As by a client that was away when it was answered. */
    @Test
    void anActionMayBeFinishedTwiceInTheSameWay() {
        long token = client.tool("claim", "{\"action\":\"pay\",\"key\":\"invoice-19\"}")
                .number("token");
        String finish =
                "{\"key\":\"invoice-19\",\"token\":" + token + ",\"outcome\":\"succeeded\",\"output\":\"paid\"}";
        String answer = call("finish", finish);

        assertThat(answer).contains("\"status\":\"succeeded\"", "\"output\":\"paid\"");
        assertThat(call("finish", finish)).isEqualTo(answer);
        assertThat(call("finish", finish.replace("succeeded", "failed"))).contains("\"error\":\"FENCED\"");
    }

    @Test
    void anActionThatFailedMayBeClaimedAgain() {
        DocumentBuilder claimed = client.tool("claim", "{\"action\":\"pay\",\"key\":\"invoice-17\"}");
        String failed = "{\"key\":\"invoice-17\",\"token\":" + claimed.number("token") + ",\"outcome\":\"failed\"}";
        assertThat(client.tool("finish", failed).text("status")).isEqualTo("failed");

        assertThat(client.tool("claim", "{\"action\":\"pay\",\"key\":\"invoice-17\"}")
                        .text("status"))
                .isEqualTo("claimed");
    }

    @Test
    void aLongOutputOfAnActionIsShownByItsBeginning() {
        String action = "{\"action\":\"report\",\"key\":\"report-17\"}";
        DocumentBuilder claimed = client.tool("claim", action);
        String text = "x".repeat(20_000);
        call(
                "finish",
                "{\"key\":\"report-17\",\"token\":" + claimed.number("token")
                        + ",\"outcome\":\"succeeded\",\"output\":\"" + text + "\"}");

        DocumentBuilder output = DocumentBuilder.of(client.tool("claim", action).node("output"));
        assertThat(output.text("start")).startsWith("\"xx").hasSizeLessThan(1_100);
        String uri = output.text("resource");
        assertThat(client.ask("resources/read", uri, "\"uri\":\"" + uri + "\"").body())
                .contains(text);
    }

    /** Some services of models refuse a request of which one tool takes an array and does not say of what. */
    @Test
    void everyArrayThatAToolTakesSaysWhatItHolds() {
        List<String> arrays = McpClient.each(client.result("tools/list", "", "").node("tools"))
                .map(tool -> DocumentBuilder.of(tool.node("inputSchema")).node("properties"))
                .flatMap(arguments -> ((JsonObject) arguments).members().values().stream())
                .map(JsonWriter::text)
                .filter(schema -> schema.contains("\"array\""))
                .toList();

        assertThat(arrays).isNotEmpty().allMatch(schema -> schema.contains("\"items\":{"));
    }

    /** Some clients send all arguments as text, and models fill what they could leave out. */
    @Test
    void argumentsAreTakenAsClientsWriteThem() {
        call("remember", "{\"key\":\"typed\",\"value\":\"{\\\"a\\\":[1]}\",\"if_version\":\"0\",\"agent\":\"\"}");
        assertThat(call("recall", "{\"key\":\"typed\",\"prefix\":\"\",\"at\":null,\"limit\":\"5\"}"))
                .contains("\"value\":{\"a\":[1]}");

        call("remember", "{\"key\":\"text\",\"value\":\"17\"}");
        assertThat(call("recall", "{\"key\":\"text\"}")).contains("\"value\":\"17\"");
    }

    /** Some clients know floating-point numbers alone, and to a JSON schema 3.0 is an integer. */
    @Test
    void aWholeNumberMayBeWrittenWithAPoint() {
        long token = client.tool("claim", "{\"action\":\"pay\",\"key\":\"invoice-18\",\"minutes\":5.0}")
                .number("token");

        assertThat(call("finish", "{\"key\":\"invoice-18\",\"token\":" + token + ".0,\"outcome\":\"succeeded\"}"))
                .contains("\"status\":\"succeeded\"");
        assertThat(call("recall", "{\"limit\":\"1.5\"}")).contains("limit: not a whole number");
    }

    @Test
    void aLongValueIsShownByItsBeginningAndReadAsAResource() {
        String text = "é".repeat(20_000);
        call("remember", "{\"key\":\"long text\",\"value\":\"" + text + "\"}");

        DocumentBuilder entry = McpClient.each(
                        client.tool("recall", "{\"key\":\"long text\"}").node("entries"))
                .findFirst()
                .orElseThrow();
        assertThat(entry.text("start")).startsWith("\"éé").endsWith("é").hasSizeLessThan(1_024);
        assertThat(entry.number("bytes")).isEqualTo(40_002);
        assertThat(entry.text("more")).contains("the resource has the current value");
        String uri = entry.text("resource");
        assertThat(client.ask("resources/read", uri, "\"uri\":\"" + uri + "\"").body())
                .contains(text);
    }

    @Test
    void badArgumentsAreNamed() {
        assertThat(call("remember", "{\"value\":1}")).contains("\"error\":\"INVALID_REQUEST\"", "key: missing");
        assertThat(call("remember", "{\"key\":\"k\",\"valu\":1}")).contains("valu: unknown; did you mean value?");
        assertThat(call("recall", "{\"at\":\"soon\"}")).contains("at: neither a time, such as 2026-11-21T10:15Z");
        assertThat(call("recall", "{\"limit\":501}")).contains("limit: 501 is more than 500");
        assertThat(call("explain", "{\"key\":\"never\"}")).contains("\"error\":\"NOT_FOUND\"", "never");
        assertThat(client.ask("tools/call", "recal", "\"name\":\"recal\"").body())
                .contains("\"code\":-32602", "there is no tool recal; did you mean recall?");
        String name = "recall" + "_".repeat(200) + "remember";
        assertThat(client.ask("tools/call", name, "\"name\":\"" + name + "\"").body())
                .as("of a long name the beginning is compared")
                .contains("did you mean recall?");
    }

    @Test
    void actionWithAnUnknownOutcomeIsNotClaimedAgain() {
        String action = "{\"action\":\"pay\",\"key\":\"invoice-23\"}";
        long token = client.tool("claim", action).number("token");
        String unknown = "{\"key\":\"invoice-23\",\"token\":" + token + ",\"outcome\":\"unknown\"}";

        assertThat(client.tool("finish", unknown).text("status")).isEqualTo("ambiguous");
        assertThat(client.tool("finish", unknown).text("status")).isEqualTo("ambiguous");
        assertThat(client.tool("claim", action).text("status")).isEqualTo("ambiguous");
    }
}
