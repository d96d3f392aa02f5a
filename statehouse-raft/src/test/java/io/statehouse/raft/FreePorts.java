package io.statehouse.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Allocates ports for members, whose addresses their peers must know before they listen.
 *
 * <p>The ports are below the ephemeral range, so no outgoing connection takes one. Each is reserved against parallel test
 * processes by locking one byte of a shared file, because a port looks free while its member is stopped, and Ratis exits the
 * JVM when it cannot bind.
 */
public final class FreePorts {
    private static final int FIRST = 10_000;
    private static final int LAST = 16_000;
    private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();
    private static final FileChannel RESERVATIONS = openReservations();

    private FreePorts() {}

    /** Returns ports that no running test process has been given before. */
    public static List<Integer> of(int count) {
        return IntStream.range(0, count).mapToObj(i -> next()).toList();
    }

    private static int next() {
        while (GIVEN.size() < LAST - FIRST) {
            int port = RandomGenerator.getDefault().nextInt(FIRST, LAST);
            if (GIVEN.add(port) && reserve(port) && isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port between " + FIRST + " and " + LAST);
    }

    private static FileChannel openReservations() {
        var file = Path.of(System.getProperty("java.io.tmpdir"), "statehouse-ports-" + System.getProperty("user.name"));
        try {
            return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The lock lasts until the process exits. */
    private static boolean reserve(int port) {
        try {
            return RESERVATIONS.tryLock(port, 1, false) != null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
