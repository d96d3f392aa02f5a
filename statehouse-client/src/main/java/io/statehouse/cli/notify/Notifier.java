package io.statehouse.cli.notify;

import io.statehouse.cli.output.Plural;
import io.statehouse.client.Commit;
import io.statehouse.client.Entry;
import io.statehouse.client.Event;
import io.statehouse.client.Json;
import io.statehouse.client.Lease;
import io.statehouse.client.Leases;
import io.statehouse.client.Operation;
import io.statehouse.client.Range;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.Replay;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException.Refused;
import io.statehouse.proto.text.Printable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Delivers each event at least once, by recording its progress in the store only after a delivery or a permanent rejection.
 *
 * <p>All instances with the same name poll, and one that finds work takes a lease for as long as it delivers. An idle notifier
 * therefore writes nothing, and a dead one blocks the others only until its lease expires.
 */
final class Notifier {
    /** Holds {@code NAME/SOURCE}, the last commit that was handled, and {@code NAME/alerts/ID} for each active alert. */
    static final String AGENT = "statehouse-notify";

    private static final Duration LEASE_TTL = Webhook.TIMEOUT.plusSeconds(5);
    private static final int COMMITS_PER_POLL = 1_000;

    /** Sends one notification, or throws. */
    interface Delivery {
        void send(Notification notification) throws IOException, InterruptedException;
    }

    /** Notifications, and the change that records their delivery. */
    private record Step(List<Notification> notifications, Consumer<Commit.Builder> progress) {}

    private final StatehouseClient client;
    private final String name;
    private final Delivery delivery;
    private final Consumer<String> warn;
    private final Leases leases;
    private final List<EventSource> sources;
    private final OverdueApprovals overdue;
    private final Set<String> types;

    /** By source, the commit up to which this instance found nothing new to deliver. */
    private final Map<String, Long> examined = new HashMap<>();

    /** Ids that were delivered in a step that has not finished. Repeating them could hit a receiver's rate limit forever. */
    private final Set<String> unrecorded = new HashSet<>();

    /** Whether this poll left commits unexamined. */
    private boolean isBehind;

    private long skipped;

    Notifier(
            StatehouseClient client, String name, Subscription subscription, Delivery delivery, Consumer<String> warn) {
        this.client = client;
        this.name = name;
        this.delivery = delivery;
        this.warn = warn;
        this.leases = client.agentLayer().leases("notify-" + UUID.randomUUID());
        this.types = subscription.chosenTypes();
        var facts = new ApprovalFacts(client, subscription.arguments, subscription.labels);
        this.overdue = new OverdueApprovals(facts, subscription.overdueAfter());
        this.sources = List.of(
                new ApprovalRequests(facts),
                new ApprovalDecisions(facts),
                new ApprovalExpiries(facts, false),
                new ApprovalExpiries(facts, true),
                new ApprovalWithdrawals(facts),
                new UnknownOutcomes(client));
    }

    /**
     * Delivers what is due, unless another instance is doing so.
     *
     * @param withAlerts whether to check the budgets, limits, pending approvals and unfinished runs too, which reads all of them
     * @return whether more may be due at once
     * @throws IOException if a delivery failed; the next poll retries it
     */
    boolean poll(boolean withAlerts) throws IOException, InterruptedException {
        isBehind = false;
        if (due(withAlerts).isEmpty()) {
            return isBehind;
        }
        Optional<Lease> lease = leases.tryAcquire(LEASE_TTL, AGENT + "/" + name);
        if (lease.isEmpty()) {
            return false;
        }
        try {
            // Another instance may have delivered them before this one got the lease.
            for (Step step : due(withAlerts)) {
                run(step, lease.get());
            }
        } finally {
            leases.release(lease.get());
        }
        return isBehind;
    }

