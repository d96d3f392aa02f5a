package io.statehouse.cluster.bench.peer;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The systems that can be compared. Each runs as three nodes. */
public enum PeerKind {
    STATEHOUSE,
    ETCD;

    public List<Program> programs() {
        return switch (this) {
            case STATEHOUSE -> List.of();
            case ETCD -> List.of(new Program("etcd", "etcd-server"));
        };
    }

    /** Returns the path of one of the system's installed programs. */
    String program(String name) {
        return programs().stream()
                .filter(program -> program.name().equals(name))
                .findFirst()
                .orElseThrow()
                .require()
                .toString();
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static PeerKind of(String word) {
        return Arrays.stream(values())
                .filter(kind -> kind.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown system " + word + "; there are "
                        + Arrays.stream(values()).map(PeerKind::word).collect(Collectors.joining(", "))));
    }

    /** Starts the system with empty directories and waits until it is serving. */
    public Peer start(Peer.Setup setup) {
        return switch (this) {
            case STATEHOUSE -> new StatehousePeer(setup);
            case ETCD -> new EtcdPeer(setup);
        };
    }
}
