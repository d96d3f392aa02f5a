package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs an {@link AgentTree} for each of many seeds. {@code -Dstatehouse.cases} sets their number. */
@Tag("cluster")
class UnkeyedCallsPropertyTest extends RunFixture {
    private final long seed = Long.getLong("statehouse.seed", System.nanoTime() & 0xFFFF_FFFFL);
    private final int cases = Integer.getInteger("statehouse.cases", 120);

    @Test
    void noPaymentIsRepeatedOrSkipped() {
        long asked = LongStream.range(seed, seed + cases)
                .filter(one -> run(one, true, true).questions > 0)
                .count();

        System.out.println(asked + " of " + cases + " trees with faults asked a person");
        assertThat(asked).isPositive();
    }

    @Test
    void nobodyIsAskedIfTheArgumentsAndMessagesAreTheSame() {
        LongStream.range(seed, seed + cases / 2).forEach(one -> run(one, true, false));
    }

    @Test
    void nobodyIsAskedWithoutAFault() {
        LongStream.range(seed, seed + cases / 4).forEach(one -> run(one, false, true));
    }

    private AgentTree run(long caseSeed, boolean hasFaults, boolean varies) {
        var tree = new AgentTree(this, caseSeed, hasFaults, varies);
        tree.run();
        String description = "-Dstatehouse.seed=" + caseSeed + "\n" + String.join("\n", tree.trace);
        assertThat(tree.paid).as(description).containsExactlyInAnyOrderElementsOf(tree.wanted);
        if (!(hasFaults && varies)) {
            assertThat(tree.questions).as(description).isZero();
        }
        return tree;
    }
}
