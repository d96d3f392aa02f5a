package io.statehouse.node.service;

import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.ServiceException;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Names another member to clients that track the leader, while this node lags or awaits admission.
 *
 * <p>If the leader's address is not among its endpoints, the Java client of release 0.3 keeps returning to the first one
 * that has not answered NOT_LEADER with an address. NOT_READY would hold it here.
 */
public final class Redirects {
    private final ReplicatedLog log;
    private final List<Member> others;
    private final AdvertisedAddresses advertised;
    private final AtomicInteger turn = new AtomicInteger();

    /** Creates redirects that lead to {@code others}, round-robin, while no leader is known. */
    public Redirects(ReplicatedLog log, List<Member> others, AdvertisedAddresses advertised) {
        this.log = log;
        this.others = others;
        this.advertised = advertised;
    }

    /** Returns a redirect in place of a NOT_READY refusal if another node can do better, or else the refusal. */
    public RuntimeException insteadOf(RuntimeException refusal) {
        if (!(refusal instanceof ServiceException refused) || refused.kind() != ErrorKind.NOT_READY) {
            return refusal;
        }
        Member target = target();
        return target == null
                ? refusal
                : new ServiceException(
                        ErrorKind.NOT_LEADER,
                        refused.text(),
                        Map.of("leader_id", target.id(), "leader_address", advertised.of(target)));
    }

    private @Nullable Member target() {
        try {
            if (log.behind() == null) {
                return null;
            }
            Member leader = log.leadership().leader();
            return leader != null || others.isEmpty()
                    ? leader
                    : others.get(Math.floorMod(turn.getAndIncrement(), others.size()));
        } catch (LogException e) {
            // The log has stopped.
            return null;
        }
    }
}
