package io.statehouse.node.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.statehouse.raft.ClusterView;
import io.statehouse.raft.LogException;
import io.statehouse.raft.LogFigures;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.UncleanErasure;
import io.statehouse.statemachine.storage.StoreFigures;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Metrics of the cluster, the Raft log and the store as this node sees them, sampled once per scrape. */
final class ClusterMetrics {
    private final MeterRegistry registry;
    private final ReplicatedLog log;
    private final MultiGauge followerLags;
    private volatile @Nullable ClusterView cluster;
    private volatile LogFigures statistics = LogFigures.NONE;
    private volatile UncleanErasure unclean = UncleanErasure.NONE;

    ClusterMetrics(MeterRegistry registry, ReplicatedLog log) {
        this.registry = registry;
        this.log = log;
        followerLags = MultiGauge.builder("statehouse.raft.follower.lag.entries")
                .description("On the leader: log entries that a member has not acknowledged")
                .register(registry);
        showCluster();
        showLog();
        showStore();
        Gauge.builder("statehouse.erasure.cleanup.age", () -> unclean.ageMillis() / 1000.0)
                .baseUnit("seconds")
                .description("Age of the oldest erasure that is not yet removed from every disk; 0 = none")
                .register(registry);
    }

    private void showCluster() {
        ofCluster(
                "statehouse.commit.ts",
                "Latest commit_ts applied here",
                view -> view.applied().value());
        ofCluster(
                "statehouse.durable.commit.ts",
                "Latest commit_ts in the state flushed to disk",
                view -> view.durable().value());
        ofCluster("statehouse.raft.term", "Current term", ClusterView::term);
        ofCluster(
                "statehouse.apply.lag.entries",
                "Log entries committed and not applied here",
                ClusterView::applyLagEntries);
        ofCluster(
                "statehouse.raft.voters",
                "Members that vote, as this node knows them",
                view -> view.voters().size());
        ofCluster(
                "statehouse.raft.leader.known",
                "1 when this node knows a leader",
                view -> view.leader() == null ? 0 : 1);
        for (ClusterView.Role role : ClusterView.Role.values()) {
            Gauge.builder("statehouse.raft.role", () -> ofView(view -> view.role() == role ? 1 : 0))
                    .description("1 for the role this node has")
                    .tag("role", role.name())
                    .register(registry);
        }
    }

    private void showLog() {
        ofLog("statehouse.raft.log.entries", "Entries of the Raft log on this disk", LogFigures::entries);
        quantile("0.5", LogFigures.Spread::median);
        quantile("0.99", LogFigures.Spread::p99);
        quantile("1", LogFigures.Spread::max);
        counter(
                "statehouse.raft.log.flushes",
                "Fsyncs of the Raft log; a commit is acknowledged only after one on a majority",
                LogFigures::segmentFlushes);
        counter("statehouse.raft.elections", "Elections in which this node was a candidate", LogFigures::elections);
        counter("statehouse.raft.election.timeouts", "Election timeouts on this node", LogFigures::electionTimeouts);
    }

    private void showStore() {
        ofStore("rows.estimate", "Estimated number of rows in all tables", StoreFigures::rowsEstimate);
        ofStore("file.bytes", "Bytes of SST files", StoreFigures::fileBytes);
        ofStore("files", "Live SST files", StoreFigures::files);
        ofStore("live.bytes", "Estimated bytes of live data", StoreFigures::liveBytes);
        ofStore("memtable.bytes", "Bytes in memtables", StoreFigures::memtableBytes);
        ofStore("cache.bytes", "Bytes in the block cache", StoreFigures::cacheBytes);
        ofStore(
                "reader.bytes",
                "Estimated memory of SST readers, excluding the block cache",
                StoreFigures::readerBytes);
        ofStore("level.zero.files", "SST files at level 0", StoreFigures::levelZeroFiles);
        ofStore("compaction.pending.bytes", "Estimated bytes pending compaction", StoreFigures::compactionBytesPending);
        ofStore(
                "compaction.room.bytes",
                "Free disk space that compaction may need at once",
                StoreFigures::compactionRoomBytes);
        ofStore("compactions.running", "Running compactions", StoreFigures::compactionsRunning);
        ofStore("flushes.running", "Running memtable flushes", StoreFigures::flushesRunning);
        ofStore(
                "write.stopped",
                "1 when writes wait for flushes or compactions",
                store -> store.isWriteStopped() ? 1 : 0);
        ofStore(
                "delayed.write.bytes.per.second",
                "Rate to which writes are throttled; 0 = not throttled",
                StoreFigures::delayedWriteBytesPerSecond);
        ofStore("snapshots.open", "Snapshots that readers hold", StoreFigures::snapshotsOpen);
    }

    private void ofCluster(String name, String description, ToDoubleFunction<ClusterView> value) {
        Gauge.builder(name, () -> ofView(value)).description(description).register(registry);
    }

    private double ofView(ToDoubleFunction<ClusterView> value) {
        ClusterView view = cluster;
        return view == null ? Double.NaN : value.applyAsDouble(view);
    }

    private void ofLog(String name, String description, ToDoubleFunction<LogFigures> value) {
        Gauge.builder(name, () -> value.applyAsDouble(statistics))
                .description(description)
                .register(registry);
    }

    private void ofStore(String name, String description, ToDoubleFunction<StoreFigures> value) {
        ofLog("statehouse.rocksdb." + name, description, all -> value.applyAsDouble(all.store()));
    }

    private void quantile(String quantile, ToDoubleFunction<LogFigures.Spread> value) {
        Gauge.builder("statehouse.raft.log.flush.recent", () -> value.applyAsDouble(statistics.segmentFlush()))
                .baseUnit("seconds")
                .description("Duration of recent flushes of the Raft log")
                .tag("quantile", quantile)
                .register(registry);
    }

    private void counter(String name, String description, ToDoubleFunction<LogFigures> value) {
        FunctionCounter.builder(name, this, self -> value.applyAsDouble(self.statistics))
                .description(description)
                .register(registry);
    }

    /** Samples the log. If it is not running, the cluster gauges become NaN and the others keep their last values. */
    void refresh() {
        try {
            ClusterView view = log.cluster();
            statistics = log.figures();
            unclean = UncleanErasure.of(log);
            cluster = view;
            followerLags.register(
                    view.followerLagEntries().entrySet().stream()
                            .map(lag -> MultiGauge.Row.of(Tags.of("member", lag.getKey()), lag.getValue()))
                            .toList(),
                    true);
        } catch (LogException e) {
            cluster = null;
        }
    }
}
