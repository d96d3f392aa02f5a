package io.statehouse.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.node.agent.Rpc;
import io.statehouse.raft.Member;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.storage.TreeStore;
import java.time.Clock;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commits other requests between a reservation's decision and its commit, on a budget of 10. */
class ReservationRaceTest {
    private static final String PREPAID = ",\"on_expiry\":\"charge\"";

    private final MeddlingLog log = new MeddlingLog(SoloLog.open(
            new Member("n1", "127.0.0.1:1", "127.0.0.1:1"),
            StateMachine.open(new TreeStore(), Limits.DEFAULT),
            Clock.systemUTC(),
            new SplittableRandom(1)));
    private final TestNode node = TestNode.start(Map.of(), log);
    private final Rpc rpc = new Rpc(node.httpPort());

    @BeforeEach
    void setBudget() {
        rpc.call("budget.set", "{\"budget\":\"namespace\",\"money\":10}");
        settle(reserve(0, ""), 0);
    }

    @AfterEach
    void stop() {
        rpc.close();
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", PREPAID})
    void reservationsThatFitNeitherQueueNorConflict(String kind) {
        log.actBeforeTheNext(() -> reserve(4, kind));
        log.refuseAfter(2);

        reserve(6, kind);

        assertThat(left()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", PREPAID})
    void onlyOneReservationGetsTheLastUnits(String kind) {
        log.actBeforeTheNext(() -> reserve(5, kind));

        assertThat(refusal(6)).contains("has 5 of 10 money left");
    }

    @Test
    void aSettlementAboveItsReservationStopsOneInFlight() {
        String small = reserve(1, "");
        log.actBeforeTheNext(() -> settle(small, 5));

        assertThat(refusal(6)).contains("has 5 of 10 money left");
    }

    @Test
    void anExpiredReservationIsSubtractedOnce() {
        String expired = reserve(10, ",\"ttl_ms\":1");
        await().until(() -> left() == 10);
        log.actBeforeTheNext(() -> reserve(3, ""));

        reserve(3, "");
        settle(expired, 1);

        assertThat(refusal(4)).contains("has 3 of 10 money left");
        reserve(3, "");
    }

    @Test
    void reservationsOfAnEarlierReleaseAreCounted() {
        String open = reserve(4, "");
        // Release 0.2 stored only the spending here.
        rpc.put("@spending", "spent/total/namespace", "{\"money\":1}");
        assertThat(refusal(6)).contains("has 5 of 10 money left");
        log.actBeforeTheNext(() -> settle(open, 2));

        reserve(5, "");

        assertThat(refusal(3)).contains("has 2 of 10 money left");
        reserve(2, "");
    }

    @Test
    void aPlaceThatAnotherNodeHasTakenIsNotOverwritten() {
        log.actBeforeTheNext(() ->
                rpc.put("@spending", "held/total/namespace/1", "{\"reservation\":\"r\",\"reserved\":{\"money\":1}}"));

        reserve(2, "");

        assertThat(left()).isEqualTo(7);
    }

    private String reserve(int money, String more) {
        return Rpc.text(rpc.call("budget.reserve", "{\"money\":" + money + more + "}"), "id");
    }

    private String refusal(int money) {
        return rpc.error("budget.reserve", "{\"money\":" + money + "}");
    }

    private void settle(String id, int money) {
        rpc.call("budget.settle", "{\"id\":\"" + id + "\",\"money\":" + money + "}");
    }

    private int left() {
        JsonNode budget =
                Rpc.items(rpc.call("budget.get", "{\"budget\":\"namespace\"}")).getFirst();
        return Integer.parseInt(Rpc.text(Objects.requireNonNull(Rpc.member(budget, "left")), "money"));
    }
}
