package io.statehouse.cluster.bench.peer;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The workloads of a comparison. The order matters: histories are read while the stores contain little else, because an
 * etcd watch scans everything from its start revision.
 */
public enum PeerWorkload {
    HISTORY("events/s", "all 10,000 events of an agent, read from the first on, by one caller"),
    GET("reads/s", "a read of one of 4,096 keys that sees every write acknowledged before it"),
    COMMIT(
            "commits/s",
            "one value of 256 bytes written to one of 4,096 keys, kept with its event, on disk before it is acknowledged"),
    TRANSACTION("transactions/s", "two values of 256 bytes written if the first key is as the caller left it");

    private final String unit;
    private final String meaning;

    PeerWorkload(String unit, String meaning) {
        this.unit = unit;
        this.meaning = meaning;
    }

    public String unit() {
        return unit;
    }

    public String meaning() {
        return meaning;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static PeerWorkload of(String word) {
        return Arrays.stream(values())
                .filter(workload -> workload.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown workload " + word + "; there are "
                        + Arrays.stream(values()).map(PeerWorkload::word).collect(Collectors.joining(", "))));
    }

    /** Returns whether it always uses one caller, regardless of the requested concurrency. */
    public boolean isForOne() {
        return this == HISTORY;
    }
}
