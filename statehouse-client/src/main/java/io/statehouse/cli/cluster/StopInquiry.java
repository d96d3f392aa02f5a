package io.statehouse.cli.cluster;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.RetryPolicy;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.client.StopCheck;
import io.statehouse.client.StopCheck.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Gets a stop check from the first node that can give one, or derives it from the health of nodes before release 0.4. */
record StopInquiry(ClientOptions options, List<String> nodeIds) {
    private static final int REDUNDANT_NODES_MIN = 3;

    /** Few attempts, because a node that is down is an expected finding. */
    private static final RetryPolicy BRIEF = new RetryPolicy(Duration.ofMillis(100), Duration.ofMillis(250), 3, 1);

    StopCheck ask() {
        List<String> endpoints = options.endpoints().stream().distinct().toList();
        List<String> notReady = new ArrayList<>(endpoints);
        StopCheck isolated = null;
        StatehouseException failure = null;
        int oldNodes = 0;
        for (String endpoint : endpoints) {
            try (var client = connect(endpoint)) {
                StopCheck check = check(client);
                if (check == null) {
                    oldNodes++;
                    if (client.health().equals("ok")) {
                        notReady.remove(endpoint);
                    }
                } else if (check.outcome() == Outcome.NO_MAJORITY) {
                    // The other nodes may have a majority without this one.
                    isolated = check;
                } else {
                    return check;
                }
            } catch (StatehouseException.Unavailable e) {
                failure = e;
            }
        }
        if (oldNodes > 0) {
            return fromHealth(endpoints.size(), oldNodes, notReady);
        }
        if (isolated != null) {
            return isolated;
        }
        throw Objects.requireNonNull(failure);
    }

    /** A check waits for members that do not respond, so one attempt may use the whole timeout. */
    private StatehouseClient connect(String endpoint) {
        return StatehouseClient.connect(options.endpoints(List.of(endpoint))
                .memberDiscovery(false)
                .retry(BRIEF)
                .tryTimeout(options.callTimeout()));
    }

    private @Nullable StopCheck check(StatehouseClient client) {
        try {
            return client.admin().checkStop(nodeIds);
        } catch (StatehouseException.Refused e) {
            if (e.code() == RefusalCode.UNSUPPORTED) {
                return null;
            }
            throw e;
        }
    }

    /** Health checks name no node, so this assumes that the nodes that stop are among the ready ones. */
    StopCheck fromHealth(int listed, int responding, List<String> notReady) {
        int ready = listed - notReady.size();
        int stopping = Math.max(1, Set.copyOf(nodeIds).size());
        Outcome outcome;
        if (listed < REDUNDANT_NODES_MIN) {
            outcome = Outcome.NO_REDUNDANCY;
        } else if (ready == 0 && 2 * responding <= listed) {
            outcome = Outcome.NO_MAJORITY;
        } else {
            outcome = 2 * (ready - stopping) > listed ? Outcome.SAFE : Outcome.UNSAFE;
        }
        return new StopCheck(
                outcome,
                ready + " of " + listed + " listed nodes are ready"
                        + (notReady.isEmpty() ? "" : ", but not " + String.join(", ", notReady))
                        + "; before release 0.4, --address must list every member");
    }
}
