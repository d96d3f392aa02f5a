package io.statehouse.node.local;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the programs that use a local node. Each holds a TCP connection, which the kernel closes however the program
 * ends.
 *
 * <ol>
 *   <li>The program creates an empty proof file, named with the announced prefix and a random nonce, next to the
 *       announcement, and sends the nonce. The node looks for the file in its own directory, so it admits neither another
 *       user of the machine nor a program that has opened a copy. It then sends the handshake's response, a secret of this
 *       process. Earlier launchers send the handshake's request, another secret, in place of the nonce.
 *   <li>To leave, the program sends any byte and waits for the connection to close. If it was the last user, that
 *       happens only when the node has exited, so the directory is then free.
 *   <li>Before an orderly stop, the node sends a byte to the remaining users. A connection that closes without one
 *       means a crash, and the program restarts the node. Any bytes after the first are a warning for the program to show.
 * </ol>
 */
public final class Users implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(Users.class);
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration ACCEPT_BACKOFF = Duration.ofMillis(100);
    private static final int BACKLOG = 256;
    private static final String STOPPING = ".";

    private final ServerSocket listener;
    private final Handshake handshake;
    private final Predicate<String> hasProof;
    private final boolean stopsWhenUnused;

    // The fields below are guarded by this.
    private final Set<Socket> connected = new HashSet<>();
    private long unusedSinceNanos = System.nanoTime();
    private boolean isStopping;

    /** The loopback port on which users register, and the two secrets that are exchanged there. */
    public record Handshake(int port, String request, String response) {}

    /**
     * Starts listening for users.
     *
     * @param hasProof tests whether the proof file of a nonce exists; a nonce is as long as the request
     * @param stopsWhenUnused false if the node runs until it gets a signal
     */
    public Users(String request, String response, Predicate<String> hasProof, boolean stopsWhenUnused)
            throws IOException {
        this.listener = new ServerSocket(0, BACKLOG, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
        this.handshake = new Handshake(listener.getLocalPort(), request, response);
        this.hasProof = hasProof;
        this.stopsWhenUnused = stopsWhenUnused;
        Thread.ofPlatform().name("statehouse-users").daemon().start(this::accept);
    }

    public Handshake handshake() {
        return handshake;
    }

    /**
     * Blocks until the node should stop; no user is admitted afterward.
     *
     * @param linger how long to wait for a new user if the last one exited without leaving
     */
    public synchronized void awaitUnused(Duration linger) throws InterruptedException {
        while (!isStopping) {
            long left = unusedSinceNanos + linger.toNanos() - System.nanoTime();
            if (!stopsWhenUnused || !connected.isEmpty()) {
                wait();
            } else if (left > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } else {
                isStopping = true;
            }
        }
    }

    /** Stops admitting users and notifies the connected ones. Their connections stay open until the process exits. */
    @Override
    public synchronized void close() throws IOException {
        isStopping = true;
        send(STOPPING);
        listener.close();
    }

    /** Sends a warning to the users that are still connected. Call it only after {@link #close}. */
    public synchronized void warn(String text) {
        send(text);
    }

    private synchronized void send(String text) {
        for (Socket user : connected) {
            try {
                user.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                LOG.debug("a user disconnected before the node stopped", e);
            }
        }
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket user = listener.accept();
                Thread.ofVirtual().name("statehouse-user").start(() -> serve(user));
            } catch (IOException e) {
                LOG.debug("cannot accept a user", e);
                LockSupport.parkNanos(ACCEPT_BACKOFF.toNanos());
            }
        }
    }

    private void serve(Socket user) {
        try {
            if (isAuthentic(user) && admit(user)) {
                user.setSoTimeout(0);
                if (user.getInputStream().read() >= 0 && stopIfLast(user)) {
                    return;
                }
            }
        } catch (IOException e) {
            LOG.debug("a user's connection failed", e);
        }
        remove(user);
    }

    private boolean isAuthentic(Socket user) throws IOException {
        byte[] expected = handshake.request().getBytes(StandardCharsets.US_ASCII);
        user.setSoTimeout((int) HANDSHAKE_TIMEOUT.toMillis());
        byte[] received = user.getInputStream().readNBytes(expected.length);
        return MessageDigest.isEqual(expected, received)
                || hasProof.test(new String(received, StandardCharsets.US_ASCII));
    }

    private synchronized boolean admit(Socket user) throws IOException {
        if (isStopping) {
            return false;
        }
        connected.add(user);
        user.getOutputStream().write(handshake.response().getBytes(StandardCharsets.US_ASCII));
        return true;
    }

    /** The last user stays in the set, which keeps its socket from being closed by the garbage collector. */
    private synchronized boolean stopIfLast(Socket user) {
        if (!stopsWhenUnused || connected.size() > 1) {
            // Removed under the same lock: of two users that leave at once, the second must be the last.
            remove(user);
            return false;
        }
        isStopping = true;
        notifyAll();
        return true;
    }

    private synchronized void remove(Socket user) {
        if (connected.remove(user)) {
            unusedSinceNanos = System.nanoTime();
            notifyAll();
        }
        try {
            user.close();
        } catch (IOException e) {
            LOG.debug("cannot close a user's connection", e);
        }
    }
}
