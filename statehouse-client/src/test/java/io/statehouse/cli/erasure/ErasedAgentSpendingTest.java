package io.statehouse.cli.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.CommandShell;
import io.statehouse.client.Commit;
import io.statehouse.client.ErasureTarget;
import io.statehouse.client.Json;
import io.statehouse.client.TextMatch;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The erasure of an agent that has spent from budgets. */
class ErasedAgentSpendingTest extends ErasureFixture {
    private static final String AGENT = "person-" + MARKER;
    private static final String OWN_BUDGET = "agent:" + AGENT;

    @BeforeEach
    void setBudget() {
        db.put(AGENT, "note", Json.of("text"));
        call("budget.set", Map.of("budget", "namespace", "money", 100));
    }

    @Test
    void nameLeavesReservationsAndUsageWhileAmountsStay() {
        settle(call("budget.reserve", Map.of("model", "m", "money", 1)).get("id"));
        settle(reserve(AGENT, 2));
        settle(reserve("other", 4));
        call("budget.release", Map.of("id", reserve(AGENT, 8)));
        Object open = reserve(AGENT, 16);
        reserve("other", 32);
        String before = budget("namespace");
        String byModel = usage("model");

        eraseAgent();

        assertThat(budget("namespace")).isEqualTo(before.replace('"' + AGENT + '"', "null"));
        assertThat(find(MARKER)).isEmpty();
        assertThat(usage("model")).isEqualTo(byModel);
        assertThat(settle(open).get("late")).isEqualTo(false);
        assertThat(usage("agent"))
                .contains("\"agent\":\"\",\"tokens\":0,\"money\":19,", "\"agent\":\"other\",\"tokens\":0,\"money\":4,");
        assertThat(find(MARKER)).isEmpty();
    }

    @Test
    void ownBudgetKeepsItsLimitAndIsErasedOnceRemoved() {
        call("budget.set", Map.of("budget", OWN_BUDGET, "money", 50));
        call("budget.set", Map.of("budget", OWN_BUDGET, "period", "day", "money", 50));
        settle(reserve(AGENT, 1));
        Object first = reserve(AGENT, 2);
        Object second = reserve(AGENT, 4);
        String before = budget(OWN_BUDGET);

        assertThat(eraseAgent().screen()).contains("a budget that is still set", "statehousectl find");

        assertThat(budget(OWN_BUDGET)).isEqualTo(before.replace('"' + AGENT + '"', "null"));
        settle(first);
        assertThat(budget(OWN_BUDGET)).contains("\"spent\":{\"money\":3");

        agents.execute("budget.remove", Map.of("budget", OWN_BUDGET));
        agents.execute("budget.remove", Map.of("budget", OWN_BUDGET, "period", "day"));
        eraseAgent();

        assertThat(settle(second).get("late")).isEqualTo(false);
        assertThat(budget("namespace")).contains("\"spent\":{\"money\":7");
        assertThat(find(MARKER)).isEmpty();
    }

    @Test
    void sessionOfAReservationCanStillBeErased() {
        call("budget.reserve", Map.of("agent", AGENT, "session", "chat-1", "money", 1));

        eraseAgent();

        assertThat(budget("namespace")).contains("chat-1").doesNotContain(MARKER);
        db.erasures().erase("request", List.of(ErasureTarget.session("chat-1")), true);
        assertThat(find("chat-1")).isEmpty();
    }

    @Test
    void narrowerErasuresAndAConversationOfTheSameNameLeaveSpendingAlone() {
        settle(reserve(AGENT, 1));
        reserve(AGENT, 2);
        String before = budget("namespace") + usage("agent");

        db.erasures().erase("request", List.of(ErasureTarget.agent(AGENT)), false);
        db.erasures().erase("request", List.of(ErasureTarget.key(AGENT, "note")), true);
        db.erasures().erase("request", List.of(ErasureTarget.agent("person")), true);
        db.erasures().forget(AGENT, "request", List.of(ErasureTarget.agent(AGENT)));

        assertThat(budget("namespace") + usage("agent")).isEqualTo(before);
    }

    @Test
    void holdersOfLeasesAndToolCallsStayUntilErasedSeparately() {
        call("lease.acquire", Map.of("resources", List.of("printer"), "holder", AGENT));
        call("tools.claim", Map.of("key", "k", "tool", "pay", "input", 1, "holder", AGENT));

        assertThat(eraseAgent().screen()).contains("leases", "tool calls");

        assertThat(find(MARKER)).extracting(TextMatch::agentId).contains("@leases", "@tools");

        agents.execute("lease.release", Map.of("fences", List.of(Map.of("resource", "printer", "token", 1))));
        assertThat(find(MARKER)).anyMatch(match -> match.key().equals("token/printer") && !match.erasable());
        call("lease.acquire", Map.of("resources", List.of("printer"), "holder", "other"));
        db.erasures().erase("request", ErasureTarget.toolCall("k"));
        db.erasures()
                .erase("request", find(MARKER).stream().map(TextMatch::target).toList(), true);
        assertThat(find(MARKER)).isEmpty();
    }

    @Test
    void manyReservationsAndSumsAreErasedInSeveralParts() {
        for (int batch = 0; batch < 6; batch++) {
            Commit.Builder commit = Commit.builder();
            for (int number = batch * 350; number < (batch + 1) * 350; number++) {
                commit.put(
                        "@spending",
                        "reservation/" + number,
                        Json.of(Map.of("agent", AGENT, "status", "settled", "held", List.of())));
                if (number % 10 == 0) {
                    commit.put(
                            "@spending",
                            "usage/2026-01-01/[\"" + AGENT + "\",\"m" + number + "\",\"\"]",
                            Json.of(Map.of("money", 1)));
                }
            }
            db.commit(commit.build());
        }

        eraseAgent();

        assertThat(find(MARKER)).isEmpty();
        assertThat(db.erasures().list()).hasSize(2);
        assertThat(usage("agent")).contains("\"money\":210,");
    }

    private CommandShell.Run eraseAgent() {
        CommandShell.Run run = shell("", "erase", AGENT, "--all", "--names", "--reason", "request", "--yes");
        assertThat(run.out()).as(run.screen()).contains("unreadable since");
        return run;
    }

    private Object reserve(String agent, int money) {
        return Objects.requireNonNull(call("budget.reserve", Map.of("agent", agent, "model", "m", "money", money))
                .get("id"));
    }

    private Map<?, ?> settle(@Nullable Object id) {
        return call("budget.settle", Map.of("id", Objects.requireNonNull(id)));
    }

    private String budget(String name) {
        return agents.query("budget.get", Map.of("budget", name)).text();
    }

    private String usage(String by) {
        return agents.query("budget.usage", Map.of("by", List.of(by))).text();
    }
}
