package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.json.JsonNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The index from transactions to the tool calls that committed them. */
class WriterIndexTest extends RunFixture {
    @Test
    void eachTransactionHasOneEntryUntilItsSessionIsPurged() {
        recordResult("kept", "['a']");
        List<JsonNode> kept = entries();
        recordResult("s", "['b','c','c',7]");
        recordResult("odd", "'d'");
        assertThat(entries()).hasSize(3);

        call("events.delete_session", "{'id':'s','purge':true}");

        assertThat(entries()).hasSize(1).isEqualTo(kept);
    }

    private void recordResult(String session, String commits) {
        String event = "{'key':'k','type':'tool_result','payload':{'call_id':'c','commits':" + commits + "}}";
        call("events.record", "{'session_id':'%s','create':{},'events':[%s]}".formatted(session, event));
    }

    private List<JsonNode> entries() {
        return query("StatehouseService/ScanPrefix", "'agentId':'@run-review','prefix':'index/writer/'")
                .items("entries");
    }
}
