package io.statehouse.node.agent.session;

import static io.statehouse.node.agent.Rpc.items;
import static io.statehouse.node.agent.Rpc.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.AgentNode;
import io.statehouse.node.agent.Rpc;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonWriter;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests {@code events.record}, the {@code record} parameter of other methods, pauses and session summaries. */
@Execution(ExecutionMode.SAME_THREAD)
class RecordingTest {
    @RegisterExtension
    static final AgentNode NODE = new AgentNode();

    private final Rpc rpc = NODE.rpc();

    @Test
    void eventsAreAppendedOncePerKeyWhateverTheirContents() {
        assertThat(call("events.record", record("a", "b"))).isEqualTo("{'sequences':[1,2],'event_count':2}");
        assertThat(call("events.record", record("b", "c", "a").replace("note", "other")))
                .isEqualTo("{'sequences':[null,3,null],'event_count':3}");
        assertThat(call("events.record", record("c"))).isEqualTo("{'sequences':[null],'event_count':3}");

        assertThat(call("events.totals", "{'id':'s'}")).isEqualTo("{'events':3,'types':{'note':2,'other':1}}");
        assertThat(call("events.state", "{'id':'s'}")).contains("'data':{}");
    }

    @Test
    void racingWorkersCreateOneSessionAndRecordEachKeyOnce() {
        Rpc.atOnce(8, worker -> call("events.record", record("shared", "own" + worker)));

        assertThat(call("events.get_session", "{'id':'s'}")).contains("'event_count':9");
        assertThat(call("events.session_ids", "{}")).isEqualTo("{'ids':['s'],'next':null}");
    }

    @Test
    void retryUnderTheSameTransactionIdReturnsTheOriginalSequences() {
        call("events.record", record("a"));
        String first = execute("id-1", "events.record", record("a", "b"));
        call("events.record", record("c"));

        assertThat(first).contains("'sequences':[null,2]");
        assertThat(execute("id-1", "events.record", record("a", "b"))).isEqualTo(first);
    }

    @Test
    void explainLeadsFromAValueToTheSessionThatReadIt() {
        rpc.put("notes", "promo", "1");
        execute("cause", "events.record", record("a"));
        execute(
                "effect",
                "events.record",
                "{'session_id':'s','events':[{'key':'b','type':'t','after':[1,9],'after_keys':['a','nope']}],"
                        + "'reads':[{'agent_id':'notes','key':'promo','version':1}]}");

        String version = "{'namespace':'" + rpc.namespace() + "','agentId':'notes','key':'promo','version':1}";
        assertThat(connect("HistoryService/Explain", "{'downstream':true,'version':" + version + "}"))
                .containsPattern("'downstream':\\[\\{'txnId':'effect'.*\\{'name':'session','value':'s'}");
        assertThat(connect("HistoryService/Explain", "{'txnId':'effect'}").split("'txnId':'cause'", -1))
                .as("the event and its marker were read")
                .hasSize(3);
    }

    @Test
    void modelCallWithABudgetTakesTwoCommits() {
        call("budget.set", "{'budget':'namespace','money':'1'}");
        call("budget.release", "{'id':'" + text(json("budget.reserve", "{'money':'0'}"), "id") + "'}");
        long before = lastCommit();

        JsonNode reserved = json("budget.reserve", "{'money':'0.6','record':" + record("request") + "}");
        assertThat(error("budget.reserve", "{'money':'0.6','record':" + record("refused") + "}"))
                .contains("0.4");
        String settled = call(
                "budget.settle",
                "{'id':'" + text(reserved, "id") + "','money':'0.2','record':" + record("response") + "}");

        assertThat(settled).contains("'spent':{'money':0.2,", "'recorded':{'sequences':[2],'event_count':2}");
        assertThat(lastCommit() - before).isEqualTo(2);
    }

