package io.statehouse.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.Erasure;
import io.statehouse.client.ErasureTarget;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.TextMatch;
import io.statehouse.client.VerifyResult;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.FeatureLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Erases an agent that a release wrote, and checks the result. */
public final class ReleasedErasure {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private ReleasedErasure() {}

    /**
     * Erases an agent with its names, and returns the receipt.
     *
     * @param isLegacy whether the release wrote its commits before feature level 11
     */
    public static Erasure eraseAgent(StatehouseClient client, String address, String agent, boolean isLegacy) {
        await().atMost(TIMEOUT).until(() -> client.admin().clusterStatus().featureLevel() >= FeatureLevel.ERASURE);
        assertThat(versionsOf(client, agent)).isNotEmpty();

        Erasure erasure = client.erasures().erase("test", List.of(ErasureTarget.agent(agent)), true);

        assertCountsLegacyCommits(erasure, isLegacy);
        assertErased(client, address, agent);
        return erasure;
    }

    /** Erases the text of a tool call's key by searching for it, and checks that the call stays recorded. */
    public static void eraseToolCallKey(StatehouseClient client, String key, boolean isLegacy) {
        List<ErasureTarget> targets = matchesIn(client, ReservedKeys.TOOLS, key).stream()
                .map(TextMatch::target)
                .toList();

        assertCountsLegacyCommits(client.erasures().erase("test", targets, false), isLegacy);

        assertThat(matchesIn(client, ReservedKeys.TOOLS, key)).isEmpty();
        assertThat(client.agentLayer().tools("test").get(key).text()).contains("@erased:");
    }

    public static void assertErased(StatehouseClient client, String address, String agent) {
        assertThat(versionsOf(client, agent)).isEmpty();
        VerifyResult verified = client.admin().verify(address, 0, (done, all) -> {});
        assertThat(verified.intact()).as(verified.reason()).isTrue();
        assertThat(verified.rewritten()).isPositive();
    }

    private static void assertCountsLegacyCommits(Erasure erasure, boolean isLegacy) {
        assertThat(erasure.commits()).isPositive();
        assertThat(erasure.legacyCommits() > 0)
                .as("legacy commits in %s", erasure)
                .isEqualTo(isLegacy);
    }

    private static List<TextMatch> versionsOf(StatehouseClient client, String agent) {
        return matchesIn(client, agent, agent);
    }

    private static List<TextMatch> matchesIn(StatehouseClient client, String agent, String text) {
        List<TextMatch> found = new ArrayList<>();
        client.erasures().find(text, found::add, (timeline, commit, last) -> {});
        return found.stream().filter(match -> match.agentId().equals(agent)).toList();
    }
}
