package io.statehouse.cluster.mutant;

import java.util.List;

/** Bugs in the rule for guarded calls without a key. */
final class GuardMutations {
    private static final Trap TREES =
            Trap.inTest("io.statehouse.node.agent.runs.UnkeyedCallsPropertyTest", "noPaymentIsRepeatedOrSkipped");

    static final List<Mutation> ALL = List.of(
            returning("M27", "a subagent that has failed still holds its effects", "Holding", "failures", List.of()),
            returning("M28", "an attempt that has crashed still holds its effects", "Moment", "attempt", 1L),
            returning("M29", "a call adopts any equal effect", "Kinship", "hasSameMessages", true),
            returning("M30", "a call beside an orphaned effect asks nobody", "EarlierCalls", "inQuestion", List.of()),
            returning("M31", "an effect is held again without its result", "Holding", "isHeldAt", true));

    private GuardMutations() {}

    private static Mutation returning(String id, String sentence, String type, String method, Object result) {
        var change =
                new Change("io.statehouse.node.agent.guard." + type, method, (self, arguments, original) -> result);
        return new Mutation(id, sentence, List.of(change), TREES);
    }
}
