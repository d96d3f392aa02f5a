package io.statehouse.node.erasure;

import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.Sizes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Accepts groups of targets until one exceeds the limits of an erasure. */
final class TargetRoom {
    private final List<ErasureTarget> accepted = new ArrayList<>();
    private long count;
    private long bytes;

    /** @param reserved the targets that the erasure has already */
    TargetRoom(String namespace, Collection<ErasureTarget> reserved) {
        this.bytes = Sizes.of(namespace);
        reserved.forEach(this::charge);
    }

    /** Accepts a group if it and all earlier ones fit, and returns whether it did. */
    boolean offer(Collection<ErasureTarget> group) {
        group.forEach(this::charge);
        if (isExceeded()) {
            return false;
        }
        accepted.addAll(group);
        return true;
    }

    List<ErasureTarget> accepted() {
        return accepted;
    }

    boolean isExceeded() {
        return count > Limits.ERASURE_TARGETS_MAX || bytes > Limits.ERASURE_BYTES_MAX;
    }

    /** Returns the error that names the exceeded limit. */
    ServiceException refusal() {
        return count > Limits.ERASURE_TARGETS_MAX
                ? Refusals.limitExceeded("erasureTargetsMax", Limits.ERASURE_TARGETS_MAX, count)
                : Refusals.limitExceeded("erasureBytesMax", Limits.ERASURE_BYTES_MAX, bytes);
    }

    private void charge(ErasureTarget target) {
        count++;
        bytes += Sizes.PART + Sizes.of(target.agent()) + Sizes.of(target.name());
    }
}
