package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Access;
import io.statehouse.client.AgentClient;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.node.agent.method.IdempotencyKey;
import io.statehouse.node.config.Setting;
import io.statehouse.node.oidc.MockIssuer;
import io.statehouse.node.oidc.MockSignIn;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Limits and two approvers in the dashboard, with people who sign in through a mock issuer. */
class DashboardLimitsCase extends BrowserCase {
    private final MockIssuer issuer = new MockIssuer();
    private final MockSignIn provider = new MockSignIn(issuer);

    @Override
    Map<Setting, String> settings() {
        return issuer.settings("support=approver:*; sre=admin:*");
    }

    @AfterAll
    void stopIssuer() {
        issuer.close();
    }

    @Test
    void twoPeopleApproveOnePaymentOnAPhoneAndOneCannotDoItTwice() throws Exception {
        try (var admin = admin()) {
            AgentClient agents = admin.agentLayer();
            execute(
                    agents,
                    "limits.set",
                    "{'name':'daily','tools':['refund'],'amount':'amount','by':['label:user'],'per':'day','max':'1000','over':'ask','approvers':2}");
            new RecordedTurn(agents, "earlier", "r", "ada", "Refund INV-6");
            begin(agents, "earlier", "INV-6", 700);
            new RecordedTurn(agents, "chat", "r", "ada", "Refund INV-7");
            String id = String.valueOf(begin(agents, "chat", "INV-7", 450).get("id"));

            signIn("approvals", "ann@example.org", "support", 390);
            browser.await("0 of 2 approvals");
            assertThat(textOf(".request"))
                    .contains(
                            "Amount 450",
                            "Key refund/INV-7",
                            "over the limit",
                            "Used today for user ada: 700 of 1,000");
            browser.awaitTrue("document.title === '(1) Approvals – Statehouse'");

            execute(
                    agents,
                    "runs.acquire",
                    "{'session_id':'chat','id':'r2','mode':'new','agent':'support','labels':{'user':'ada'},'worker':'w2','invocation':'r2','lease_ms':3600000,'on_message':'queue','on_running':'queue','settings':{'values':{}},'queued_settings':{'values':{'input':'Never mind'}}}");
            browser.await("Never mind");
            browser.click("button", "Approve");
            browser.await("1 of 2 approvals");
            assertThat(textsOf("main button")).contains("Reject").doesNotContain("Approve");
            checkView("first vote");

            // A tab that has not seen the vote yet would send this.
            String again =
                    "import(new URL('actions.js', document.querySelector('script').src)).then(({ decide }) => decide('default', { id: '%s', status: 'pending' }, 'approved', '')).catch(error => error.kind)"
                            .formatted(id);
            assertThat(browser.evalAsync(again)).isEqualTo("RULE_BROKEN");
            assertThat(begin(agents, "chat", "INV-7", 450).get("verdict")).isEqualTo("pause");

            signIn("approvals", "ben@example.org", "support", 390);
            browser.await("1 of 2 approvals");
            browser.click("button", "Approve");
            browser.await("Approved by ben@example.org");
            assertThat(textOf(".request")).contains("Approved by ann@example.org");
            browser.awaitTrue("document.title === 'Approvals – Statehouse'");
            checkView("second vote");

            assertThat(begin(agents, "chat", "INV-7", 450).get("verdict")).isEqualTo("execute");
            assertThat(agents.query("runs.register", Map.of("key", "INV-7")).text())
                    .contains("oidc:ann@example.org", "oidc:ben@example.org");
            open("limits");
            browser.await("user ada: 1,150 of 1,000");
            assertThat(textsOf("main button")).doesNotContain("Edit", "Remove…");
        }
    }

    @Test
    void operatorManagesALimitAndFindsAnUnknownOutcomeByItsKey() throws Exception {
        try (var admin = admin()) {
            AgentClient agents = admin.inNamespace("shop").agentLayer();
            signIn("limits?ns=shop", "olga@example.org", "sre", 1280);
            browser.click("button", "New limit");
            Map.of("name", "refunds", "tools", "refund", "amount", "amount").forEach(this::fill);
            submit("input[name=max]", "lots");
            browser.awaitTrue("document.querySelector('dialog [role=alert]')?.innerText.includes('max')");
            checkPage("limit form", HEALTHY);
            browser.eval("document.querySelector('input[name=max]').select()");
            submit("input[name=max]", "500");
            browser.await("Used today: 0 of 500");

            new RecordedTurn(agents, "chat", "r", "ada", "Refund INV-8");
            begin(agents, "chat", "INV-8", 450);
            execute(agents, "tools.finish", "{'key':'refund/INV-8','token':1,'outcome':'unknown'}");
            open("limits?ns=shop");
            browser.await("Used today: 450 of 500");
            checkView("limits");

            browser.click("button", "Edit");
            submit("input[name=each]", "100");
            browser.await("at most 100 per call and 500 per day");
            browser.await("Used today: 450 of 500");
            browser.click("button", "Remove…");
            browser.click("button", "Remove limit");
            browser.await("has no limits");

            search("INV-8");
            browser.await("unknown outcome");
            assertThat(textOf(".request")).contains("Amount 450", "Key refund/INV-8");
            checkView("unknown outcome");
        }
    }

    private void fill(String field, String text) {
        browser.awaitTrue("document.querySelector('dialog[open]') !== null");
        browser.eval("document.querySelector('input[name=" + field + "]').focus()");
        browser.type(text);
    }

    private void signIn(String page, String email, String group, int width) {
        browser.open("http://127.0.0.1:" + node.httpPort() + "/healthz");
        browser.await("ok");
        browser.eval("sessionStorage.clear()");
        provider.email = email;
        provider.group = group;
        browser.show(width, 800, "light");
        open(page);
        browser.click("button", "Sign in with SSO");
        browser.awaitTrue("document.querySelector('.person')?.title === '" + email + "'");
        // The console has the refusals from before the sign-in.
        open(page);
    }

    private StatehouseClient admin() {
        Access access = Access.OPEN.token(issuer.token("sre@example.org", "sre"));
        return StatehouseClient.connect(
                ClientOptions.of(node.address()).access(access).callTimeout(Browser.TIMEOUT));
    }

    private static Map<String, ?> begin(AgentClient agents, String session, String invoice, int amount) {
        String key = "refund/" + invoice;
        return execute(agents, "guard.begin", """
            {'session_id': '%s', 'run': {'id': 'r', 'invocation': 'r'}, 'agent': 'support', 'step': 'tool/d/0', 'call_id': 'c',
             'tool': 'refund', 'holder': 'h', 'id': 'refund@%1$s', 'key': {'name': '%s', 'sha256': '%s'},
             'input': {'invoice': '%s', 'amount': %d}, 'digest': 'd', 'given': 'd', 'approval': false, 'approval_ttl_ms': 3600000,
             'claim_ms': 3600000, 'keep_ms': 3600000, 'settle_after_ms': 0, 'can_reconcile': false}
            """.formatted(session, key, IdempotencyKey.hash(key), invoice, amount));
    }

    private static Map<String, ?> execute(AgentClient agents, String method, String params) {
        return agents.execute(method, Json.parse(params.replace('\'', '"')).toMap())
                .toMap();
    }
}
