package io.statehouse.cluster.mutant;

/**
 * A method of the product and its replacement. The class is given by name, because it must not be loaded before it is
 * instrumented.
 */
public record Change(String className, String method, Break instead) {
    String place() {
        return className.substring(className.lastIndexOf('.') + 1) + "." + method;
    }
}
