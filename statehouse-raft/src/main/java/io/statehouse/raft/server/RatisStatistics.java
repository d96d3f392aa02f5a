package io.statehouse.raft.server;

import io.statehouse.raft.LogStatistics;
import io.statehouse.raft.apply.Replica;
import io.statehouse.statemachine.apply.StateMachine;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.RatisMetrics;
import org.apache.ratis.metrics.impl.DefaultTimekeeperImpl;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.metrics.LeaderElectionMetrics;
import org.apache.ratis.server.metrics.RaftLogMetricsBase;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.thirdparty.com.codahale.metrics.Timer;

/** Reads the metrics of Ratis for one member. */
final class RatisStatistics {
    private static final double SECONDS_PER_NANO = 1.0 / TimeUnit.SECONDS.toNanos(1);

    private RatisStatistics() {}

    static LogStatistics of(RaftServer.Division division, Replica replica) {
        var log = division.getRaftLog();
        var flushes = metrics(
                        division,
                        RaftLogMetricsBase.RATIS_LOG_WORKER_METRICS,
                        RaftLogMetricsBase.RATIS_LOG_WORKER_METRICS_DESC)
                .map(metrics -> metrics.timer(SegmentedRaftLogMetrics.RAFT_LOG_FLUSH_TIME))
                .filter(DefaultTimekeeperImpl.class::isInstance)
                .map(timer -> ((DefaultTimekeeperImpl) timer).getTimer());
        return new LogStatistics(
                Math.max(0, log.getNextIndex() - log.getStartIndex()),
                flushes.map(Timer::getCount).orElse(0L),
                flushes.map(RatisStatistics::spread).orElse(LogStatistics.LatencySummary.NONE),
                elections(division, LeaderElectionMetrics.LEADER_ELECTION_COUNT_METRIC),
                elections(division, LeaderElectionMetrics.LEADER_ELECTION_TIMEOUT_COUNT_METRIC),
                replica.query(StateMachine::storeStatistics));
    }

    private static LogStatistics.LatencySummary spread(Timer timer) {
        var recent = timer.getSnapshot();
        return new LogStatistics.LatencySummary(
                recent.getMedian() * SECONDS_PER_NANO,
                recent.get99thPercentile() * SECONDS_PER_NANO,
                recent.getMax() * SECONDS_PER_NANO);
    }

    private static long elections(RaftServer.Division division, String counter) {
        return metrics(
                        division,
                        LeaderElectionMetrics.RATIS_LEADER_ELECTION_METRICS,
                        LeaderElectionMetrics.RATIS_LEADER_ELECTION_METRICS_DESC)
                .map(metrics -> metrics.counter(counter).getCount())
                .orElse(0L);
    }

    private static Optional<RatisMetricRegistry> metrics(
            RaftServer.Division division, String component, String description) {
        String member = division.getMemberId().toString();
        return MetricRegistries.global()
                .get(new MetricRegistryInfo(
                        member, RatisMetrics.RATIS_APPLICATION_NAME_METRICS, component, description));
    }
}
