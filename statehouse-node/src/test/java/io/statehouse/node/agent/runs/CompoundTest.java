package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.reserved.StoredApproval;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.command.RetainDue;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests whose method calls and transactions share one commit. Transactions write to a second namespace by default. */
class CompoundTest extends ReviewFixture {
    private static final String EXECUTE = "AgentService/Execute";
    private static final String SECRET = "ada-lovelace";
    private static final String HASH = "'" + "A".repeat(43) + "='";

    /** A method call, or with an empty method a transaction. */
    private record Item(String method, String json) {
        String text() {
            return method.isEmpty()
                    ? "{'transaction':" + json + "}"
                    : "{'method':'%s','params':%s}".formatted(method, json);
        }
    }

    /** The first reservation of a day takes commits of its own. */
    @BeforeEach
    void setBudget() {
        assertThat(asOperator("budget.set", "{'budget':'namespace','period':'day','money':'10'}"))
                .contains("result");
        call("budget.release", "{'id':'" + reserved("0") + "'}");
    }

    @Test
    void guardedTurnTakesFourCommitsAndLeavesTheStateOfSingleCalls() {
        long start = commits();
        List<String> shared = new ArrayList<>(turn("s", this::committed));
        assertThat(commits() - start).isEqualTo(4);
        assertExportMatchesTotals();
        shared.addAll(state());

        useNewNamespace();
        setBudget();
        start = commits();
        List<String> single = new ArrayList<>(
                turn("s", items -> items.stream().map(this::alone).toList()));
        assertThat(commits() - start).isEqualTo(12);
        single.addAll(state());

        assertThat(shared).isEqualTo(single);
        assertThat(String.join("", shared)).contains("succeeded", "completed", "paid", "0.75");
    }

    @Test
    void retriesOfATurnGetTheSameResults() {
        turn("s", items -> {
            String id = newId();
            DocumentBuilder first = result(send(id, items));
            long after = commits();
            assertThat(result(send(id, items)).toText()).isEqualTo(first.toText());
            assertThat(commits()).isEqualTo(after);
            return items(first, "results");
        });
    }

    @Test
    void refusalKeepsTheItemsBeforeItAndAppliesNoneAfter() {
        Attempt lost = start("lost", "r");
        lost.release("completed");
        Attempt held = start("held", "r", user("held"));
        hold("label:user=held");
        alone(transaction(operation("text", "'json':'x'")));

        for (Item refused : List.of(
                reserve("10.01", ""),
                new Item("budget.settle", "{'id':'none'}"),
                new Item("events.record", lost.fenced()),
                new Item("guard.begin", lost.beginning("t1")),
                reserve("1", ",'record':" + held.fenced()),
                with(put("k"), condition("missing", "'exists':true")),
                transaction(operation("text", "'add':1")))) {
            assertStopsAt(put(newId()), refused);
            assertNotShared(refused);
        }
        assertStopsAt(put("new"), with(put("k"), condition("new", "'exists':false")));
        assertStopsAt(reserve("6", ""), reserve("6", ""));
        assertThat(budget().object("reserved").decimal("money")).isEqualByComparingTo("6");
    }

    @Test
    void laterItemsSeeTheEarlierOnes() {
        String open = reserved("10");
        List<DocumentBuilder> results = committed(List.of(
                put("k"),
                with(put("k"), condition("k", "'versionEquals':1")),
                settle(open, "4", ""),
                reserve("6", "")));

        assertThat(results.get(1).toText()).isEqualTo("{\"versions\":[2]}");
        assertThat(budget().object("left").decimal("money")).isEqualByComparingTo("0");
    }

    @Test
    void truncatedPlanInTheSameRequestIsNotExecuted() {
        Attempt run = start("s", "r");
        String plan = step("llm_response", "plan-t1", "r", "", "'extra':{'finish_reason':'length'}");

        List<DocumentBuilder> results = committed(
                List.of(new Item("events.record", recording("s", plan)), new Item("guard.begin", run.beginning("t1"))));

        assertThat(verdict(results.getLast())).isEqualTo("refuse");
    }

