package io.statehouse.node.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.statehouse.raft.ClusterView;
import io.statehouse.raft.LogException;
import io.statehouse.raft.LogStatistics;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.UncleanErasure;
import io.statehouse.statemachine.storage.StoreStatistics;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Metrics of the cluster, the Raft log and the store as this node sees them, sampled once per scrape. */
final class ClusterMetrics {
    private final MeterRegistry registry;
    private final ReplicatedLog log;
    private final MultiGauge followerLags;
    private volatile @Nullable ClusterView cluster;
    private volatile LogStatistics statistics = LogStatistics.NONE;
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
        ofLog("statehouse.raft.log.entries", "Entries of the Raft log on this disk", LogStatistics::entries);
        quantile("0.5", LogStatistics.LatencySummary::median);
        quantile("0.99", LogStatistics.LatencySummary::p99);
        quantile("1", LogStatistics.LatencySummary::max);
        counter(
                "statehouse.raft.log.flushes",
                "Fsyncs of the Raft log; a commit is acknowledged only after one on a majority",
                LogStatistics::segmentFlushes);
        counter("statehouse.raft.elections", "Elections in which this node was a candidate", LogStatistics::elections);
        counter("statehouse.raft.election.timeouts", "Election timeouts on this node", LogStatistics::electionTimeouts);
    }

    private void showStore() {
        ofStore("rows.estimate", "Estimated number of rows in all tables", StoreStatistics::rowsEstimate);
        ofStore("file.bytes", "Bytes of SST files", StoreStatistics::fileBytes);
        ofStore("files", "Live SST files", StoreStatistics::files);
        ofStore("live.bytes", "Estimated bytes of live data", StoreStatistics::liveBytes);
        ofStore("memtable.bytes", "Bytes in memtables", StoreStatistics::memtableBytes);
        ofStore("cache.bytes", "Bytes in the block cache", StoreStatistics::cacheBytes);
        ofStore(
                "reader.bytes",
                "Estimated memory of SST readers, excluding the block cache",
                StoreStatistics::readerBytes);
        ofStore("level.zero.files", "SST files at level 0", StoreStatistics::levelZeroFiles);
        ofStore(
                "compaction.pending.bytes",
                "Estimated bytes pending compaction",
                StoreStatistics::compactionBytesPending);
        ofStore(
                "compaction.room.bytes",
                "Free disk space that compaction may need at once",
                StoreStatistics::compactionRoomBytes);
        ofStore("compactions.running", "Running compactions", StoreStatistics::compactionsRunning);
        ofStore("flushes.running", "Running memtable flushes", StoreStatistics::flushesRunning);
        ofStore(
                "write.stopped",
                "1 when writes wait for flushes or compactions",
                store -> store.isWriteStopped() ? 1 : 0);
        ofStore(
                "delayed.write.bytes.per.second",
                "Rate to which writes are throttled; 0 = not throttled",
                StoreStatistics::delayedWriteBytesPerSecond);
        ofStore("snapshots.open", "Snapshots that readers hold", StoreStatistics::snapshotsOpen);
    }

    private void ofCluster(String name, String description, ToDoubleFunction<ClusterView> value) {
        Gauge.builder(name, () -> ofView(value)).description(description).register(registry);
    }

    private double ofView(ToDoubleFunction<ClusterView> value) {
        ClusterView view = cluster;
        return view == null ? Double.NaN : value.applyAsDouble(view);
    }

    private void ofLog(String name, String description, ToDoubleFunction<LogStatistics> value) {
        Gauge.builder(name, () -> value.applyAsDouble(statistics))
                .description(description)
                .register(registry);
    }

    private void ofStore(String name, String description, ToDoubleFunction<StoreStatistics> value) {
        ofLog("statehouse.rocksdb." + name, description, all -> value.applyAsDouble(all.store()));
    }

    private void quantile(String quantile, ToDoubleFunction<LogStatistics.LatencySummary> value) {
        Gauge.builder("statehouse.raft.log.flush.recent", () -> value.applyAsDouble(statistics.segmentFlush()))
                .baseUnit("seconds")
                .description("Duration of recent flushes of the Raft log")
                .tag("quantile", quantile)
                .register(registry);
    }

    private void counter(String name, String description, ToDoubleFunction<LogStatistics> value) {
        FunctionCounter.builder(name, this, self -> value.applyAsDouble(self.statistics))
                .description(description)
                .register(registry);
    }

    /** Samples the log. If it is not running, the cluster gauges become NaN and the others keep their last values. */
    void refresh() {
        try {
            ClusterView view = log.cluster();
            statistics = log.statistics();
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