    @Test
    void approvedToolTakesThreeCommitsAndIsListedWhilePaused() {
        String pause = "{'pause':{'id':'p','agent':'support','kind':'approval','ref':'ok'},";
        String request = "{'id':'ok','action':'refund','arguments':1,'record':" + pause
                + record("asked").substring(1) + "}";
        long before = lastCommit();

        assertThat(call("approval.request", request)).contains("'session':'s'", "'recorded':{'sequences':[1]");
        assertThat(call("approval.request", request)).doesNotContain("recorded");
        assertThat(call("events.list_pauses", "{'agent':'support'}")).contains("'status':'pending','ready':false");
        assertThat(pauses("{'ready':true}")).isEmpty();
        assertThat(call("events.get_session", "{'id':'s','summary':true}")).contains("'status':'paused'");

        call("approval.decide", "{'id':'ok','decision':'approved','by':'ada'}");
        assertThat(error("approval.decide", "{'id':'ok','decision':'refused','by':'bo','if_pending':true}"))
                .contains("approved by ada");
        assertThat(pauses("{'ready':true,'session_id':'s'}")).hasSize(1);
        assertThat(pauses("{'agent':'sales'}")).isEmpty();

        String claim = "{'key':'k','tool':'refund','input':1,'holder':'w','approval':'ok','record':{'unpause':['p'],";
        assertThat(call("tools.claim", claim + record("decided").substring(1) + "}"))
                .contains("'token':1", "[2]");
        assertThat(call("tools.claim", claim + record("not granted").substring(1) + "}"))
                .doesNotContain("recorded");
        assertThat(call(
                        "tools.finish",
                        "{'key':'k','token':1,'outcome':'succeeded','record':" + record("result") + "}"))
                .contains("'session':'s'", "'recorded':{'sequences':[3]");

        assertThat(pauses("{}")).isEmpty();
        assertThat(lastCommit() - before)
                .as("three, and the operator's decision")
                .isEqualTo(4);
    }

    @Test
    void unknownOutcomePausesUntilItsAttemptIsReconciled() {
        call("tools.claim", "{'key':'k','tool':'t','input':1,'holder':'w'}");
        call(
                "tools.finish",
                "{'key':'k','token':1,'outcome':'unknown','record':{'session_id':'s','create':{},"
                        + "'pause':{'id':'p','kind':'tool','ref':'k'}}}");
        assertThat(call("events.list_pauses", "{}")).contains("'status':'ambiguous','ready':false");
        assertThat(call("tools.get", "{'key':'k'}")).contains("'ambiguous_ms':");

        assertThat(error("tools.reconcile", "{'key':'k','outcome':'failed','attempt':2}"))
                .contains("latest attempt is 1");
        assertThat(call("tools.reconcile", "{'key':'k','outcome':'failed','attempt':1,'by':'ada'}"))
                .contains("'reconciled_by':'ada'");
        assertThat(call("events.list_pauses", "{}")).contains("'status':'failed','ready':true");

        call("events.delete_session", "{'id':'s','purge':true}");
        assertThat(pauses("{}")).isEmpty();
        assertThat(connect("StatehouseService/ListKeys", "{'namespace':'" + rpc.namespace() + "','agentId':'@pauses'}"))
                .doesNotContain("/", "code");
        assertThat(error("events.create_session", "{'id':'s'}")).contains("was deleted");
    }

    @Test
    void onlyAFailedKeyAcceptsNewInputAndItNeedsANewApproval() {
        call("approval.request", "{'id':'ok','action':'t','arguments':1}");
        call("approval.decide", "{'id':'ok','decision':'approved','by':'ada'}");
        call("tools.claim", "{'key':'k','tool':'t','input':1,'holder':'w','approval':'ok'}");
        String corrected = "{'key':'k','tool':'t','input':2,'holder':'w'";
        assertThat(execute("running", "tools.claim", corrected + ",'replace_failed':true}"))
                .contains("other_input");

        call("tools.finish", "{'key':'k','token':1,'outcome':'failed'}");
        assertThat(execute("no-flag", "tools.claim", corrected + "}")).contains("other_input");
        assertThat(execute("reused", "tools.claim", corrected + ",'replace_failed':true,'approval':'ok'}"))
                .contains("FENCED");
        assertThat(call("tools.claim", corrected + ",'replace_failed':true}")).contains("'attempt':1", "'token':2");
    }

    @Test
    void invalidRecordFailsTheWholeCall() {
        String claim = "{'key':'k','tool':'t','input':1,'holder':'w','record':";

        assertThat(error("tools.claim", claim + "{'session_id':'s'}}")).contains("event session s");
        assertThat(error("tools.claim", claim + "{'session_id':'s','pauses':{}}}"))
                .contains("record.pauses", "pause?");
        assertThat(error("tools.claim", claim + "{'session_id':'s','events':[{'type':'t'}]}}"))
                .contains("record.events[0].key");
        assertThat(error("tools.claim", claim + record("a", "a") + "}")).contains("events[1].key");
        assertThat(error(
                        "tools.claim",
                        claim + "{'expected_sequence':4," + record("a").substring(1) + "}"))
                .contains("0 events");
        assertThat(call("tools.list", "{}")).isEqualTo("{'calls':[],'next':null}");
    }

