package io.statehouse.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.Erasure;
import io.statehouse.client.ErasureTarget;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.TextMatch;
import io.statehouse.client.VerifyResult;
import io.statehouse.statemachine.FeatureLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Erases an agent that a release wrote, and checks the result. */
public final class ReleasedErasure {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private ReleasedErasure() {}

    public static void eraseAgent(StatehouseClient client, String address, String agent) {
        await().atMost(TIMEOUT).until(() -> client.admin().clusterStatus().featureLevel() >= FeatureLevel.ERASURE);
        assertThat(versionsOf(client, agent)).isNotEmpty();

        Erasure erasure = client.erasures().erase("test", List.of(ErasureTarget.agent(agent)), true);

        assertThat(erasure.legacyCommits()).isPositive();
        assertErased(client, address, agent);
    }

    public static void assertErased(StatehouseClient client, String address, String agent) {
        assertThat(versionsOf(client, agent)).isEmpty();
        VerifyResult verified = client.admin().verify(address, 0, (done, all) -> {});
        assertThat(verified.intact()).as(verified.reason()).isTrue();
        assertThat(verified.rewritten()).isPositive();
    }

    private static List<TextMatch> versionsOf(StatehouseClient client, String agent) {
        List<TextMatch> found = new ArrayList<>();
        client.erasures().find(agent, found::add, (timeline, commit, last) -> {});
        return found.stream().filter(match -> match.agentId().equals(agent)).toList();
    }
}
