package io.statehouse.node.agent.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.AgentNode;
import io.statehouse.node.agent.Rpc;
import io.statehouse.statemachine.json.JsonWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Budgets named {@code label:NAME=*}. */
class DefaultBudgetTest {
    @RegisterExtension
    static final AgentNode NODE = new AgentNode();

    private final Rpc rpc = NODE.rpc();

    private void set(String user, String period, int money) {
        rpc.call(
                "budget.set",
                "{\"budget\":\"label:user=" + user + "\",\"period\":\"" + period + "\",\"money\":" + money + "}");
    }

    private static String request(String user, int money) {
        return "{\"labels\":[\"user=" + user + "\"],\"money\":" + money + "}";
    }

    private void spend(String user, int money) {
        rpc.call(
                "budget.settle",
                "{\"id\":\"" + Rpc.text(rpc.call("budget.reserve", request(user, money)), "id") + "\"}");
    }

    private String get(String user) {
        return JsonWriter.text(rpc.call("budget.get", "{\"budget\":\"label:user=" + user + "\"}"));
    }

    @Test
    void concurrentUsersEachGetExactlyTheLimit() {
        set("*", "total", 3);
        List<String> users = List.of("a", "a/1", "a=b", "*");

        Rpc.atOnce(24, worker -> rpc.answer("budget.reserve", request(users.get(worker % users.size()), 1)));

        assertThat(users)
                .allSatisfy(user -> assertThat(get(user)).contains("\"left\":{\"money\":0}", "\"reservations\":3"));
        assertThat(get("new")).contains("\"left\":{\"money\":3}", "\"inherited_from\":\"label:user=*\"");
        assertThat(JsonWriter.text(rpc.call("budget.list", "{}"))).containsOnlyOnce("label:");
    }

    @Test
    void ownBudgetOverridesTheDefaultAndSpendingCarriesOverBothWays() {
        set("*", "total", 3);
        spend("ada", 2);
        set("ada", "total", 10);
        spend("ada", 5);
        assertThat(get("ada")).contains("\"left\":{\"money\":3}").doesNotContain("inherited_from");

        rpc.call("budget.remove", "{\"budget\":\"label:user=ada\"}");

        assertThat(rpc.error("budget.reserve", request("ada", 1)))
                .contains("budget label:user=ada in total (default label:user=*) has -4 of 3 money left");
    }

    @Test
    void ownBudgetOfAnotherPeriodLeavesTheDefaultInForce() {
        set("*", "day", 3);
        set("ada", "month", 10);

        assertThat(rpc.error("budget.reserve", request("ada", 4))).contains("per day (default label:user=*)");
    }

    @Test
    void sessionLabelSelectsTheDefaultAndAnOverlongOneDoesNotEscapeIt() {
        set("*", "total", 3);
        rpc.call("budget.set", "{\"budget\":\"namespace\"}");
        Map.of("short", "ada", "long", "x".repeat(1_020))
                .forEach((session, user) -> rpc.call(
                        "events.record",
                        "{\"session_id\":\"" + session + "\",\"create\":{\"labels\":{\"user\":\"" + user + "\"}}}"));

        assertThat(rpc.error("budget.reserve", "{\"session\":\"short\",\"money\":4}"))
                .contains("label:user=ada");
        assertThat(rpc.error("budget.reserve", "{\"session\":\"long\",\"money\":1}"))
                .contains("keyBytesMax");
    }
}
