package io.statehouse.cluster.bench.load;

/** Creates callers. */
public interface Callers {
    /**
     * Creates the caller with this number.
     *
     * @param number starts at 0
     */
    Caller caller(int number) throws Exception;
}