    @Test
    void transactionsThatCannotShareACommitEndThePrefix() {
        for (Item item : List.of(
                new Item("", "{" + condition("missing", "'exists':false") + "}"),
                with(put("k"), "'origin':{'labels':[{'name':'a','value':'b'}]}"),
                with(put("k"), "'origin':{'traceId':'t'}"),
                with(put("k"), "'origin':{'actor':'bob'}"),
                with(put("k"), condition("", "'agentUnchangedSince':1000000")),
                transaction(operation("tool-results", "k", "'json':1")),
                transaction(operation("k", "'deletePrefix':{}")),
                transaction(operation("k", "'parts':{'bytes':1200000,'sha256':" + Collections.nCopies(5, HASH) + "}")),
                transaction(operation("k", "'json':1,'timeline':1")))) {
            assertStopsAt(put(newId()), item);
            assertNotShared(item);
        }
    }

    @Test
    void methodsThatCannotShareACommitEndThePrefix() {
        Attempt run = start("s", "r");
        Item recorded = note("s");
        alone(recorded);

        assertNotShared(recorded);
        assertStopsAt(put("k"), recorded);
        assertStopsAt(note("s"), note("other"));
        assertStopsAt(note("s"), reserve("1", ",'session':'other'"));
        assertStopsAt(counted("s"), counted("s"));
        assertStopsAt(new Item("guard.begin", run.beginning("t1")), put("k"));
        assertStopsAt(new Item("guard.begin", run.beginning("t2")), note("s"));
        assertStopsAt(release(run), put("k"));
    }

    @Test
    void malformedItemFailsTheWholeRequest() {
        Attempt run = start("s", "r");
        long before = commits();

        for (Item item : List.of(
                new Item("lease.acquire", "{'resources':['r'],'holder':'h'}"),
                new Item("compound", "{}"),
                new Item("guard.begin", run.beginning("t1", "'wait_ms':1")),
                new Item("budget.settle", "{'unknown':1}"),
                put(""))) {
            assertThat(send(newId(), List.of(put("k"), item)))
                    .as(item.text())
                    .contains("invalid_argument", "items[1]: ");
        }
        String valid = members(List.of(put("k")));
        for (String request : List.of(
                members(List.of()),
                valid + ",'timeline':1",
                valid + ",'params':{}",
                valid.replace("compound", "budget.reserve"),
                "'method':'compound','items':[{}]")) {
            assertThat(connect(EXECUTE, request)).as(request).contains("invalid_argument");
        }
        assertThat(query("AgentService/Query", valid).toText()).contains("call it with Execute");
        assertThat(commits()).isEqualTo(before);
    }

    @Test
    void retryDividesTheCommitAmongItsItems() {
        alone(put("taken"));
        Item skipping = transaction(
                operation("taken", "'putIfAbsent':{'json':2}"),
                operation("list", "'append':1"),
                operation("k", "'json':1"));

        DocumentBuilder result = assertRetried(newId(), skipping, note("s"), reserve("1", ""), note("s"), skipping);

        assertThat(items(result, "results").stream().map(DocumentBuilder::toText))
                .contains(
                        "{\"versions\":[0,1,1]}",
                        "{\"sequences\":[1],\"event_count\":1}",
                        "{\"sequences\":[2],\"event_count\":2}",
                        "{\"versions\":[0,2,2]}");
    }

    @Test
    void retryFindsACommitWithoutEventsInTheNamespaceOfItsId() {
        alone(put("taken"));
        Item skipped = transaction(operation("taken", "'putIfAbsent':{'json':2}"));

        assertRetried(newId(), skipped, note("s"));
        assertRetried(newId(), skipped);
    }

    @Test
    void retryAfterAConflictFindsTheLaterAttempt() {
        String id = newId();
        Item conflicting = with(put("k"), condition("missing", "'exists':true"));
        assertThat(commitTransaction(id, conflicting.json)).contains("CONFLICT");

        DocumentBuilder result = assertRetried(id, put("k"), note("s"));

        assertThat(commit(result.number("commit_ts")).txnId().value()).isEqualTo(id + "#1");
    }

    @Test
    void retryDoesNotExtendThePrefix() {
        String id = newId();
        String open = reserved("10");
        List<Item> items = List.of(put("k"), reserve("1", ""));
        String first = send(id, items);
        call("budget.release", "{'id':'" + open + "'}");

        assertThat(send(id, items)).isEqualTo(first);
        assertThat(budget().number("reservations")).isZero();
    }

