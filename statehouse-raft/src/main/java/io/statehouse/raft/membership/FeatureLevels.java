package io.statehouse.raft.membership;

import io.statehouse.raft.ConditionWait;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.PeriodicTask;
import io.statehouse.raft.apply.TimedCommands;
import io.statehouse.raft.peer.PeerLink;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.RaiseFeatureLevel;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Enables a new release's commands once all members run it, because a member halts on an unknown command. */
public final class FeatureLevels extends PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureLevels.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int ATTEMPTS_MAX = 5;
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    private final int own;
    private final PeerLink link;
    private final TimedCommands.Watched member;
    private final ClusterViewReader view;
    private final Consumer<Command> log;

    /** The level being raised to. A joining node must support it even if it is not active yet. */
    private volatile int targetLevel = FeatureLevel.FIRST;

    /** The lowest level that members have reported during this leadership; this member's own level until then. */
    private volatile int known;

    /** Creates the task; {@code log} proposes the leader's internal commands. */
    public FeatureLevels(
            RaftOptions options,
            PeerLink link,
            TimedCommands.Watched member,
            ClusterViewReader view,
            Consumer<Command> log) {
        super(options.self().id() + "-features", POLL_INTERVAL, POLL_INTERVAL);
        this.own = options.featureLevelMax();
        this.known = own;
        this.link = link;
        this.member = member;
        this.view = view;
        this.log = log;
    }

    @Override
    protected void poll() {
        try {
            if (!member.isLeading()) {
                known = own;
            } else if (current() < own) {
                raise();
            }
        } catch (LogException | ExecutionException e) {
            LOG.debug("the feature level was not raised: a member did not report its own", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            // An uncaught exception would cancel all further polls.
            LOG.warn("the feature level was not raised; it will be retried", e);
        }
    }

    private void raise() throws ExecutionException, InterruptedException {
        var responses = Members.others(view.division()).stream()
                .map(link::readFeatureLevel)
                .toList();
        int lowest = own;
        ExecutionException silence = null;
        for (var response : responses) {
            try {
                lowest = Math.min(lowest, response.get());
            } catch (ExecutionException e) {
                silence = e;
            }
        }
        known = lowest;
        if (silence != null) {
            throw silence;
        }
        if (lowest <= current()) {
            return;
        }
        // Set before checking for newcomers, so that a node that joins later is checked against the new level.
        targetLevel = lowest;
        if (view.cluster().newcomers().isEmpty()) {
            LOG.info("all members support a higher feature level level={}", lowest);
            log.accept(new RaiseFeatureLevel(lowest));
        }
    }

    private int current() {
        return member.query(StateMachine::featureLevel);
    }

    /**
     * Throws if the command needs a feature level that is not active: {@code TooNew} if a member does not support the
     * level, or {@code Unavailable} if some members have not yet reported their support.
     */
    public void requireActive(Command command) {
        int needed = command.neededLevel();
        if (needed <= FeatureLevel.FIRST || command instanceof RaiseFeatureLevel || needed <= current()) {
            return;
        }
        if (needed > known) {
            throw new LogException.TooNew(needed, current());
        }
        throw new LogException.Unavailable(
                "this needs feature level " + needed + ", and the cluster uses " + current()
                        + " until every member has reported a higher one",
                null);
    }

    /** Throws if a joining node does not support the cluster's feature level. */
    void requireKnownTo(Member newcomer) {
        int needed = Math.max(targetLevel, current());
        int known = needed == FeatureLevel.FIRST ? needed : knownTo(newcomer);
        if (known < needed) {
            throw new LogException.ChangeRefused(
                    LogException.Reason.OLD_VERSION,
                    "node '" + newcomer.id() + "' runs a release that supports feature level " + known
                            + ", and the cluster uses " + needed + "; start a newer release there");
        }
    }

    /** Reads a joining node's feature level, with retries because the first call on a stale connection fails. */
    private int knownTo(Member newcomer) {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            try {
                return link.readFeatureLevel(newcomer).get();
            } catch (ExecutionException e) {
                LOG.debug("a joining node did not report its feature level", e);
                boolean _ = ConditionWait.isOver(RETRY_INTERVAL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new LogException.Unavailable("interrupted", e);
            }
        }
        throw new LogException.ChangeRefused(
                LogException.Reason.UNREACHABLE,
                "node '" + newcomer.id() + "' did not report its feature level; try again");
    }
}
