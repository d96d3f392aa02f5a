package io.statehouse.cluster.chaos.workload;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.Event;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.Watch;
import io.statehouse.client.WatchQuery;
import io.statehouse.cluster.check.history.HistoryLine.WatchDelivered;
import io.statehouse.cluster.check.history.HistoryLine.WatchEnded;
import io.statehouse.cluster.check.history.HistoryLine.WatchOpened;
import io.statehouse.cluster.check.history.HistoryLine.WatchProgressed;
import io.statehouse.cluster.check.history.WatchScope;
import io.statehouse.statemachine.CommitTs;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Watches through the Java client. A watch survives node failures, and the next one resumes at its reported position.
 *
 * <p>The client fails over internally, so the history records a single stream, which must have no gaps or duplicates.
 */
final class ClientWatcher implements Workload.Actor {
    private static final Duration TURN = Duration.ofMillis(500);
    private static final Duration FINISH_MAX = Duration.ofSeconds(30);
    private static final Duration PROGRESS = Duration.ofMillis(300);
    private static final int LEAVE_PERCENT = 15;

    private final Desk desk;
    private final WatchScope scope;
    private final StatehouseClient client;
    private @Nullable Following following;

    /** The resume position that the last watch reported. */
    private long resumeTs = 1;

    private record Following(long stream, Watch watch) {}

    ClientWatcher(Desk desk, WatchScope scope, Duration patience) {
        this.desk = desk;
        this.scope = scope;
        this.client = StatehouseClient.connect(
                ClientOptions.of(String.join(",", desk.addresses())).callTimeout(patience));
    }

    @Override
    public void act() {
        follow(TURN);
        if (desk.chance(LEAVE_PERCENT)) {
            leave("left", CommitTs.ZERO);
        }
    }

    @Override
    public void finish(CommitTs last) {
        long deadline = System.nanoTime() + FINISH_MAX.toNanos();
        while (resumeTs <= last.value() && System.nanoTime() < deadline) {
            follow(TURN);
        }
        // Claims completeness even after a timeout, so that missing commits show as a gap.
        leave("finished", last);
        client.close();
    }

    private void follow(Duration time) {
        Following now = open();
        long end = System.nanoTime() + time.toNanos();
        try {
            while (System.nanoTime() < end) {
                Event event = now.watch().poll(Duration.ofNanos(Math.max(1, end - System.nanoTime())));
                if (event != null) {
                    desk.write(new WatchDelivered(now.stream(), desk.now(), Words.commit(event)));
                }
                pass(now, event != null);
            }
        } catch (StatehouseException e) {
            pass(now, false);
            leave(String.valueOf(e.getMessage()), CommitTs.ZERO);
        }
    }

    /** Trusts the position that the watch reports. The checker verifies it. */
    private void pass(Following now, boolean isEvent) {
        long next = now.watch().resumeTs();
        if (next > resumeTs && !isEvent) {
            desk.write(new WatchProgressed(now.stream(), desk.now(), new CommitTs(next - 1)));
        }
        resumeTs = Math.max(resumeTs, next);
    }

    private Following open() {
        Following now = following;
        if (now != null) {
            return now;
        }
        long stream = desk.nextId();
        String watcher = "client-watcher-" + desk.process();
        desk.write(new WatchOpened(stream, watcher, "all", desk.now(), scope, new CommitTs(resumeTs)));
        var all = scope.agent().isEmpty() ? WatchQuery.allAgents() : WatchQuery.of(scope.agent());
        var query = all.keyPrefix(scope.keyPrefix()).from(resumeTs).progress(PROGRESS);
        var opened = new Following(stream, client.watch(query));
        following = opened;
        return opened;
    }

    private void leave(String reason, CommitTs until) {
        Following now = following;
        if (now == null && until.equals(CommitTs.ZERO)) {
            return;
        }
        Following last = now == null ? open() : now;
        last.watch().close();
        following = null;
        desk.write(new WatchEnded(last.stream(), desk.now(), reason, until));
    }
}