    @Test
    void retryDoesNotGrantTheClaimOfALostRun() {
        Attempt run = start("s", "r");
        String id = newId();
        List<Item> items = List.of(put("k"), new Item("guard.begin", run.beginning("t1")));
        assertThat(send(id, items)).contains("execute");
        pass(LEASE.plus(Duration.ofSeconds(1)));
        resume(run);

        assertThat(result(send(id, items)).items("results")).hasSize(1);
        assertThat(version("k")).isEqualTo(1);
    }

    @Test
    void idOfAnotherRequestIsRefused() {
        String id = newId();
        List<Item> items = List.of(put("k"), note("s"));
        result(send(id, items));

        assertThat(send(id, List.of(put("other")))).contains("TXN_ID_REUSED");
        assertThat(version("other")).isZero();
        useNewNamespace();
        assertThat(send(id, items)).contains("TXN_ID_REUSED");
    }

    /** An earlier attempt may have committed an item that now fails before its decision. */
    @Test
    void idIsLookedUpBeforeAnItemIsReportedAsNotApplied() {
        String id = newId();
        Item invalid = new Item("events.record", recording("s", event("e", "note"), event("e", "note")));
        assertNotShared(invalid);
        result(send(id, List.of(note("s"))));

        assertThat(send(id, List.of(invalid))).contains("TXN_ID_REUSED");
    }

    @Test
    void concurrentSettlementsAndReservationsKeepTheLimitExact() {
        List<String> first = Stream.generate(() -> reserved("0.25")).limit(8).toList();

        List<Integer> granted = race(first.size(), worker -> {
            String open = first.get(worker);
            for (int count = 1; ; count++) {
                List<DocumentBuilder> results =
                        items(result(send(newId(), List.of(settle(open, "0.25", ""), reserve("0.25", "")))), "results");
                if (results.size() == 1) {
                    return count;
                }
                open = results.getLast().text("id");
            }
        });

        assertThat(granted.stream().mapToInt(Integer::intValue).sum()).isEqualTo(40);
        assertThat(budget().object("spent").decimal("money")).isEqualByComparingTo("10");
        assertThat(budget().number("reservations")).isZero();
    }

    @Test
    void racingRequestsWithSeveralReservationsKeepTheLimitExact() {
        List<Item> items = Collections.nCopies(4, reserve("1", ""));

        List<Integer> granted = race(
                16,
                worker -> parse(send(newId(), items))
                        .object("result")
                        .items("results")
                        .size());

        assertThat(granted.stream().mapToInt(Integer::intValue).sum()).isEqualTo(10);
        assertThat(budget().number("reservations")).isEqualTo(10);
    }

    @Test
    void oneOfRacingRequestsGetsTheClaim() {
        Attempt run = start("s", "r");
        Item count = transaction(operation("count", "'add':1"));

        List<String> responses = race(
                8, worker -> send(newId(), List.of(count, note("s"), new Item("guard.begin", run.beginning("t1")))));

        assertThat(responses).filteredOn(text -> text.contains("\"execute\"")).hasSize(1);
        assertThat(version("count")).isEqualTo(8);
        assertThat(responses.stream()
                        .map(text -> items(result(text), "results").get(1).number("event_count")))
                .doesNotHaveDuplicates();
    }

    @Test
    void exportFindsTheEventsOfRacingRequests() {
        alone(note("s"));

        List<Long> responses = race(
                16,
                worker -> committed(List.of(note("s"), counted("s"))).getLast().number("event_count"));

        assertThat(new Export().next().stream().map(row -> row.number("sequence")))
                .containsExactlyInAnyOrderElementsOf(responses);
    }

    @Test
    void requestHasAtMost64Items() {
        List<Item> notes = Stream.generate(() -> note("s")).limit(65).toList();

        assertThat(send(newId(), notes)).contains("compoundItemsMax");
        assertThat(committed(notes.subList(0, 64)).getLast().number("event_count"))
                .isEqualTo(64);
    }

