package io.statehouse.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.node.EmbeddedStatehouse;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The typed clients for sessions, documents and large tool results, against a real node. */
class SessionsAndDocumentsTest {
    private static final Duration TTL = Duration.ofMinutes(5);
    private static final EmbeddedStatehouse NODE = EmbeddedStatehouse.inMemory();
    private static final StatehouseClient DB = StatehouseClient.connect(NODE.address());

    private final StatehouseClient db = DB.inNamespace(UUID.randomUUID().toString());
    private final Sessions sessions = db.sessions();

    private record Reply(String text, Instant at) {}

    @AfterAll
    static void stop() {
        DB.close();
        NODE.close();
    }

    @Test
    void appendedRecordsComeBackWithTheirUsage() {
        Reply reply = new Reply("x".repeat(2 << 20), Instant.EPOCH);
        sessions.create("s", "Research", Map.of("team", "blue"), Sessions.Writers.APPEND);
        sessions.append("s", "user_message", "find it");
        NewEvent event = NewEvent.of("llm_response", reply)
                .tokens(7, 3)
                .cost(new BigDecimal("0.25"))
                .model("m")
                .transactionId("once");
        sessions.append("s", event);

        assertThat(sessions.append("s", event).sequenceNumber()).isEqualTo(2);
        assertThat(sessions.events("s", 2)
                        .map(one -> one.payload().as(Reply.class).equals(reply)))
                .containsExactly(true);
        assertThat(sessions.state("s")
                        .equals(db.agentLayer().fold("s", SessionState.REDUCER).state()))
                .isTrue();
        assertThat(sessions.usageBy("s", Sessions.Grouping.MODEL))
                .isEqualTo(Map.of(
                        "m",
                        new Sessions.Usage(
                                1, BigInteger.valueOf(7), BigInteger.valueOf(3), new BigDecimal("0.25"), 0, 0)));
        assertThat(sessions.list(Map.of("team", "blue"), 0, 10)).containsExactly(sessions.getOrCreate("s"));
        assertRefused(
                RefusalCode.CONFLICT,
                () -> sessions.append("s", NewEvent.of("note", 1).after(1)));
    }

    @Test
    void writerIsFencedByItsSuccessorAndADeletedIdIsNotReused() {
        sessions.create("s", "", Map.of(), Sessions.Writers.FENCED);
        Lease first = sessions.openWriter("s", "first", TTL);
        sessions.append("s", NewEvent.of("note", 1).fence(sessions.openWriter("s", "second", TTL)));

        assertRefused(
                RefusalCode.FENCED,
                () -> sessions.append("s", NewEvent.of("note", 2).fence(first)));
        sessions.delete("s");
        assertThat(sessions.find("s")).isEmpty();
        assertRefused(RefusalCode.RULE_BROKEN, () -> sessions.getOrCreate("s"));
    }

    @Test
    void latestPayloadOfAMergedTimelineIsThatOfItsLastEvent() {
        sessions.getOrCreate("s");
        sessions.append("s", "plan", "main".repeat(1_000));
        Sessions forked = db.onTimeline(db.timelines().create("try").name()).sessions();
        forked.append("s", "plan", "first".repeat(1_000));
        forked.append("s", "plan", "last".repeat(1_000));
        forked.append("s", "note", 1);

        db.timelines().merge("try", MergeChoice.REFUSE);

        assertThat(sessions.state("s").data()).containsEntry("plan", Json.of("last".repeat(1_000)));
    }

    @Test
    void documentIsPatchedReadInThePastAndRestored() {
        DocumentAccess document = db.documents().agent("g", "ada");
        document.merge(new Reply("a", Instant.EPOCH));
        db.documents().checkpoint("g", "start");
        document.path("$.plan").ifVersion(1).patch(List.of(Map.of("op", "add", "path", "/step", "value", 2)));

        assertThat(document.path("$.plan").get().value()).isEqualTo(Json.parse("{\"step\":2}"));
        assertThat(document.get(1).isLatest()).isFalse();
        assertRefused(RefusalCode.CONFLICT, () -> document.ifVersion(1).merge(Map.of()));
        assertThatThrownBy(() -> document.ifVersion(1).remove()).isInstanceOf(IllegalStateException.class);

        db.documents().restore("g", "start");
        assertThat(document.get().value()).isEqualTo(Json.of(new Reply("a", Instant.EPOCH)));
        db.documents().pause("g");
        assertRefused(RefusalCode.RULE_BROKEN, () -> document.load(Map.of(), 9));
    }

    @Test
    void largeToolResultReachesRawCallersWhileItFitsAResponse() throws Exception {
        Tools tools = db.agentLayer().tools("w");
        Json fits = Json.of("é".repeat(1 << 20));
        Json exceeds = Json.of("x".repeat(5 << 20));
        tools.once("fits", "fetch", Json.NULL, () -> fits);
        tools.once("exceeds", "fetch", Json.NULL, () -> exceeds);

        assertThat(fits.equals(rawOutput("fits"))).isTrue();
        assertThat(rawOutput("exceeds").toMap()).containsOnlyKeys("@result");
        assertThat(exceeds.equals(tools.once("exceeds", "fetch", Json.NULL, () -> Json.NULL)))
                .isTrue();
        var messages = new LinkedBlockingQueue<String>();
        try (McpBridge mcp = db.agentLayer().mcp(messages::add)) {
            mcp.take("""
                    {"jsonrpc": "2.0", "id": 1, "method": "initialize", "params": {"protocolVersion": "2025-06-18", \
                    "capabilities": {}, "clientInfo": {"name": "test", "version": "1"}}}""");
            assertThat(messages.poll(1, TimeUnit.MINUTES)).contains("result");
            mcp.take("""
                    {"jsonrpc": "2.0", "id": 2, "method": "tools/call", \
                    "params": {"name": "claim", "arguments": {"action": "fetch", "key": "exceeds"}}}""");
            assertThat(messages.poll(1, TimeUnit.MINUTES))
                    .contains("xxxxxxxx", "tool show")
                    .doesNotContain("@result");
        }
    }

    private Json rawOutput(String key) {
        return Json.of(
                db.agentLayer().query("tools.get", Map.of("key", key)).toMap().get("output"));
    }

    private static void assertRefused(RefusalCode code, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        StatehouseException.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(code));
    }
}
