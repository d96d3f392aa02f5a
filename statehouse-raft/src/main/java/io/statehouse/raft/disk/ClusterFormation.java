package io.statehouse.raft.disk;

import io.statehouse.raft.ConditionWait;
import io.statehouse.raft.FirstStart;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.disk.IdentityLink.FormingPort;
import io.statehouse.raft.settings.RaftOptions;
import java.time.Duration;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for all founding members of a new cluster, and serves identity requests on the Raft port meanwhile. */
final class ClusterFormation {
    /** On timeout the process exits. Its identity stays on disk, so the next startup resumes. */
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(ClusterFormation.class);
    private static final Duration ROUND = Duration.ofMillis(100);
    private static final Duration REPORT = Duration.ofSeconds(10);

    private final RaftOptions options;
    private final Member self;
    private final IdentityProbe probe;
    private final SortedSet<String> expected;

    ClusterFormation(RaftOptions options, IdentityProbe probe) {
        this.options = options;
        this.self = options.self();
        this.probe = probe;
        this.expected = Members.ids(options.members());
    }

    /**
     * Returns this node's identity as a founder, which the caller must persist. Returns null if the node is set to
     * join, and the others have formed a cluster without it or there are no others. In that case no peer relies on it.
     */
    @Nullable
    NodeIdentity establishIdentity(NodeIdentity forming) {
        if (expected.size() == 1) {
            return shouldJoin(forming) ? null : forming.formedWith(forming.founders());
        }
        AtomicReference<NodeIdentity> announced = new AtomicReference<>(forming);
        try (FormingPort port =
                FormingPort.open(self, options.tls(), () -> IdentityText.encode(announced.get(), expected))) {
            LOG.info(
                    "forming a new cluster member={} incarnation={} founders={} port={}",
                    self.id(),
                    forming.incarnation(),
                    expected,
                    port.number());
            return pollUntilAllRespond(announced);
        }
    }

    private @Nullable NodeIdentity pollUntilAllRespond(AtomicReference<NodeIdentity> announced) {
        long startedNanos = System.nanoTime();
        long reportedNanos = startedNanos;
        while (true) {
            Map<String, IdentityText.Response> responses = probe.queryOthers(self.id(), options.members());
            if (mayJoin(announced.get(), responses)) {
                return null;
            }
            FormationRound.Outcome outcome = FormationRound.conclude(announced.get(), expected, responses);
            switch (outcome) {
                case FormationRound.Formed formed -> {
                    return formed.identity();
                }
                case FormationRound.Waiting waiting -> {
                    announced.set(waiting.self());
                    long now = System.nanoTime();
                    if (now - startedNanos > TIMEOUT.toNanos()) {
                        throw timedOut(waiting);
                    }
                    if (now - reportedNanos > REPORT.toNanos()) {
                        reportedNanos = now;
                        LOG.info("waiting for the founding members member={} missing={}", self.id(), waiting.missing());
                    }
                }
            }
            if (!ConditionWait.isOver(ROUND)) {
                throw IdentityCheck.refused("stopped while " + self.id() + " was forming a cluster");
            }
        }
    }

    /** Returns whether this node is set to join. A node restored from a backup always founds a new cluster. */
    private boolean shouldJoin(NodeIdentity forming) {
        return options.firstStart() == FirstStart.JOIN && forming.seed() == null;
    }

    private boolean mayJoin(NodeIdentity forming, Map<String, IdentityText.Response> responses) {
        return shouldJoin(forming)
                && responses.values().stream()
                        .map(IdentityText.Response::identity)
                        .anyMatch(peer -> peer.state() != NodeIdentity.State.FORMING
                                && !forming.incarnation().equals(peer.founders().get(self.id())));
    }

    private static StartRefusedException timedOut(FormationRound.Waiting waiting) {
        return IdentityCheck.refused(
                "the founding members " + waiting.missing() + " did not respond within " + TIMEOUT.toMinutes()
                        + " minutes; start them with --init and the same STATEHOUSE_MEMBERS, then restart this node");
    }
}