    @Test
    void transactionAtALimitDoesNotShareACommit() {
        Item writes = transaction(
                Collections.nCopies(1_000, operation("many", "'json':1")).toArray(String[]::new));
        assertStopsAt(put("k"), writes);
        assertStopsAt(writes, put("k"));
        assertStopsAt(
                withMany("conditions", "a", "'exists':false", 1_000), withMany("conditions", "b", "'exists':false", 1));
        assertStopsAt(withMany("readSet", "a", "'version':0", 1_000), withMany("readSet", "b", "'version':0", 1));
    }

    @Test
    void purgeLeavesNoValueOfTheSession() {
        turn(SECRET, this::committed);
        assertThat(values(ReservedKeys.RUN_REVIEW)).anyMatch(value -> value.contains(SECRET));

        call("events.delete_session", "{'id':'" + SECRET + "','purge':true}");

        assertThat(values("@events:" + SECRET)).isEmpty();
        assertThat(values(ReservedKeys.RUN_REVIEW)).noneMatch(value -> value.contains(SECRET));
        assertThat(new Export().next()).isEmpty();
    }

    @Test
    void erasureLeavesNothingOfTheSessionInItsNamespace() {
        long start = commits();
        turn(SECRET, this::committed);
        String id = newId();
        List<Item> items = List.of(put("k"), reserve("1", ",'session':'" + SECRET + "'"), note(SECRET));
        result(send(id, items));
        assertThat(eventsAfter(start)).anyMatch(event -> event.contains(SECRET));

        erase(agent("").namespace(), "{'kind':'SESSION','name':'" + SECRET + "'}");

        assertThat(eventsAfter(start)).noneMatch(event -> event.contains(SECRET));
        assertThat(values(new Agent(threads(), "t"))).hasSize(6);
        assertThat(send(id, items)).contains("TXN_ALREADY_COMMITTED");

        erase(threads(), "{'kind':'AGENT','agentId':'t'}");

        for (long at = start + 1; at <= start + 5; at++) {
            assertThat(commit(at).origin().toString()).doesNotContain(SECRET);
        }
    }

    @Test
    void forbiddenItemFailsTheWholeRequest() {
        String own = agent("").namespace();
        String writer = token(AccessRole.ACCESS_ROLE_WRITER, own);
        String reader = token(AccessRole.ACCESS_ROLE_READER, Grant.EVERYWHERE);
        Item allowed = new Item("", put("k").json.replace(threads(), own));
        long before = commits();

        for (Item forbidden : List.of(
                put("k"),
                with(allowed, condition("k", "'exists':false")),
                with(allowed, "'readSet':[" + operation("k", "'version':0") + "]"),
                new Item("budget.set", "{'budget':'namespace','period':'day'}"),
                reservedWrite(ReservedKeys.SPENDING),
                reservedWrite("@events:s"))) {
            // The release ends the prefix, but the items after it are authorized too.
            for (Item first : List.of(note("s"), release(new Attempt("s", "r")))) {
                assertThat(sendAs(writer, first, forbidden))
                        .as(forbidden.text())
                        .contains("permission_denied", "items[1]: ");
            }
        }
        assertThat(sendAs(reader, allowed)).contains("permission_denied");
        assertThat(sendAs(reader, note("s"))).contains("permission_denied");
        assertThat(commits()).isEqualTo(before);

        assertThat(result(sendAs(writer, note("s"), allowed)).items("results")).hasSize(2);
        assertThat(commit(commits()).origin().actor()).startsWith("t-");
    }

    @Test
    void auditedWriteOfAnOperatorNeverSharesACommit() {
        String operator = token(AccessRole.ACCESS_ROLE_OPERATOR, Grant.EVERYWHERE);
        Item audited = reservedWrite(ReservedKeys.SPENDING);

        assertThat(sendAs(operator, audited)).contains("not_shared", "audited");
        assertThat(result(sendAs(operator, put("k"), audited)).items("results")).hasSize(1);
        assertThat(view().find(agent(ReservedKeys.SPENDING).key("k"))).isNull();
    }

