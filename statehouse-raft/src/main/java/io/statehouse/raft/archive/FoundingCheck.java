package io.statehouse.raft.archive;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.raft.LogException;
import io.statehouse.raft.PeriodicTask;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.Founding;
import io.statehouse.statemachine.command.MarkFounding;
import io.statehouse.statemachine.state.RestoreMark;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks an empty cluster whose archive holds another one, because automation may have founded it after the loss of every disk.
 *
 * <p>The leader of an empty cluster delays writes and read barriers until it has listed the archive and applied the mark. Every decision
 * on a guarded call therefore sees the mark, and a store with a commit needs no check. If the archive cannot be listed, the cluster is
 * marked too, and the leader tries again.
 */
public final class FoundingCheck extends PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(FoundingCheck.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** How long a slow archive delays the first commit. */
    private static final Duration LIST_WAIT = Duration.ofSeconds(3);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final Duration REQUEST_WAIT = Duration.ofSeconds(10);

    private final ObjectStore store;
    private final UUID clusterId;
    private final ArchivedMember member;
    private final Function<Command, CompletableFuture<?>> log;
    private final Supplier<LogException> refusal;
    private final CompletableFuture<Boolean> opened = new CompletableFuture<>();

    // Only the task's thread uses these.
    private @Nullable FutureTask<List<String>> listing;
    private long retryNanos;
    private Founding found = Founding.UNCHECKED;
    private String detail = "";
    private @Nullable Founding reported;
    private boolean isDone;

    /** @param refusal returns the error of a member that does not lead */
    public FoundingCheck(
            Archiver archiver,
            UUID clusterId,
            ArchivedMember member,
            Function<Command, CompletableFuture<?>> log,
            Supplier<LogException> refusal) {
        super(member.id() + "-founding", POLL_INTERVAL, POLL_INTERVAL);
        this.store = archiver.store();
        this.clusterId = clusterId;
        this.member = member;
        this.log = log;
        this.refusal = refusal;
        this.retryNanos = System.nanoTime();
    }

    /** Starts the work of a leader, at once unless the cluster is empty and its archive has not been checked. */
    public <T> CompletableFuture<T> whenOpen(Supplier<CompletableFuture<T>> work) {
        if (opened.isDone() || !isNew()) {
            opened.complete(true);
            return work.get();
        }
        if (!member.division().getInfo().isLeader()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        return opened.copy()
                .completeOnTimeout(false, REQUEST_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .thenCompose(isOpen -> isOpen
                        ? work.get()
                        : CompletableFuture.failedFuture(new LogException.Unavailable(
                                "this new cluster has not finished checking its archive for an earlier one", null)));
    }

    private boolean isNew() {
        return member.replica()
                .query(state -> state.progress().commitTs().equals(CommitTs.ZERO)
                        && state.restoreMark().number() == 0);
    }

    @Override
    protected void poll() {
        try {
            if (!isDone) {
                check();
            }
        } catch (LogException | ExecutionException | TimeoutException e) {
            LOG.debug("the founding of the cluster was not marked; it will be retried", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            // An uncaught exception would cancel all further polls.
            LOG.warn("the founding of the cluster was not checked; it will be retried", e);
        }
    }

    private void check() throws InterruptedException, ExecutionException, TimeoutException {
        boolean isNew = isNew();
        RestoreMark mark = member.replica().query(StateMachine::restoreMark);
        if (!isNew) {
            opened.complete(true);
            report(mark);
        }
        if (!isNew && mark.founding() != Founding.UNCHECKED) {
            isDone = true;
        } else if (member.isLeading()) {
            list();
            if (found == Founding.ALONE && isNew) {
                finish();
            } else if (found != mark.founding()) {
                mark();
            }
        }
    }

    private void list() throws InterruptedException {
        if (found != Founding.UNCHECKED || System.nanoTime() - retryNanos < 0) {
            return;
        }
        FutureTask<List<String>> running = listing;
        if (running == null) {
            running = new FutureTask<>(() -> ClusterArchive.clustersIn(store));
            listing = running;
            Thread.ofPlatform().name(member.id() + "-founding-list").daemon().start(running);
        }
        try {
            List<String> others = running.get(LIST_WAIT.toMillis(), TimeUnit.MILLISECONDS).stream()
                    .filter(id -> !id.equals(clusterId.toString()))
                    .toList();
            found = others.isEmpty() ? Founding.ALONE : Founding.BESIDE_OTHER;
            detail = " others=" + others;
        } catch (TimeoutException e) {
            detail = " problem=no response within " + LIST_WAIT.toSeconds() + " s";
        } catch (ExecutionException e) {
            detail = " problem=" + (e.getCause() instanceof Exception cause ? FileProblem.of(cause) : e.getMessage());
            listing = null;
        }
        retryNanos = System.nanoTime() + RETRY_INTERVAL.toNanos();
    }

    private void mark() throws InterruptedException, ExecutionException, TimeoutException {
        try {
            var _ = log.apply(new MarkFounding(found)).get(REQUEST_WAIT.toMillis(), TimeUnit.MILLISECONDS);
            pollNow();
        } catch (LogException.TooNew e) {
            LOG.error(
                    "this empty cluster may replace one in its archive, but cannot hold guarded calls: {} archive={}{}",
                    e.getMessage(),
                    store.location(),
                    detail);
            finish();
        }
    }

    private void finish() {
        isDone = true;
        opened.complete(true);
    }

    private void report(RestoreMark mark) {
        Founding founding = mark.founding();
        if (founding == null || founding == reported) {
            return;
        }
        // An operator may have released the calls before the other cluster was found.
        boolean isNews = mark.isHoldingNewRuns() || reported != null;
        reported = founding;
        if (isNews && founding == Founding.ALONE) {
            LOG.info(
                    "the archive holds no other cluster, so guarded calls no longer wait archive={}", store.location());
        } else if (isNews && founding == Founding.UNCHECKED) {
            LOG.warn(
                    "guarded calls wait until this new cluster can list its archive, which may hold an earlier cluster"
                            + " whose side effects would be repeated; repair the archive archive={}{}",
                    store.location(),
                    detail);
        } else if (isNews) {
            LOG.warn(
                    "this cluster was founded empty beside the archive of another one, whose side effects it could"
                            + " repeat, so guarded calls {}. To continue that cluster, stop this one, empty its data"
                            + " directories, and run statehoused restore URL --list, then statehoused restore URL"
                            + " --cluster ID. To start empty, run statehousectl runs release --all archive={}{}",
                    mark.isHoldingNewRuns() ? "wait" : "should have waited",
                    store.location(),
                    detail);
        }
    }
}
