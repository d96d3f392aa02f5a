package io.statehouse.raft.clock;

import io.statehouse.raft.Member;
import io.statehouse.raft.PeriodicTask;
import io.statehouse.raft.peer.PeerLink;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the other members' clocks. Followers do this too, because a new leader needs the readings immediately. */
public final class ClockRounds extends PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(ClockRounds.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** The number of polls between two rounds once the clocks have been agreed. */
    private static final int POLLS_PER_ROUND = 10;

    /** Slower responses are discarded, because the time of the reading is too uncertain. */
    private static final Duration ROUND_TRIP_MAX = Duration.ofSeconds(2);

    private final ClusterClock clock;
    private final PeerLink link;
    private final Supplier<List<Member>> others;

    /** Accessed only by the task's thread. */
    private int polls;

    /** Creates the task; {@code others} supplies the other voters. */
    public ClockRounds(String memberId, ClusterClock clock, PeerLink link, Supplier<List<Member>> others) {
        super(memberId + "-clock", Duration.ZERO, POLL_INTERVAL);
        this.clock = clock;
        this.link = link;
        this.others = others;
    }

    @Override
    protected void poll() {
        try {
            if (!clock.agreed().isDone() || polls % POLLS_PER_ROUND == 0) {
                List<Member> contacted = others.get();
                contacted.forEach(this::startRound);
                agree(contacted);
            }
            polls++;
        } catch (RuntimeException e) {
            // An uncaught exception would cancel all further rounds.
            LOG.warn("the clock comparison failed; it will be retried", e);
        }
    }

    private void startRound(Member member) {
        if (clock.agreed().isDone()) {
            requestClock(member);
            return;
        }
        // Running members know whether the clocks have jumped. Earlier releases do not support this request.
        long sent = System.nanoTime();
        var _ = link.readAgreedTime(member).whenComplete((millis, failure) -> {
            if (failure == null && millis > 0) {
                clock.learnAgreed(member.id(), millis, sent);
            }
            requestClock(member);
        });
    }

    private void requestClock(Member member) {
        long sent = System.nanoTime();
        var _ = link.readClock(member).thenAccept(millis -> {
            long took = System.nanoTime() - sent;
            if (took <= ROUND_TRIP_MAX.toNanos()) {
                clock.learn(member.id(), millis, sent + took / 2);
                agree(others.get());
            }
        });
    }

    private void agree(List<Member> voters) {
        clock.agree(voters.stream().map(Member::id).toList());
    }
}