    /** A writer may use an approval, but only in a commit that is checked and reported as its own. */
    @Test
    void useOfAnApprovalNeverSharesACommit() {
        decide(pausedForApproval("s", "r").idOf("t1"), "approved");
        String grant = Keys.entries(view(), agent(ReservedKeys.DECISIONS), "", PageRequest.ALL).stream()
                .map(NamedEntry::name)
                .filter(name ->
                        StoredApproval.idOfGrant(agent(ReservedKeys.DECISIONS).key(name)) != null)
                .findFirst()
                .orElseThrow();
        String key = "'namespace':'%s','agentId':'%s','key':'%s'"
                .formatted(agent("").namespace(), ReservedKeys.DECISIONS, grant);

        assertNotShared(with(transaction("{" + key + ",'delete':{}}"), "'conditions':[{" + key + ",'exists':true}]"));
    }

    /** Runs the four requests of a guarded turn, and returns their results. */
    private List<String> turn(String session, Function<List<Item>, List<DocumentBuilder>> send) {
        Attempt run = new Attempt(session, "r");
        String named = ",'on_expiry':'charge','session':'" + session + "','record':";
        List<DocumentBuilder> results =
                new ArrayList<>(send.apply(List.of(put("input"), put("c1"), reserve("1", named + run.starting()))));
        results.addAll(send.apply(List.of(
                settle(results.getLast().text("id"), "0.5", ",'record':" + recording(session, response("r", "0.5"))),
                put("c2"),
                new Item("guard.begin", run.beginning("t1")))));
        DocumentBuilder claim = results.getLast();
        assertThat(verdict(claim)).isEqualTo("execute");
        String finished = "{%s,'key':'%s','claim':%d,'outcome':'succeeded','output':'paid','record':%s}"
                .formatted(
                        run.at("t1"),
                        claim.text("key"),
                        claim.number("claim"),
                        recording(session, step("tool_result", "t1/result", "r", "", "'tool_name':'pay'")));
        results.addAll(
                send.apply(List.of(new Item("guard.finish", finished), put("c3"), reserve("1", named + run.fenced()))));
        results.addAll(send.apply(List.of(
                settle(results.getLast().text("id"), "0.25", ",'record':" + recording(session, response("r", "0.25"))),
                put("c4"),
                release(run))));
        return results.stream().map(result -> comparable(result.toText())).toList();
    }

    private List<String> state() {
        return Stream.of(
                        attempt("events.read", "{'id':'s'}"),
                        attempt("events.totals", "{'id':'s'}"),
                        attempt("runs.get", "{'session_id':'s','id':'r'}"),
                        attempt("tools.get", "{'key':'pay@s-t1'}"),
                        attempt("budget.get", "{'budget':'namespace'}"),
                        attempt("budget.usage", "{}"),
                        attempt("runs.totals", "{}"),
                        attempt("runs.find", "{}"),
                        attempt("runs.export", "{}"),
                        values(new Agent(threads(), "t")).toString())
                .map(CompoundTest::comparable)
                .toList();
    }

    /** Masks random ids, times and commit numbers. */
    private static String comparable(String json) {
        return json.replaceAll("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}", "ID")
                .replaceAll("\\d{4}-\\d\\d-\\d\\dT[0-9:.]+", "TIME")
                .replaceAll("\"(\\w*commit_ts|\\w+_ms)\":\\d+", "$1");
    }

    /** Checks that only the first of two items is applied, and no item after them. */
    private void assertStopsAt(Item first, Item second) {
        long before = commits();
        String response = send(newId(), List.of(first, second, put("after")));

        assertThat(result(response).items("results")).as(second.text()).hasSize(1);
        assertThat(commits()).isEqualTo(before + 1);
        assertThat(version("after")).isZero();
    }

    private void assertNotShared(Item first) {
        long before = commits();

        assertThat(send(newId(), List.of(first, put("after")))).as(first.text()).contains("RULE_BROKEN", "not_shared");
        assertThat(commits()).isEqualTo(before);
    }

    private DocumentBuilder assertRetried(String id, Item... items) {
        String first = send(id, List.of(items));
        long after = commits();

        assertThat(result(first).items("results")).hasSameSizeAs(items);
        assertThat(send(id, List.of(items))).isEqualTo(first);
        assertThat(commits()).isEqualTo(after);
        return result(first);
    }

    private List<DocumentBuilder> committed(List<Item> items) {
        List<DocumentBuilder> results = items(result(send(newId(), items)), "results");
        assertThat(results).hasSameSizeAs(items);
        return results;
    }

