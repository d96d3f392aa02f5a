package io.statehouse.cluster.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.transfer.ForeignKeys;
import io.statehouse.node.reserved.SharedAgents;
import org.junit.jupiter.api.Test;

/** The CLI cannot depend on the node, so each has its own list of the agents that all timelines share. */
class SharedAgentsTest {
    @Test
    void theServerHasTheSameListOfWhatTimelinesShare() {
        assertThat(ForeignKeys.SHARED_AGENTS).isEqualTo(SharedAgents.IDS);
    }
}
