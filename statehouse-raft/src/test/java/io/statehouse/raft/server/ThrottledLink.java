package io.statehouse.raft.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/** A loopback TCP proxy that passes only as many response bytes as the test allows, so its speed needs no clock. */
final class ThrottledLink implements AutoCloseable {
    private static final int CHUNK_BYTES = 4 << 10;

    private final ServerSocket listener;
    private final int targetPort;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Semaphore allowance = new Semaphore(0);
    private final AtomicLong passed = new AtomicLong();

    ThrottledLink(int port, int targetPort) throws IOException {
        this.listener = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        this.targetPort = targetPort;
        threads.execute(this::accept);
    }

    /** Lets up to this many bytes pass from now on. Unused allowance does not accumulate. */
    void allow(int bytes) {
        allowance.release(Math.max(0, bytes - allowance.availablePermits()));
    }

    /** Returns the response bytes passed so far. */
    long passed() {
        return passed.get();
    }

    /** Closes all connections. New ones are still accepted. */
    void cut() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private void accept() {
        try {
            while (true) {
                Socket caller = listener.accept();
                Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                sockets.add(caller);
                sockets.add(target);
                threads.execute(() -> pump(caller, target, false));
                threads.execute(() -> pump(target, caller, true));
            }
        } catch (IOException closed) {
            return;
        }
    }

    private void pump(Socket from, Socket to, boolean isThrottled) {
        byte[] chunk = new byte[CHUNK_BYTES];
        try (from;
                to) {
            for (int bytes; (bytes = from.getInputStream().read(chunk)) > 0; ) {
                if (isThrottled) {
                    allowance.acquire(bytes);
                    passed.addAndGet(bytes);
                }
                to.getOutputStream().write(chunk, 0, bytes);
            }
        } catch (IOException | InterruptedException closed) {
            return;
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
        threads.shutdownNow();
    }
}