    @Test
    void sessionWithAWriterPolicyNeedsTheFence() {
        call("events.create_session", "{'id':'s','writers':'reject'}");
        JsonNode leases =
                Objects.requireNonNull(Rpc.member(json("events.open_writer", "{'id':'s','writer':'w'}"), "leases"));

        assertThat(error("events.record", record("a"))).contains("open_writer");
        assertThat(call(
                        "events.record",
                        "{'fences':" + JsonWriter.text(leases) + ","
                                + record("a").substring(1)))
                .contains("[1]");
    }

    @Test
    void sessionsAreListedWithSummariesAndFiltered() {
        call(
                "events.record",
                "{'session_id':'paid','create':{'labels':{'customer':'Hiro'}},'events':[{'key':'e','type':'error'},"
                        + "{'key':'r','type':'llm_response','metadata':{'tokens_in':7,'tokens_out':3,'cost_usd':0.25}}]}");
        call("events.record", "{'session_id':'broken','create':{},'events':[{'key':'e','type':'error'}]}");
        call("events.create_session", "{'id':'empty'}");

        assertThat(call("events.list_sessions", "{'summary':true,'search':'hiro'}"))
                .contains("'summary':{'status':'ok','last_event_type':'llm_response','pauses':0,"
                        + "'tokens':{'in':7,'out':3,'cost_usd':0.25},'tool_calls':0,'errors':1}");
        assertThat(ids("{'search':'hiro'}")).containsExactly("paid");
        assertThat(ids("{'status':'failed'}")).containsExactly("broken");
        assertThat(ids("{'has_errors':true}")).containsExactly("broken", "paid");
    }

    @Test
    void appendStoresALargePayloadOnceAndTheStateStillHasIt() {
        String large = "x".repeat(50_000);
        call("events.create_session", "{'id':'s'}");
        call("events.append", "{'session_id':'s','type':'a','payload':'old" + large + "'}");
        call("events.append", "{'session_id':'s','type':'a','payload':'new" + large + "'}");
        String lookalike = "{'@event':'" + "0".repeat(32) + "'}";
        call("events.append", "{'session_id':'s','type':'b','payload':" + lookalike + "}");
        call("events.record", "{'session_id':'s','events':[{'key':'k','type':'a','payload':1}]}");

        assertThat(call("events.state", "{'id':'s'}"))
                .contains("'data':{'a':'new" + large + "','b':" + lookalike + "}");
        assertThat(connect(
                                "StatehouseService/ScanPrefix",
                                "{'namespace':'" + rpc.namespace() + "','agentId':'@events:s'}")
                        .length())
                .isBetween(2 * large.length(), 2 * large.length() + 5_000);
    }

    /** Returns a record of events with these keys in the session {@code s}. */
    private static String record(String... keys) {
        return Stream.of(keys)
                .map(key -> "{'key':'" + key + "','type':'note'}")
                .collect(Collectors.joining(",", "{'session_id':'s','create':{},'events':[", "]}"));
    }

    private List<JsonNode> pauses(String params) {
        return items(Objects.requireNonNull(Rpc.member(json("events.list_pauses", params), "pauses")));
    }

    private List<String> ids(String params) {
        return items(json("events.list_sessions", params)).stream()
                .map(session -> text(session, "id"))
                .toList();
    }

    /** Returns the node's last commit number. The tests of this class run one at a time. */
    private long lastCommit() {
        String entry = connect("StatehouseService/GetState", "{'agentId':'a','key':'k'}");
        Matcher readTs = Pattern.compile("'readTs':'?(\\d+)").matcher(entry);
        return readTs.find() ? Long.parseLong(readTs.group(1)) : 0;
    }

    private JsonNode json(String method, String params) {
        return rpc.call(method, params.replace('\'', '"'));
    }

    private String call(String method, String params) {
        return JsonWriter.text(json(method, params)).replace('"', '\'');
    }

    private String error(String method, String params) {
        return rpc.error(method, params.replace('\'', '"'));
    }

    private String execute(String txnId, String method, String params) {
        return connect(
                "AgentService/Execute",
                "{'namespace':'%s','txnId':'%s','method':'%s','params':%s}"
                        .formatted(rpc.namespace(), txnId, method, params));
    }

    private String connect(String path, String request) {
        return rpc.connect(path, request.replace('\'', '"')).replace('"', '\'');
    }
}
