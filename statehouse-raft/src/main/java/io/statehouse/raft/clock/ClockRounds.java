package io.statehouse.raft.clock;

import io.statehouse.raft.Member;
import io.statehouse.raft.PeriodicTask;
import io.statehouse.raft.peer.PeerLink;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the other members for their clocks periodically, on followers too: the next leader needs the answers at once. */
public final class ClockRounds extends PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(ClockRounds.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** Once there is an agreement, so many looks are passed over between two rounds. */
    private static final int POLLS_PER_ROUND = 10;

    /** An answer that took longer says too little about when the clock was read. */
    private static final Duration ROUND_TRIP_MAX = Duration.ofSeconds(2);

    private final ClusterClock clock;
    private final PeerLink link;
    private final Supplier<List<Member>> others;

    /** Only the thread uses it. */
    private int polls;

    /** @param others the other voting members */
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
            // An exception that left would end all rounds.
            LOG.warn("the clock comparison failed; it will be retried", e);
        }
    }

    private void startRound(Member member) {
        if (clock.agreed().isDone()) {
            requestClock(member);
            return;
        }
        // Those who run know whether the clocks have jumped. Members of earlier releases have no answer.
        long sent = System.nanoTime();
        var unused = link.readAgreedTime(member).whenComplete((millis, failure) -> {
            if (failure == null && millis > 0) {
                clock.learnAgreed(member.id(), millis, sent);
            }
            requestClock(member);
        });
    }

    private void requestClock(Member member) {
        long sent = System.nanoTime();
        var unused = link.readClock(member).thenAccept(millis -> {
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
