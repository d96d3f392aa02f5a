package io.statehouse.node.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.session.Reducers;
import io.statehouse.node.config.NodeReducers;
import io.statehouse.node.shipped.ManualTable;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The manual lists every method of the agent layer with its parameters in their order, and the role that it asks for. */
class MethodsPageTest {
    private static final int PARAMETERS = 1;
    private static final int ROLE = 2;

    @Test
    void everyMethodIsListed() {
        var none = Reducers.load(new NodeReducers(List.of(), Duration.ofSeconds(1), 1));
        Map<String, String> expected = new TreeMap<>();
        AgentEngine.methods(none, false)
                .forEach((name, method) -> expected.put(
                        name,
                        String.join(", ", method.params())
                                + " | "
                                + method.role().name().toLowerCase(Locale.ROOT)));

        Map<String, String> listed = new TreeMap<>();
        ManualTable.rows("agent-methods.md", "Methods", 0)
                .forEach((name, row) -> listed.put(name, row.get(PARAMETERS) + " | " + row.get(ROLE)));

        assertThat(listed).isEqualTo(expected);
    }
}
