package io.statehouse.node.agent.budget;

import java.util.Locale;

/** The units of a budget. */
enum Unit {
    TOKENS,
    /** An amount in the single currency that a namespace uses. */
    MONEY,
    CALLS;

    boolean isWhole() {
        return this != MONEY;
    }

    /** Returns the name in parameters and documents. */
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
