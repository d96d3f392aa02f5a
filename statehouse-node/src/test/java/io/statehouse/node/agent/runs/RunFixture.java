package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.statehouse.node.HandClock;
import io.statehouse.node.agent.Rpc;
import io.statehouse.node.agent.StoredKinds;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.IdempotencyKey;
import io.statehouse.node.security.SecuredNode;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.TreeStore;
import io.statehouse.statemachine.view.StateView;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * A node whose log time moves only when a test says so, and the requests of the workers in one namespace.
 *
 * <p>Every request uses a writer's token, except the decisions on approvals and holds. JSON is written with single quotes.
 */
@Execution(ExecutionMode.SAME_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RunFixture {
    static final Duration LEASE = Duration.ofSeconds(15);
    static final Duration CLAIM = Duration.ofSeconds(30);
    static final Duration SETTLE = Duration.ofSeconds(20);
    static final String APPROVAL = "'approval':true";
    static final String IF_READY = "'is_named':true,'if_ready':true";
    static final String RECONCILES = "'can_reconcile':true";

    private final HandClock clock = new HandClock();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final TreeStore store = new TreeStore();
    private final StateMachine machine = StateMachine.open(store, Limits.DEFAULT);
    private final ReplicatedLog log =
            SoloLog.open(new Member("n1", "127.0.0.1:1", "127.0.0.1:1"), machine, clock, new SplittableRandom(1));
    private SecuredNode node;
    private String writer;
    private String operator;
    private String namespace;

    /** The timeline of the requests. */
    long timeline;

    @BeforeAll
    void startNode() {
        // The node takes the later of its own time and the log's.
        clock.pass(Duration.ofDays(36_500));
        node = new SecuredNode(log);
        createTokens();
    }

    final void createTokens() {
        operator = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, Grant.EVERYWHERE);
        writer = node.token(operator, "agent", AccessRole.ACCESS_ROLE_WRITER, Grant.EVERYWHERE);
    }

    /** Stops the node, and sends the next requests to another. {@link #pass}, {@link #log} and {@link #view} no longer apply. */
    final void replaceNode(Supplier<SecuredNode> next) {
        node.close();
        node = next.get();
    }

    /** Creates a token with one grant. */
    final String token(AccessRole role, String where) {
        return node.token(operator, "t-" + UUID.randomUUID(), role, where);
    }

    final Channel admin() {
        return node.as(operator);
    }

    @BeforeEach
    void useNewNamespace() {
        namespace = "runs-" + UUID.randomUUID();
        timeline = 0;
    }

    @AfterAll
    void stopNode() {
        http.close();
        try {
            StoredKinds.assertListed(machine);
        } finally {
            node.close();
        }
    }

    /** One attempt of a run. Its worker is named after its token. */
    final class Attempt {
        final String session;
        final String token = UUID.randomUUID().toString();
        String id;
        String worker = "worker-" + token;

        Attempt(String session, String id) {
            this.session = session;
            this.id = id;
        }

        /** Returns a {@code record} that starts the run with one event. */
        String starting(String... spec) {
            String start = object(
                    "'agent':'a','input':'%s','worker':'%s','lease_ms':%d".formatted(id, worker, LEASE.toMillis()),
                    spec);
            return "{'session_id':'%s','create':{},'events':[%s],'run':{'id':'%s','invocation':'%s','start':%s}}"
                    .formatted(session, event("llm/" + token, "llm_request"), id, token, start);
        }

        /** Returns a {@code record} of one event under the attempt's fence. */
        String fenced() {
            return "{'session_id':'%s','events':[%s],'run':%s}"
                    .formatted(session, event(UUID.randomUUID().toString(), "llm_request"), fence());
        }

        String acquiring(String mode, String... more) {
            return object(
                    "'session_id':'%s','id':'%s','mode':'%s','agent':'a','worker':'%s','invocation':'%s','lease_ms':%d,'create':{}"
                            .formatted(session, id, mode, worker, token, LEASE.toMillis()),
                    more);
        }

        DocumentBuilder acquire(String mode, String... more) {
            DocumentBuilder answer = call("runs.acquire", acquiring(mode, more));
            if (answer.has("run")) {
                id = answer.object("run").text("id");
            }
            return answer;
        }

        boolean release(String status) {
            String params = "{'session_id':'%s','id':'%s','invocation':'%s','status':'%s'}"
                    .formatted(session, id, token, status);
            return call("runs.release", params).flag("released");
        }

        void heartbeat(Duration lease) {
            call("runs.heartbeat", "{'worker':'%s','lease_ms':%d}".formatted(worker, lease.toMillis()));
        }

        /** Returns the parameters that name the run. */
        String ref(String... more) {
            return object("'session_id':'%s','id':'%s'".formatted(session, id), more);
        }

        String status() {
            return call("runs.get", "{'session_id':'%s','id':'%s'}".formatted(session, id))
                    .text("status");
        }

        /** Returns the request for a call of the tool {@code pay}, which has a response of its own. */
        String beginning(String step, String... more) {
            String called =
                    "{'key':'%s/called','type':'tool_called','payload':{'key':'%s/called','agent':'a','call_id':'%s','name':'pay','arguments':{'amount':5}}}"
                            .formatted(step, step, step);
            return object(
                    at(step)
                            + ",'plan':'plan-%s','tool':'pay','holder':'h','id':'%s','input':{'amount':5},'digest':'d5','given':'g5'"
                                    .formatted(step, idOf(step))
                            + ",'approval':false,'approval_ttl_ms':3600000,'keep_ms':86400000,'can_reconcile':false"
                            + ",'claim_ms':%d,'settle_after_ms':%d,'record':{'session_id':'%s','events':[%s]}"
                                    .formatted(CLAIM.toMillis(), SETTLE.toMillis(), session, called),
                    more);
        }

        DocumentBuilder begin(String step, String... more) {
            return call("guard.begin", beginning(step, more));
        }

        /** Reports the end of a call. Only an unknown outcome has no tool result. */
        DocumentBuilder finish(String step, DocumentBuilder verdict, @Nullable String outcome, String... more) {
            String claim = outcome == null
                    ? ""
                    : ",'claim':%d,'outcome':'%s','output':'paid','error':%s"
                            .formatted(
                                    verdict.number("claim"),
                                    outcome,
                                    outcome.equals("succeeded") ? "null" : "'timeout'");
            String result = "unknown".equals(outcome) ? "" : event(step + "/result", "tool_result");
            return call(
                    "guard.finish",
                    object(
                            at(step)
                                    + ",'key':'%s'%s,'record':{'session_id':'%s','events':[%s]}"
                                            .formatted(verdict.text("key"), claim, session, result),
                            more));
        }

        /** Begins a call that must execute, reports its outcome, and returns its ledger key. */
        String execute(String step, String outcome, String... more) {
            DocumentBuilder verdict = begin(step, more);
            assertThat(verdict(verdict)).isEqualTo("execute");
            finish(step, verdict, outcome);
            return verdict.text("key");
        }

        /** Returns the id that all clients give the call at a step. */
        String idOf(String step) {
            return "pay@" + session + "-" + step;
        }

        String at(String step) {
            return "'session_id':'%s','run':%s,'agent':'a','step':'%s','call_id':'%s'"
                    .formatted(session, fence(), step, step);
        }

        String fence() {
            return "{'id':'%s','invocation':'%s'}".formatted(id, token);
        }
    }

    /** Starts a run whose input is its id. */
    Attempt start(String session, String id, String... spec) {
        Attempt attempt = new Attempt(session, id);
        call("events.record", attempt.starting(spec));
        return attempt;
    }

    /** Acquires the run of an earlier attempt. */
    Attempt resume(Attempt earlier) {
        Attempt attempt = new Attempt(earlier.session, earlier.id);
        assertThat(verdict(attempt.acquire("resume", "'is_named':true"))).isEqualTo("acquired");
        return attempt;
    }

    /** Acquires a run as a polling worker, and checks the status that it had. */
    Attempt serve(Attempt earlier, String previous) {
        Attempt attempt = new Attempt(earlier.session, earlier.id);
        assertThat(attempt.acquire("resume", IF_READY).text("previous")).isEqualTo(previous);
        return attempt;
    }

    /** Returns the ids of the runs that a worker of the agent {@code a} is offered. */
    List<String> poll(String... more) {
        return texts(items(call("runs.poll", object("'agent':'a'", more)), "runs"), "id");
    }

    DocumentBuilder hold(String scope) {
        return parse(asOperator("holds.set", "{'scope':'" + scope + "','reason':'incident'}"))
                .object("result");
    }

    /** Sets a limit on the argument {@code amount} of the tool {@code pay}. */
    void limit(String name, String... members) {
        String limit = object("'name':'" + name + "','tools':['pay'],'amount':'amount'", members);
        assertThat(asOperator("limits.set", limit)).contains("set_at");
    }

    List<DocumentBuilder> sums(String limit, String... more) {
        return items(call("limits.usage", object("'name':'" + limit + "'", more)), "sums");
    }

    /** Returns the sum of a limit that has one group. */
    String used(String limit) {
        return sums(limit).getFirst().text("used");
    }

    boolean lift(String scope) {
        return parse(asOperator("holds.lift", "{'scope':'" + scope + "'}"))
                .object("result")
                .flag("lifted");
    }

    /** Starts a run that pauses for the approval of the step {@code t1}. */
    Attempt pausedForApproval(String session, String id, String... spec) {
        Attempt attempt = start(session, id, spec);
        assertThat(verdict(attempt.begin("t1", APPROVAL))).isEqualTo("pause");
        attempt.release("paused");
        return attempt;
    }

    /** Pauses the step {@code t1} for an approval in the way of a client without runs. */
    void pauseWithoutRun(String session, String agent) {
        call(
                "approval.request",
                ("{'id':'pay@$-t1','action':'pay','arguments':{'amount':5},'record':{'session_id':'$','create':{},'events':["
                                + "{'key':'t1/requested','type':'approval_requested','payload':{'key':'t1/requested','call_id':'t1'}}],"
                                + "'pause':{'id':'t1','agent':'" + agent + "','kind':'approval','ref':'pay@$-t1'}}}")
                        .replace("$", session));
    }

    /** Claims a call in the way of a client without runs. */
    String claiming(String session, String key, String... more) {
        return object(
                "'key':'%s','tool':'pay','input':{'amount':5},'holder':'old','attempts_max':1000,'replace_failed':true,'record':{'session_id':'%s','create':{}}"
                        .formatted(key, session),
                more);
    }

    /** Returns the business key of an order, under the name that a mask gives it. */
    static String key(String order, String shown) {
        return "'key':{'name':'pay/%s','sha256':'%s'}".formatted(shown, IdempotencyKey.hash("pay/" + order));
    }

    static String amount(int amount) {
        return "'input':{'amount':%d},'digest':'d%d','given':'g%d'".formatted(amount, amount, amount);
    }

    static String user(String name) {
        return "'labels':{'user':'" + name + "'}";
    }

    static String finding(DocumentBuilder verdict, String outcome) {
        return "'finding':{'claim':%d,'asked_at_ms':%d,'outcome':'%s','output':'found'}"
                .formatted(verdict.number("claim"), verdict.number("asked_at_ms"), outcome);
    }

    static String verdict(DocumentBuilder answer) {
        return answer.text("verdict");
    }

    static String event(String key, String type) {
        return "{'key':'%s','type':'%s','payload':{'key':'%s'}}".formatted(key, type, key);
    }

    DocumentBuilder approval(String id) {
        return call("approval.get", "{'id':'" + id + "'}");
    }

    /** Returns the reason why an approval was withdrawn, or an empty string. */
    String withdrawal(String id) {
        return approval(id).object("withdrawal").text("reason");
    }

    /** Returns the response to a decision, which may be an error. */
    String decide(String id, String decision, String... more) {
        return asOperator("approval.decide", object("'id':'%s','decision':'%s'".formatted(id, decision), more));
    }

    String asOperator(String method, String params) {
        return send(operator, UUID.randomUUID().toString(), method, params);
    }

    List<DocumentBuilder> pauses() {
        return items(call("events.list_pauses", "{'limit':1000}"), "pauses");
    }

    /** Returns the payloads of a session's events of one type. */
    List<DocumentBuilder> payloads(String session, String type) {
        return items(call("events.read", "{'id':'%s','types':['%s']}".formatted(session, type)), "events").stream()
                .map(event -> event.object("payload"))
                .toList();
    }

    static List<DocumentBuilder> items(DocumentBuilder answer, String name) {
        return answer.items(name).stream().map(DocumentBuilder::of).toList();
    }

    static List<String> texts(List<DocumentBuilder> items, String name) {
        return items.stream().map(item -> item.text(name)).toList();
    }

    double metric(String name) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/metrics"))
                .header("Authorization", "Bearer " + writer)
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join()
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .sum();
    }

    /** Advances the log's time. */
    void pass(Duration time) {
        clock.pass(time);
        call("runs.heartbeat", "{'worker':'clock','lease_ms':1}");
    }

    ReplicatedLog log() {
        return log;
    }

    String connectAsOperator(String path, String members) {
        return connectAsOperator(namespace, path, members);
    }

    String connectAsOperator(String other, String path, String members) {
        return postBody(
                operator, path, "{'namespace':'%s','txnId':'%s',%s}".formatted(other, UUID.randomUUID(), members));
    }

    String postAsOperator(String path, String body) {
        return postBody(operator, path, body);
    }

    /** Erases a session, and waits until that has finished. */
    void eraseSession(String id) {
        String request = "'reason':'test','names':true,'targets':[{'kind':'SESSION','name':'" + id + "'}]";
        assertThat(connectAsOperator("ErasureService/Erase", request)).contains("receipt");
        await().pollInterval(Duration.ofMillis(10))
                .until(() -> !log.query(state -> state.erasures().isAnyRunning()));
    }

    /** Like {@link #connectAsOperator}, for a method that only reads. */
    DocumentBuilder queryAsOperator(String path, String members) {
        return parse(post(operator, path, members));
    }

    /** Returns a copy of the store, as a backup would. */
    TreeStore copyOfStore() {
        return store.copy();
    }

    StateView view() {
        return machine.view();
    }

    Agent agent(String id) {
        return new Agent(namespace, id);
    }

    /** Runs some work for each number below a count at once, and returns the results by number. */
    static <T> List<T> race(int count, IntFunction<T> work) {
        Map<Integer, T> results = new ConcurrentHashMap<>();
        Rpc.atOnce(count, number -> results.put(number, work.apply(number)));
        return IntStream.range(0, count)
                .mapToObj(number -> Objects.requireNonNull(results.get(number)))
                .toList();
    }

    DocumentBuilder call(String method, String params) {
        return call(UUID.randomUUID().toString(), method, params);
    }

    DocumentBuilder call(String txnId, String method, String params) {
        String response = send(writer, txnId, method, params);
        DocumentBuilder answer = parse(response);
        assertThat(answer.has("code")).as("%s: %s", method, response).isFalse();
        return answer.object("result");
    }

    /** Returns the response to a call, which may be an error. */
    String attempt(String method, String params) {
        return send(writer, UUID.randomUUID().toString(), method, params);
    }

    String send(String txnId, String method, String params) {
        return send(writer, txnId, method, params);
    }

    /** Returns the response to a call under a given token. */
    String sendAs(String token, String method, String params) {
        return send(token, UUID.randomUUID().toString(), method, params);
    }

    private String send(String token, String txnId, String method, String params) {
        return post(
                token,
                "AgentService/Execute",
                "'txnId':'%s','timeline':%d,'method':'%s','params':%s".formatted(txnId, timeline, method, params));
    }

    /** Calls a method of the Connect API in the namespace, as a writer. */
    String connect(String path, String members) {
        return post(writer, path, "'txnId':'" + UUID.randomUUID() + "'," + members);
    }

    /** Like {@link #connect}, under a given id. */
    String connect(String txnId, String path, String members) {
        return post(writer, path, "'txnId':'" + txnId + "'," + members);
    }

    /** Like {@link #connect}, for a method that only reads. */
    DocumentBuilder query(String path, String members) {
        return parse(post(writer, path, members));
    }

    /** Returns the status of a transaction id. After a conflict, a method commits under another id. */
    String transactionStatus(String txnId) {
        return parse(postBody(writer, "StatehouseService/GetTransaction", "{'txnId':'" + txnId + "'}"))
                .text("status");
    }

    /** Commits a transaction as a writer. */
    String commitTransaction(String txnId, String transaction) {
        return postBody(
                writer, "StatehouseService/Commit", "{'txnId':'%s','transaction':%s}".formatted(txnId, transaction));
    }

    final String post(String token, String path, String members) {
        return postBody(token, path, "{'namespace':'" + namespace + "'," + members + "}");
    }

    private String postBody(String token, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + node.httpPort() + "/statehouse.v1." + path))
                .header("Content-Type", "application/json")
                .header("Authorization", "Bearer " + token)
                .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        return Rpc.send(http, request).body();
    }

    /** Returns an object with these members, of which later ones replace earlier ones. */
    static String object(String members, String... more) {
        DocumentBuilder object = parse(("{" + members + "}").replace('\'', '"'));
        for (String others : more) {
            parse(("{" + others + "}").replace('\'', '"')).toNode().members().forEach(object::with);
        }
        return object.toText();
    }

    static DocumentBuilder parse(String json) {
        return DocumentBuilder.parse(JsonBytes.ofTrusted(json.getBytes(StandardCharsets.UTF_8)));
    }
}
