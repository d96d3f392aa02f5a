package io.statehouse.node.agent.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.node.TestNode;
import io.statehouse.node.agent.Rpc;
import io.statehouse.node.config.Setting;
import io.statehouse.raft.FreePorts;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Sha256;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargePayloadsTest {
    /** A member of the previous release would return such an event with a null payload. */
    @Tag("cluster")
    @Test
    void payloadInPartsIsRefusedUntilAllMembersAreUpgraded(@TempDir Path data) {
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
                Integer.toString(FeatureLevel.TIMELINES));
        String hash = "\"" + Base64.getEncoder().encodeToString(new byte[Sha256.BYTES]) + "\"";
        String photo = "\"type\":\"photo\",\"payload_parts\":{\"bytes\":1200000,\"sha256\":"
                + Collections.nCopies(5, hash) + "}";
        String imported = """
                {"session":{"id":"old","created_at":"2020-01-01T00:00:00Z"},
                 "events":[{"sequence_number":1,"timestamp":"2020-01-01T00:00:00Z",%s}]}""".formatted(photo);
        try (TestNode node = TestNode.start(settings);
                Rpc rpc = new Rpc(node.httpPort())) {
            await().until(() -> node.node().cluster().isReady());
            rpc.call("events.create_session", "{\"id\":\"s\"}");

            assertThat(rpc.error("events.append", "{\"session_id\":\"s\"," + photo + "}"))
                    .contains("needs feature level 10");
            assertThat(rpc.error("events.import", imported)).contains("needs feature level 10");
        }
    }
}
