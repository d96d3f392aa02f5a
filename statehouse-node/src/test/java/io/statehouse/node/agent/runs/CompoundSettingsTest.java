package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.node.TestNode;
import io.statehouse.node.agent.Rpc;
import io.statehouse.node.config.Setting;
import io.statehouse.raft.FreePorts;
import io.statehouse.statemachine.FeatureLevel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules of compound requests that need a node with other settings than that of {@link CompoundTest}. */
class CompoundSettingsTest {
    @Test
    void withoutTokensASecondActorEndsThePrefix() {
        try (TestNode node = TestNode.start();
                Rpc rpc = new Rpc(node.httpPort())) {
            assertThat(putAs(rpc, "", "ada", "ada", "bob", "ada").split("versions", -1))
                    .hasSize(1 + 3);
        }
    }

    @Tag("cluster")
    @Test
    void nothingIsSharedUntilAllMembersAreUpgraded(@TempDir Path data) {
        var settings = Map.of(
                Setting.USE_MEMORY,
                "false",
                Setting.INIT,
                "true",
                Setting.RAFT_ADDR,
                "127.0.0.1:" + FreePorts.of(1).get(0),
                Setting.DATA_DIR,
                data.toString(),
                Setting.FEATURE_LEVEL_MAX,
                Integer.toString(FeatureLevel.SUM_CONDITIONS - 1));
        try (TestNode node = TestNode.start(settings);
                Rpc rpc = new Rpc(node.httpPort())) {
            await().until(() -> node.node().cluster().isReady());

            assertThat(putAs(rpc, "", "")).contains("not_shared", "below feature level");
        }
    }

    /** Sends a compound request with one put for each actor, and returns the response. */
    private static String putAs(Rpc rpc, String... actors) {
        List<String> items =
                Arrays.stream(actors).map(CompoundSettingsTest::put).toList();
        String request = "{'method':'compound','txnId':'%s','items':%s}".formatted(UUID.randomUUID(), items);
        return rpc.connect("AgentService/Execute", request.replace('\'', '"'));
    }

    private static String put(String actor) {
        return "{'transaction':{'origin':{'actor':'%s'},'operations':[{'agentId':'a','key':'%s','json':1}]}}"
                .formatted(actor, UUID.randomUUID());
    }
}
