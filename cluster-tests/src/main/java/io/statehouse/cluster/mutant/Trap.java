package io.statehouse.cluster.mutant;

import java.util.Map;

/**
 * The test that must fail under a mutation.
 *
 * @param method empty for all tests of the class
 * @param properties the system properties of the run
 * @param layer whether the mutation is in the test's JVM or in the nodes that it starts
 */
public record Trap(String testClass, String method, Map<String, String> properties, Layer layer) {
    /** The process in which a mutation is installed. */
    public enum Layer {
        /** In the JVM of the test. */
        TEST,
        /** In the processes of the nodes that the test starts. */
        NODES
    }

    static Trap inTest(String testClass, String method) {
        return new Trap(testClass, method, Map.of(), Layer.TEST);
    }

    static Trap inNodes(String testClass, String method) {
        return new Trap(testClass, method, Map.of(), Layer.NODES);
    }

    @Override
    public String toString() {
        String name = testClass.substring(testClass.lastIndexOf('.') + 1);
        return method.isEmpty() ? name : name + "#" + method;
    }
}
