package io.statehouse.node.admin;

import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.limit.DiskGauge;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.service.StateService;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.space.StoreSpace;
import io.statehouse.statemachine.state.LiveTimeline;
import io.statehouse.statemachine.storage.StoreStatistics;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.PageRequest;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Estimates this node's disk use by namespace and kind. */
public final class DiskUsageService {
    private static final int PAGE_NAMESPACES = 100;
    private static final String NO_NAMESPACE = "";

    private final ReplicatedLog log;
    private final AccessPolicy policy;
    private final LimitGuard guard;
    private final DiskGauge gauge;
    private final DiskTrend trend;

    public DiskUsageService(StateService.Node node, DiskTrend trend) {
        this.log = node.log();
        this.policy = node.policy();
        this.guard = node.guard();
        this.gauge = node.disk();
        this.trend = trend;
    }

    /** One kind of data in a namespace. The namespace is empty for data that belongs to none. */
    public record Share(String namespace, DiskKind kind) {}

    /**
     * The size and growth of the whole store.
     *
     * @param growthBytesPerDay null until the node has observed its store for long enough
     * @param daysLeft until only the reserve and the room for compaction are free; null unless the store grows
     */
    public record Outlook(
            long storeBytes,
            long freeBytes,
            @Nullable Long growthBytesPerDay,
            @Nullable Long daysLeft) {}

    /**
     * The estimates for some namespaces.
     *
     * @param next the namespace after which the next page begins; null on the last page
     */
    public record Page(Map<Share, Long> bytes, @Nullable String next) {}

    /** Returns null unless the caller operates all namespaces, since the total reveals what others store. */
    public @Nullable Outlook outlook(CallContext caller) {
        if (!isOperator(caller)) {
            return null;
        }
        StoreStatistics store = log.statistics().store();
        DiskGauge.Space space = gauge.space();
        Long growth = trend.bytesPerDay();
        long room = Math.max(0, space.freeBytes() - space.reserveBytes() - store.compactionRoomBytes());
        Long days = growth == null || growth <= 0 || space.totalBytes() == 0 ? null : room / growth;
        return new Outlook(store.fileBytes(), space.freeBytes(), growth, days);
    }

    /**
     * Estimates a page of the namespaces that the caller may read. It needs no leader, so it works when disks are full.
     *
     * @param only the one namespace to estimate; empty for all
     * @param after the previous page's {@code next}; empty for the first page
     */
    public CompletableFuture<Page> usage(CallContext caller, String only, String after) {
        policy.require(caller, Role.READER, only.isEmpty() ? null : only);
        Stream.of(only, after).filter(name -> !name.isEmpty()).forEach(guard::checkNamespace);
        return CompletableFuture.supplyAsync(
                () -> {
                    caller.requireWaiting();
                    ListPage<String> names =
                            only.isEmpty() ? readable(caller, after) : new ListPage<>(List.of(only), null);
                    boolean hasShared = only.isEmpty() && after.isEmpty() && isOperator(caller);
                    return new Page(log.query(machine -> estimate(machine, names.items(), hasShared)), names.next());
                },
                caller.threads());
    }

    private boolean isOperator(CallContext caller) {
        return policy.permits(caller, Role.OPERATOR, Grant.EVERYWHERE);
    }

    /** Pages through the caller's grants if they are limited, so that no cursor names another's namespace. */
    private ListPage<String> readable(CallContext caller, String after) {
        Set<String> granted = policy.namespaces(caller, Role.READER);
        if (granted.contains(Grant.EVERYWHERE)) {
            var request = new PageRequest("", after.isEmpty() ? null : after, PAGE_NAMESPACES, Long.MAX_VALUE);
            return log.query(machine -> machine.view().namespaces(TimelineId.MAIN, request));
        }
        List<String> names = granted.stream()
                .filter(name -> name.compareTo(after) > 0)
                .limit(PAGE_NAMESPACES)
                .toList();
        return new ListPage<>(names, names.size() < PAGE_NAMESPACES ? null : names.getLast());
    }

    private static Map<Share, Long> estimate(StateMachine machine, List<String> namespaces, boolean hasShared) {
        StoreSpace space = machine.space();
        Map<Share, Long> bytes = new LinkedHashMap<>(space.ofJournal(
                agent -> new Share(agent.namespace(), DiskKind.of(agent)),
                new Share(NO_NAMESPACE, DiskKind.EMPTY_COMMITS)));
        bytes.put(new Share(NO_NAMESPACE, DiskKind.TRANSACTION_IDS), space.ofTransactionIds());
        bytes.put(new Share(NO_NAMESPACE, DiskKind.DROPPED_NAMES), space.ofDroppedNames());
        bytes.keySet()
                .removeIf(share -> share.namespace().isEmpty() ? !hasShared : !namespaces.contains(share.namespace()));
        for (String namespace : namespaces) {
            outsideJournal(space, namespace, machine.timelines(namespace))
                    .forEach((kind, size) -> bytes.merge(new Share(namespace, kind), size, Long::sum));
        }
        bytes.values().removeIf(size -> size == 0);
        return bytes;
    }

    private static Map<DiskKind, Long> outsideJournal(
            StoreSpace space, String namespace, List<LiveTimeline> timelines) {
        Map<DiskKind, Long> bytes = new EnumMap<>(DiskKind.class);
        bytes.put(DiskKind.SESSIONS, space.ofAgents(TimelineId.MAIN, namespace, ReservedKeys.SESSION));
        DiskKind.BY_AGENT.forEach(
                (id, kind) -> bytes.merge(kind, space.ofAgent(new Agent(TimelineId.MAIN, namespace, id)), Long::sum));
        long known = bytes.values().stream().mapToLong(Long::longValue).sum();
        bytes.put(DiskKind.KEYS, Math.max(0, space.ofAgents(TimelineId.MAIN, namespace, "") - known));
        bytes.put(DiskKind.LARGE_VALUES, space.ofLargeValues(namespace));
        for (LiveTimeline timeline : timelines) {
            bytes.merge(DiskKind.TIMELINES, space.ofAgents(timeline.timeline(), namespace, ""), Long::sum);
        }
        return bytes;
    }
}