    /** Polls until this instance has caught up, and then throws if the receiver has rejected a notification. */
    void drain() throws IOException, InterruptedException {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = poll(true);
        }
        if (skipped > 0) {
            throw new IOException("the webhook rejected " + Plural.of(skipped, "notification"));
        }
    }

    private void run(Step step, Lease lease) throws IOException, InterruptedException {
        for (Notification notification : step.notifications()) {
            if (types.contains(notification.type().text()) && !unrecorded.contains(notification.id())) {
                leases.renew(lease, LEASE_TTL);
                deliver(notification);
                unrecorded.add(notification.id());
            }
        }
        Commit.Builder commit = Commit.builder().fence(lease);
        step.progress().accept(commit);
        client.commit(commit.build());
        step.notifications().forEach(notification -> unrecorded.remove(notification.id()));
    }

    private void deliver(Notification notification) throws IOException, InterruptedException {
        try {
            delivery.send(notification);
        } catch (WebhookRejectedException e) {
            if (!e.isPermanent()) {
                throw e;
            }
            skipped++;
            warn.accept("skipped " + notification.id() + " (" + Printable.of(notification.summary()) + "): "
                    + e.getMessage());
        }
    }

    private List<Step> due(boolean withAlerts) {
        List<Step> steps = new ArrayList<>();
        sources.forEach(source -> steps.addAll(due(source)));
        if (withAlerts) {
            steps.addAll(dueAlerts());
        }
        return steps;
    }

    private List<Step> due(EventSource source) {
        Entry position = client.get(AGENT, name + "/" + source.name());
        long latest = position.readTs();
        if (!position.exists()) {
            return List.of(advance(source, latest, latest == 0 ? List.of() : source.backlog(latest)));
        }
        long stored = position.require().longValue();
        long from = Math.max(stored, examined.getOrDefault(source.name(), 0L)) + 1;
        try {
            return from > latest ? List.of() : replay(source, from, latest);
        } catch (Refused e) {
            if (e.code() != RefusalCode.COMPACTED) {
                throw e;
            }
            warn.accept("retention has erased the " + source.name() + " history after commit " + (from - 1)
                    + "; reporting what is open now instead");
            return List.of(advance(source, latest, source.backlog(latest)));
        }
    }

    private List<Step> replay(EventSource source, long from, long latest) {
        List<Step> steps = new ArrayList<>();
        int commits = 0;
        long last = latest;
        try (Replay replay = client.replay(source.query().from(from).to(latest).limit(COMMITS_PER_POLL))) {
            while (replay.hasNext()) {
                Event commit = replay.next();
                List<Notification> found = new ArrayList<>();
                for (Operation operation : commit.operations()) {
                    source.derive(commit, operation).ifPresent(found::add);
                }
                if (!found.isEmpty()) {
                    steps.add(advance(source, commit.commitTs(), found));
                }
                commits++;
                last = commit.commitTs();
            }
        }
        if (commits == COMMITS_PER_POLL) {
            // Stored, so that a restart does not examine a long run of uneventful commits again.
            isBehind = true;
            steps.add(advance(source, last, List.of()));
        } else if (steps.isEmpty()) {
            examined.put(source.name(), latest);
        }
        return steps;
    }

    private Step advance(EventSource source, long commitTs, List<Notification> notifications) {
        return new Step(notifications, commit -> commit.put(AGENT, name + "/" + source.name(), Json.of(commitTs)));
    }

    /** Delivers new alerts, and forgets those that no longer hold. */
    private List<Step> dueAlerts() {
        String prefix = name + "/alerts/";
        Set<String> delivered =
                new HashSet<>(client.keys(Range.of(AGENT).prefix(prefix)).toList());
        List<Step> steps = new ArrayList<>();
        List<Notification> alerts = new ArrayList<>(new BudgetAlerts(client).current());
        alerts.addAll(new LimitAlerts(client).current());
        alerts.addAll(new RunAlerts(client).current());
        alerts.addAll(overdue.current());
        alerts.removeIf(alert -> !types.contains(alert.type().text()));
        for (Notification alert : alerts) {
            String key = prefix + alert.id();
            if (!delivered.remove(key)) {
                steps.add(new Step(List.of(alert), commit -> commit.put(AGENT, key, Json.of(alert.summary()))));
            }
        }
        delivered.forEach(key -> steps.add(new Step(List.of(), commit -> commit.delete(AGENT, key))));
        return steps;
    }
}
