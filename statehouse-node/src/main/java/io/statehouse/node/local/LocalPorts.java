package io.statehouse.node.local;

import io.statehouse.node.config.Setting;
import io.statehouse.proto.address.HostPort;
import io.statehouse.raft.Listening;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Three consecutive loopback ports: gRPC, HTTP and Raft. */
public record LocalPorts(int first) {
    /** Below the ephemeral ranges of Linux and macOS, so that no outgoing connection takes a port between two starts. */
    private static final int MIN = 20_000;

    private static final int MAX = 32_000;
    private static final Pattern WRITTEN = Pattern.compile("[1-5][0-9]{4}");

    public static LocalPorts random(RandomGenerator random) {
        return new LocalPorts(random.nextInt(MIN, MAX));
    }

    /** Returns distinct ports of the same range that are free now. */
    public static List<Integer> free(int count, RandomGenerator random) {
        List<Integer> ports = random.ints(MAX - MIN, MIN, MAX)
                .distinct()
                .filter(port -> Listening.at(new HostPort("127.0.0.1", port)) == Listening.POSSIBLE)
                .limit(count)
                .boxed()
                .toList();
        if (ports.size() < count) {
            throw new IllegalStateException("too few ports from " + MIN + " to " + MAX + " are free on 127.0.0.1");
        }
        return ports;
    }

    static @Nullable LocalPorts parse(String text) {
        return WRITTEN.matcher(text).matches() ? new LocalPorts(Integer.parseInt(text)) : null;
    }

    /** Another process can still take one before the node binds it. */
    public boolean areFree() {
        return IntStream.range(0, 3).allMatch(offset -> Listening.at(address(offset)) == Listening.POSSIBLE);
    }

    public Map<Setting, String> settings() {
        return Map.of(
                Setting.ADDR, address(0).toString(),
                Setting.HTTP_ADDR, address(1).toString(),
                Setting.RAFT_ADDR, address(2).toString());
    }

    private HostPort address(int offset) {
        return new HostPort("127.0.0.1", first + offset);
    }

    @Override
    public String toString() {
        return Integer.toString(first);
    }
}
