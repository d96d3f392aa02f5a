package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds on agents, tools and labels. */
class HoldTest extends RunFixture {
    @ParameterizedTest
    @ValueSource(strings = {"agent:a", "tool:pay", "label:user=ada"})
    void heldCallPausesItsRunUntilTheHoldIsLifted(String scope) {
        Attempt run = start("s", "r", user("ada"));
        DocumentBuilder claim = run.begin("t1");
        Attempt other = start("t", "other", "'agent':'b'");
        other.begin("t1", "'agent':'b','tool':'mail'");

        assertThat(texts(items(hold(scope), "in_flight"), "key")).containsExactly(run.idOf("t1"));
        run.finish("t1", claim, "succeeded");
        assertThat(verdict(run.begin("t1"))).isEqualTo("reuse");
        assertThat(run.begin("t2").texts()).containsEntry("kind", "hold").containsEntry("id", scope);
        assertThat(verdict(other.begin("t2", "'agent':'b','tool':'sms'"))).isEqualTo("execute");
        run.release("paused");
        assertThat(call("runs.get", run.ref()).object("hold").texts())
                .containsEntry("scope", scope)
                .containsEntry("by", "root");
        assertThat(pauses()).isEmpty();
        assertThat(poll()).isEmpty();

        assertThat(lift(scope)).isTrue();
        assertThat(lift(scope)).isFalse();
        assertThat(poll()).containsExactly("r");
        serve(run, "ready").execute("t2", "succeeded");
    }

    @Test
    void labelOfASessionHoldsTheRunsThatDoNotOverrideIt() {
        call("events.record", "{'session_id':'s','create':{'labels':{'user':'ada'}}}");
        Attempt run = start("s", "r1");
        hold("label:user=ada");

        assertThat(run.begin("t1").text("kind")).isEqualTo("hold");
        assertThat(attempt("events.record", new Attempt("s", "r2").starting())).contains("is on hold");
        start("s", "r3", user("bob")).execute("t2", "succeeded");
    }

    @Test
    void claimMayNameASessionThatDoesNotExist() {
        for (String session : List.of("", "s".repeat(200))) {
            call("tools.claim", claiming("s", "k" + session.length(), "'record':null,'session':'" + session + "'"));
        }

        assertThat(hold("tool:pay").items("in_flight")).hasSize(2);
    }

    @Test
    void approvalOutlastsAHold() {
        Attempt paused = pausedForApproval("s", "r");
        hold("tool:pay");
        decide(paused.idOf("t1"), "approved");
        Attempt run = serve(paused, "ready");
        assertThat(run.begin("t1", APPROVAL).text("kind")).isEqualTo("hold");
        run.release("paused");
        assertThat(poll()).isEmpty();

        lift("tool:pay");

        serve(run, "ready").execute("t1", "succeeded", APPROVAL);
    }

    @Test
    void heldFirstRequestKeepsItsTurnAndItsSession() {
        hold("agent:a");
        Attempt run = new Attempt("s", "r");
        assertThat(attempt("events.record", run.starting())).contains("agent:a is on hold");

        call("events.record", run.starting().replace("'start':", "'held_by':'agent:a','start':"));
        run.release("paused");
        pass(Duration.ofHours(1));
        call("events.prune_sessions", "{'older_than_ms':1}");

        assertThat(run.status()).isEqualTo("paused");
        assertThat(payloads("s", "llm_request")).hasSize(1);
        lift("agent:a");
        call("events.record", serve(run, "abandoned").fenced());
    }

    @Test
    void holdOnASubagentStopsOnlyItsRequests() {
        Attempt run = start("s", "r");
        hold("agent:sub");

        call("events.record", run.fenced());
        assertThat(attempt("events.record", run.fenced().replace("'run':{", "'run':{'agent':'sub',")))
                .contains("is on hold");
    }

    @ParameterizedTest
    @ValueSource(strings = {"agent:a", "tool:pay", "label:user=ada"})
    void clientsWithoutRunsAreRefused(String scope) {
        asOperator("budget.set", "{'budget':'namespace'}");
        call("events.record", "{'session_id':'s','create':{'labels':{'agent':'a','user':'ada'}}}");
        call("tools.claim", claiming("s", "before"));

        assertThat(texts(items(hold(scope), "in_flight"), "key")).containsExactly("before");

        assertThat(attempt("tools.claim", claiming("s", "after"))).contains("is on hold");
        assertThat(attempt("budget.reserve", "{'agent':'a','tool':'pay','labels':['user=ada']}"))
                .contains("is on hold");
    }

    @Test
    void everyClaimThatRacesWithAHoldIsListedAsInFlight() {
        for (int round = 0; round < 12; round++) {
            String tool = "pay" + round;
            List<Attempt> runs = race(6, n -> start(tool + "-" + n, "r"));
            String named = "'tool':'" + tool + "'";

            List<DocumentBuilder> answers = race(9, n -> {
                if (n == 4) {
                    return hold("tool:" + tool);
                }
                return n % 2 == 0
                        ? runs.get(n / 2).begin("t1", named)
                        : parse(attempt("tools.claim", claiming(runs.get(5).session, tool + "/" + n, named)))
                                .object("result");
            });

            assertThat(answers.stream()
                            .filter(answer -> answer.has("claim") || answer.has("token"))
                            .map(answer -> answer.text("key")))
                    .containsExactlyInAnyOrderElementsOf(texts(items(answers.get(4), "in_flight"), "key"));
        }
    }

    @Test
    void onlyOperatorsChangeHoldsAndOnlyWithValidScopes() {
        hold("tool:pay");

        assertThat(attempt("holds.lift", "{'scope':'tool:pay'}")).contains("permission_denied");
        assertThat(attempt("holds.set", "{'scope':'tool:mail'}")).contains("permission_denied");
        assertThat(asOperator("holds.set", "{'scope':'label:ada'}")).contains("not agent:NAME");
        for (String scope : List.of("label:user=*", "agent:*", "tool:*")) {
            assertThat(asOperator("holds.set", "{'scope':'" + scope + "'}")).contains("not a wildcard");
        }
        assertThat(texts(items(call("holds.list", "{}"), "holds"), "scope")).containsExactly("tool:pay");
    }
}
