package io.statehouse.cli.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Commit;
import io.statehouse.client.ErasureTarget;
import io.statehouse.client.Json;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The erasure of a session that has spent from budgets. */
class ErasedSpendingTest extends ErasureFixture {
    private static final String SESSION = "chat-" + MARKER;

    private Object reserve(String session, int money) {
        return Objects.requireNonNull(call("budget.reserve", Map.of("session", session, "money", money))
                .get("id"));
    }

    private void eraseSession() {
        db.erasures().erase("request", List.of(ErasureTarget.session(SESSION)), true);
    }

    private Map<?, ?> money(String budget, String figure) {
        var periods = (List<?>) Objects.requireNonNull(
                agents.query("budget.get", Map.of("budget", budget)).toJava());
        return (Map<?, ?>) Objects.requireNonNull(((Map<?, ?>) periods.get(0)).get(figure));
    }

    @Test
    void idLeavesReservationsAndItsOwnBudgetsWhileOtherBudgetsKeepTheirAmounts() {
        call("budget.set", Map.of("budget", "namespace", "money", 100));
        call("budget.set", Map.of("budget", "session:" + SESSION, "money", 50));
        call("budget.set", Map.of("budget", "session:" + SESSION, "period", "day", "money", 50));
        call("budget.set", Map.of("budget", "session:other", "money", 50));
        call("budget.settle", Map.of("id", reserve(SESSION, 1), "money", 2));
        call("budget.release", Map.of("id", reserve(SESSION, 4)));
        Object open = reserve(SESSION, 8);
        reserve("other", 16);

        eraseSession();

        assertThat(find(MARKER)).isEmpty();
        assertThat(money("namespace", "reserved").get("money")).hasToString("24");
        assertThat(call("budget.settle", Map.of("id", open, "money", 8)).get("late"))
                .isEqualTo(false);
        assertThat(money("namespace", "spent").get("money")).hasToString("10");
        assertThat(agents.query("budget.get", Map.of("budget", "session:other")).text())
                .contains("\"session\":\"other\"");
        assertThat(find(MARKER)).isEmpty();
    }

    /** Earlier releases wrote reservations that the session's history does not list. */
    @Test
    void manyUnlistedReservationsAreErasedInSeveralParts() {
        for (int batch = 0; batch < 3; batch++) {
            Commit.Builder commit = Commit.builder();
            for (int number = 0; number < 700; number++) {
                commit.put(
                        "@spending",
                        "reservation/" + batch + "-" + number,
                        Json.of(Map.of("session", SESSION, "status", "settled", "held", List.of())));
            }
            db.commit(commit.build());
        }
        call("budget.set", Map.of("budget", "namespace", "money", 100));
        reserve("other", 1);
        reserve(SESSION, 1);

        eraseSession();

        assertThat(find(MARKER)).isEmpty();
        assertThat(db.erasures().list()).hasSize(2);
        assertThat(db.get("@spending", "reservation/2-699").require().text()).contains("settled");
    }
}
