package io.statehouse.examples;

/** Runs the examples that write no files, for {@code statehoused dev --demo}. */
public final class Demo {
    private Demo() {}

    /** Runs each example in its default session; one that has already finished adds nothing. */
    public static void main(String[] args) {
        String[] defaults = {};
        ResearchAgent.main(defaults);
        CostReport.main(defaults);
        PurchaseAgent.main(defaults);
    }
}