    /** Sends an item by itself, and returns its result in the form of a compound request's. */
    private DocumentBuilder alone(Item item) {
        if (!item.method.isEmpty()) {
            return call(item.method, item.json);
        }
        String response = commitTransaction(newId(), item.json);
        assertThat(response).contains("commitTs");
        return parse("{\"versions\":"
                + JsonWriter.text(parse(response).node("versions")).replace("\"", "") + "}");
    }

    private String send(String id, List<Item> items) {
        return connect(id, EXECUTE, members(items));
    }

    private String sendAs(String token, Item... items) {
        return post(token, EXECUTE, members(List.of(items)));
    }

    private static String members(List<Item> items) {
        return "'method':'compound','items':" + items.stream().map(Item::text).toList();
    }

    private static DocumentBuilder result(String response) {
        assertThat(parse(response).has("result")).as(response).isTrue();
        return parse(response).object("result");
    }

    private Item put(String key) {
        return transaction(operation(key, "'json':1"));
    }

    private Item reservedWrite(String agentId) {
        return transaction(
                operation(agentId, "k", "'json':1").replace(threads(), agent("").namespace()));
    }

    private static Item transaction(String... operations) {
        return new Item("", "{'operations':" + List.of(operations) + "}");
    }

    private static Item with(Item transaction, String member) {
        return new Item("", "{" + member + "," + transaction.json.substring(1));
    }

    private Item withMany(String list, String prefix, String member, int count) {
        List<String> entries = IntStream.range(0, count)
                .mapToObj(number -> operation(prefix + number, member))
                .toList();
        return with(put("k"), "'" + list + "':" + entries);
    }

    private String condition(String key, String requirement) {
        return "'conditions':[" + operation(key, requirement) + "]";
    }

    private String operation(String key, String action) {
        return operation("t", key, action);
    }

    private String operation(String agentId, String key, String action) {
        return "{'namespace':'%s','agentId':'%s','key':'%s',%s}".formatted(threads(), agentId, key, action);
    }

    private static Item note(String session) {
        return new Item("events.record", recording(session, event(newId(), "note")));
    }

    private static Item counted(String session) {
        return new Item("events.record", recording(session, response("", "1")));
    }

    private static Item reserve(String money, String more) {
        return new Item("budget.reserve", "{'agent':'a','money':'" + money + "'" + more + "}");
    }

    private static Item settle(String id, String money, String more) {
        return new Item("budget.settle", "{'id':'" + id + "','money':'" + money + "'" + more + "}");
    }

    private static Item release(Attempt run) {
        return new Item("runs.release", run.ref("'invocation':'" + run.token + "','status':'completed'"));
    }

    private String reserved(String money) {
        return alone(reserve(money, "")).text("id");
    }

    private DocumentBuilder budget() {
        return items(parse(attempt("budget.get", "{'budget':'namespace'}")), "result")
                .getFirst();
    }

    private void erase(String namespace, String target) {
        String request = "'reason':'test','names':true,'targets':[" + target + "]";
        assertThat(connectAsOperator(namespace, "ErasureService/Erase", request))
                .contains("receipt");
        while (log().query(machine -> machine.erasures().isAnyRunning())) {
            log().propose(new RetainDue()).join();
        }
    }

    private List<String> eventsAfter(long start) {
        List<String> events = new ArrayList<>();
        for (long at = start + 1; at <= commits(); at++) {
            for (KeyEvent event : commit(at).events()) {
                events.add(event.key() + " " + (event instanceof KeyEvent.EntryPut put ? put.value() : ""));
            }
        }
        return events;
    }

    private CommittedTransaction commit(long at) {
        return log().query(machine -> Objects.requireNonNull(machine.journal().find(new CommitTs(at))));
    }

    private List<String> values(String agentId) {
        return values(agent(agentId));
    }

    private List<String> values(Agent agent) {
        return Keys.entries(view(), agent, "", PageRequest.ALL).stream()
                .map(item -> item.name() + " " + item.entry().value())
                .toList();
    }

    private long version(String key) {
        return Keys.version(view(), new Agent(threads(), "t").key(key));
    }

    private long commits() {
        return view().at().value();
    }

    private String threads() {
        return agent("").namespace() + "-threads";
    }

    private static String newId() {
        return UUID.randomUUID().toString();
    }
}
