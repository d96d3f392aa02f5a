package io.statehouse.cli.cluster;

import io.statehouse.cli.command.CommandContext;
import io.statehouse.client.ClusterMember;
import io.statehouse.client.MemberRole;
import io.statehouse.client.StatehouseException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Prints the progress of a joining node once per second while a membership change runs. */
final class JoiningProgress implements AutoCloseable {
    private static final long MIB = 1L << 20;
    private static final double NANOS_PER_SECOND = 1e9;

    private final CommandContext session;
    private final CountDownLatch isOver = new CountDownLatch(1);
    private final Thread thread;
    private @Nullable Sample first;

    /** The remaining work at one time: bytes while a snapshot is being copied, and log entries otherwise. */
    private record Sample(long nanos, boolean isCopying, long left) {
        static Sample of(ClusterMember member) {
            Long lag = member.lagEntries();
            boolean isCopying = member.copyBytes() > 0;
            long left = isCopying ? member.copyBytes() - member.copiedBytes() : lag == null ? 0 : lag;
            return new Sample(System.nanoTime(), isCopying, left);
        }

        /** Estimates the remaining time from the rate since an earlier sample; -1 if there was no progress. */
        long secondsLeft(Sample earlier) {
            long done = earlier.left - left;
            return done <= 0 ? -1 : Math.round((nanos - earlier.nanos) / NANOS_PER_SECOND * left / done);
        }
    }

    private JoiningProgress(CommandContext session) {
        this.session = session;
        this.thread = new Thread(this::run, "progress");
        thread.setDaemon(true);
    }

    static JoiningProgress watch(CommandContext session) {
        var progress = new JoiningProgress(session);
        progress.thread.start();
        return progress;
    }

    private void run() {
        try {
            while (!isOver.await(1, TimeUnit.SECONDS)) {
                poll();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void poll() {
        members().stream().filter(member -> member.role() == MemberRole.JOINING).forEach(this::print);
    }

    private List<ClusterMember> members() {
        try {
            return session.client().admin().clusterStatus().members();
        } catch (StatehouseException e) {
            // The membership call will hit the same failure and report it.
            return List.of();
        }
    }

    private void print(ClusterMember member) {
        Sample now = Sample.of(member);
        Sample earlier = first;
        if (earlier == null || earlier.isCopying != now.isCopying) {
            earlier = now;
            first = now;
        }
        long seconds = now.secondsLeft(earlier);
        if (session.isJson()) {
            session.output()
                    .line(MemberLines.json(member).json("eta_seconds", seconds < 0 ? "null" : Long.toString(seconds)));
        } else {
            session.output().remark(text(member, seconds));
        }
    }

    private static String text(ClusterMember member, long seconds) {
        String copy = member.copyBytes() == 0
                ? ""
                : ", " + member.copiedBytes() / MIB + " of " + member.copyBytes() / MIB + " MiB of the snapshot";
        String eta = seconds < 0 ? "" : ", about " + seconds + " s left";
        return member.nodeId() + " is catching up: " + member.lagEntries() + " log entries remaining" + copy + eta;
    }

    /** Stops printing and waits for the thread to exit. */
    @Override
    public void close() {
        isOver.countDown();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
