/*
 * Licensed to the Apache Software Foundation (ASF) under one
 * or more contributor license agreements.  See the NOTICE file
 * distributed with this work for additional information
 * regarding copyright ownership.  The ASF licenses this file
 * to you under the Apache License, Version 2.0 (the
 * "License"); you may not use this file except in compliance
 * with the License.  You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 *
 * This file was changed by the Statehouse project.
 */
package org.apache.ratis.server.raftlog.segmented;

import io.statehouse.raft.disk.ReplacesRatis;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.raftlog.segmented.LogSegment.LogRecord;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogCache.TruncateIndices;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.AutoCloseableLock;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.Preconditions;
import org.apache.ratis.util.StringUtils;
import org.apache.ratis.util.UncheckedAutoCloseable;

/**
 * Takes the place of Ratis's class of this name: the log in segment files, whose flush index never covers an entry that is not
 * on the disk.
 *
 * <p>When a new leader has other entries, Ratis cuts the log in memory at once and leaves the files to its worker. Until the
 * worker has cut them, Ratis's own form still tells the flush index of the entries that were cut off. New entries in their place
 * would be acknowledged to a leader that sends them again, and counted for a majority by this member if it is elected. A crash
 * would then lose what was acknowledged. {@code DiskGuard} refuses to start when the other one was loaded.
 *
 * <p>What differs from Ratis's own form, whose statements and their order are kept everywhere else:
 *
 * <ul>
 *   <li>{@link #truncateImpl}, {@link #getFlushIndex} and {@link #onSnapshotInstalled}: until the files are cut, the flush index
 *       covers no more than the entries that were kept. A cut that failed ends its future with a failure.
 * </ul>
 */
@SuppressWarnings("try") // Locks and timers are opened only to be closed.
public final class SegmentedRaftLog extends RaftLogBase implements ReplacesRatis {
    /** Work for the thread that writes the files. */
    abstract static class Task {
        private final CompletableFuture<Long> future = new CompletableFuture<>();
        private Timekeeper.Context queueTimerContext;

        CompletableFuture<Long> getFuture() {
            return future;
        }

        void done() {
            completeFuture();
        }

        final void completeFuture() {
            boolean completed = future.complete(getEndIndex());
            Preconditions.assertTrue(
                    completed, () -> this + " is already " + StringUtils.completableFuture2String(future, false));
        }

        void failed(IOException e) {
            getFuture().completeExceptionally(e);
        }

        abstract void execute() throws IOException;

        abstract long getEndIndex();

        void startTimerOnEnqueue(Timekeeper queueTimer) {
            queueTimerContext = queueTimer.time();
        }

        void stopTimerOnDequeue() {
            if (queueTimerContext != null) {
                queueTimerContext.stop();
            }
        }

        int getSerializedSize() {
            return 0;
        }

        @Override
        public String toString() {
            return JavaUtils.getClassSimpleName(getClass()) + ":" + getEndIndex();
        }
    }

    /** What the log asks of the server; these answers are for a log without one. */
    interface ServerLogMethods {
        default long[] getFollowerNextIndices() {
            return null;
        }

        default long getLastAppliedIndex() {
            return RaftLog.INVALID_LOG_INDEX;
        }

        /** Tells the server that an entry is being cut off. */
        default void notifyTruncatedLogEntry(TermIndex ti) {}

        default TransactionContext getTransactionContext(LogEntryProto entry, boolean createNew) {
            return null;
        }
    }

    private ServerLogMethods newServerLogMethods(
            RaftServer.Division impl,
            Consumer<LogEntryProto> notifyTruncatedLogEntry,
            BiFunction<LogEntryProto, Boolean, TransactionContext> getTransactionContext) {
        if (impl == null) {
            return new ServerLogMethods() {};
        }

        return new ServerLogMethods() {
            @Override
            public long[] getFollowerNextIndices() {
                return impl.getInfo().getFollowerNextIndices();
            }

            @Override
            public long getLastAppliedIndex() {
                return impl.getInfo().getLastAppliedIndex();
            }

            @Override
            public void notifyTruncatedLogEntry(TermIndex ti) {
                try {
                    final LogEntryProto entry = get(ti.getIndex());
                    notifyTruncatedLogEntry.accept(entry);
                } catch (RaftLogIOException e) {
                    LOG.error("{}: Failed to read log {}", getName(), ti, e);
                }
            }

            @Override
            public TransactionContext getTransactionContext(LogEntryProto entry, boolean createNew) {
                return getTransactionContext.apply(entry, createNew);
            }
        };
    }

    /** A cut that the worker may have before it, and the last entry that it and all cuts before it leave. */
    private record Truncation(long lastKept, CompletableFuture<?> done) {
        private static final Truncation NONE = new Truncation(Long.MAX_VALUE, CompletableFuture.completedFuture(null));

        long flushIndexMax() {
            return JavaUtils.isCompletedNormally(done) ? Long.MAX_VALUE : lastKept;
        }
    }

    private final ServerLogMethods server;
    private final RaftStorage storage;
    private final StateMachine stateMachine;
    private final SegmentedRaftLogCache cache;
    private final AwaitToRun cacheEviction;
    private final SegmentedRaftLogWorker fileLogWorker;
    private final long segmentMaxSize;
    private final boolean stateMachineCachingEnabled;
    private final SegmentedRaftLogMetrics metrics;
    private final boolean readLockEnabled;
    private volatile Truncation lastTruncation = Truncation.NONE;

    private SegmentedRaftLog(Builder b) {
        super(b.memberId, b.snapshotIndexSupplier, b.properties);
        this.metrics = new SegmentedRaftLogMetrics(b.memberId);

        this.server = newServerLogMethods(b.server, b.notifyTruncatedLogEntry, b.getTransactionContext);
        this.storage = b.storage;
        this.stateMachine = b.stateMachine;
        this.segmentMaxSize =
                RaftServerConfigKeys.Log.segmentSizeMax(b.properties).getSize();
        this.cache = new SegmentedRaftLogCache(b.memberId, storage, b.properties, getRaftLogMetrics());
        this.cacheEviction = new AwaitToRun(b.memberId + "-cacheEviction", this::checkAndEvictCache).start();
        this.fileLogWorker = new SegmentedRaftLogWorker(
                b.memberId,
                stateMachine,
                b.submitUpdateCommitEvent,
                b.server,
                storage,
                b.properties,
                getRaftLogMetrics());
        this.stateMachineCachingEnabled = RaftServerConfigKeys.Log.StateMachineData.cachingEnabled(b.properties);
        this.readLockEnabled = RaftServerConfigKeys.Log.readLockEnabled(b.properties);
    }

    @Override
    public AutoCloseableLock readLock() {
        return readLockEnabled ? super.readLock() : null;
    }

    @Override
    public SegmentedRaftLogMetrics getRaftLogMetrics() {
        return metrics;
    }

    @Override
    protected void openImpl(long lastIndexInSnapshot, Consumer<LogEntryProto> consumer) throws IOException {
        loadLogSegments(lastIndexInSnapshot, consumer);
        final File openSegmentFile = Optional.ofNullable(cache.getOpenSegment())
                .map(LogSegment::getFile)
                .orElse(null);
        fileLogWorker.start(
                Math.max(cache.getEndIndex(), lastIndexInSnapshot),
                Math.min(cache.getLastIndexInClosedSegments(), lastIndexInSnapshot),
                openSegmentFile);
    }

    @Override
    public long getStartIndex() {
        return cache.getStartIndex();
    }

    private void loadLogSegments(long lastIndexInSnapshot, Consumer<LogEntryProto> logConsumer) throws IOException {
        try (AutoCloseableLock writeLock = writeLock()) {
            final List<LogSegmentPath> paths = LogSegmentPath.getLogSegmentPaths(storage);
            int i = 0;
            for (LogSegmentPath pi : paths) {
                // During the initial loading, we can only confirm the committed index based on the snapshot. This
                // means if a log segment is not kept in cache after the initial loading, later we have to load its
                // content again for updating the state machine.
                boolean keepEntryInCache = paths.size() - i++ <= cache.getMaxCachedSegments();
                try (UncheckedAutoCloseable ignored = getRaftLogMetrics().startLoadSegmentTimer()) {
                    cache.loadSegment(pi, keepEntryInCache, logConsumer);
                }
            }

            // if the largest index is smaller than the last index in snapshot, we do not load the log to avoid holes
            // between log segments. This may happen when the local I/O worker is too slow to persist log (slower than
            // committing the log and taking snapshot)
            if (!cache.isEmpty() && cache.getEndIndex() < lastIndexInSnapshot) {
                LOG.warn(
                        "End log index {} is smaller than last index in snapshot {}",
                        cache.getEndIndex(),
                        lastIndexInSnapshot);
                var unused = purgeImpl(lastIndexInSnapshot).whenComplete((purged, e) -> updatePurgeIndex(purged));
            }
        }
    }

    @Override
    public LogEntryProto get(long index) throws RaftLogIOException {
        checkLogState();
        final LogSegment segment;
        final LogRecord record;
        try (AutoCloseableLock readLock = readLock()) {
            segment = cache.getSegment(index);
            if (segment == null) {
                return null;
            }
            record = segment.getLogRecord(index);
            if (record == null) {
                return null;
            }
            final LogEntryProto entry = segment.getEntryFromCache(record.getTermIndex());
            if (entry != null) {
                getRaftLogMetrics().onRaftLogCacheHit();
                return entry;
            }
        }

        // the entry is not in the segment's cache. Load the cache without holding the lock.
        getRaftLogMetrics().onRaftLogCacheMiss();
        cacheEviction.signal();
        return segment.loadCache(record);
    }

    @Override
    public EntryWithData getEntryWithData(long index) throws RaftLogIOException {
        final LogEntryProto entry = get(index);
        if (entry == null) {
            throw new RaftLogIOException("Log entry not found: index = " + index);
        }
        if (!LogProtoUtils.isStateMachineDataEmpty(entry)) {
            return newEntryWithData(entry, null);
        }

        try {
            CompletableFuture<ByteString> future = null;
            if (stateMachine != null) {
                future = stateMachine
                        .data()
                        .read(entry, server.getTransactionContext(entry, false))
                        .exceptionally(ex -> {
                            stateMachine.event().notifyLogFailed(ex, entry);
                            throw new CompletionException(
                                    "Failed to read state machine data for log entry " + entry, ex);
                        });
            }
            return newEntryWithData(entry, future);
        } catch (Exception e) {
            final String err = getName() + ": Failed readStateMachineData for " + toLogEntryString(entry);
            LOG.error(err, e);
            throw new RaftLogIOException(err, JavaUtils.unwrapCompletionException(e));
        }
    }

    private void checkAndEvictCache() {
        if (cache.shouldEvict()) {
            try (AutoCloseableLock ignored = writeLock()) {
                cache.evictCache(
                        server.getFollowerNextIndices(),
                        fileLogWorker.getSafeCacheEvictIndex(),
                        server.getLastAppliedIndex());
            }
        }
    }

    @Override
    public TermIndex getTermIndex(long index) {
        checkLogState();
        try (AutoCloseableLock readLock = readLock()) {
            return cache.getTermIndex(index);
        }
    }

    @Override
    public LogEntryHeader[] getEntries(long startIndex, long endIndex) {
        checkLogState();
        try (AutoCloseableLock readLock = readLock()) {
            return cache.getTermIndices(startIndex, endIndex);
        }
    }

    @Override
    public TermIndex getLastEntryTermIndex() {
        checkLogState();
        try (AutoCloseableLock readLock = readLock()) {
            return cache.getLastTermIndex();
        }
    }

    @Override
    protected CompletableFuture<Long> truncateImpl(long index) {
        checkLogState();
        try (AutoCloseableLock writeLock = writeLock()) {
            SegmentedRaftLogCache.TruncationSegments ts = cache.truncate(index);
            if (ts != null) {
                Task task = fileLogWorker.truncate(ts, index);
                CompletableFuture<Long> done = task.getFuture().thenApply(end -> requireFlushIndexBelow(index, end));
                // Before the lock is free, and so before there are entries in the place of those that were cut off.
                lastTruncation = new Truncation(Math.min(index - 1, lastTruncation.flushIndexMax()), done);
                return done;
            }
        }
        return CompletableFuture.completedFuture(index);
    }

    /** The worker ignores it when files cannot be cut, and leaves the flush index where it was. */
    private Long requireFlushIndexBelow(long index, Long end) {
        Preconditions.assertTrue(
                fileLogWorker.getFlushIndex() < index, () -> getName() + ": Failed to truncate files from " + index);
        return end;
    }

    @Override
    protected CompletableFuture<Long> purgeImpl(long index) {
        try (AutoCloseableLock writeLock = writeLock()) {
            SegmentedRaftLogCache.TruncationSegments ts = cache.purge(index);
            updateSnapshotIndexFromStateMachine();
            if (ts != null) {
                LOG.info("{}: {}", getName(), ts);
                Task task = fileLogWorker.purge(ts);
                return task.getFuture();
            }
        }
        LOG.debug("{}: purge({}) found nothing to purge.", getName(), index);
        return CompletableFuture.completedFuture(index);
    }

    @Override
    protected CompletableFuture<Long> appendEntryImpl(LogEntryProto entry, TransactionContext context) {
        checkLogState();
        if (LOG.isTraceEnabled()) {
            LOG.trace("{}: appendEntry {}", getName(), LogProtoUtils.toLogEntryString(entry));
        }
        try (AutoCloseableLock writeLock = writeLock()) {
            final Timekeeper.Context appendEntryTimerContext =
                    getRaftLogMetrics().startAppendEntryTimer();
            validateLogEntry(entry);
            final LogSegment currentOpenSegment = cache.getOpenSegment();
            boolean rollOpenSegment = false;
            if (currentOpenSegment == null) {
                cache.addOpenSegment(entry.getIndex());
                fileLogWorker.startLogSegment(entry.getIndex());
            } else if (isSegmentFull(currentOpenSegment, entry)) {
                rollOpenSegment = true;
            } else {
                final TermIndex last = currentOpenSegment.getLastTermIndex();
                if (last != null && last.getTerm() != entry.getTerm()) {
                    // the term changes
                    Preconditions.assertTrue(
                            last.getTerm() < entry.getTerm(),
                            "open segment's term %s is larger than the new entry's term %s",
                            last.getTerm(),
                            entry.getTerm());
                    rollOpenSegment = true;
                }
            }

            if (rollOpenSegment) {
                cache.rollOpenSegment(true);
                fileLogWorker.rollLogSegment(currentOpenSegment);
                cacheEviction.signal();
            }

            // If the entry has state machine data, then the entry should be inserted to statemachine first and then
            // to the cache. Not following the order will leave a spurious entry in the cache.
            cache.verifyAppendEntryIndex(entry);
            CompletableFuture<Long> writeFuture =
                    fileLogWorker.writeLogEntry(entry, context).getFuture();
            if (stateMachineCachingEnabled) {
                // The stateMachineData will be cached inside the StateMachine itself.
                cache.appendEntry(
                        LogProtoUtils.removeStateMachineData(entry),
                        LogSegment.Op.WRITE_CACHE_WITH_STATE_MACHINE_CACHE);
            } else {
                cache.appendEntry(entry, LogSegment.Op.WRITE_CACHE_WITHOUT_STATE_MACHINE_CACHE);
            }
            var unused = writeFuture.whenComplete((clientReply, exception) -> appendEntryTimerContext.stop());
            return writeFuture;
        } catch (Exception e) {
            LOG.error("{}: Failed to append {}", getName(), toLogEntryString(entry), e);
            throw e;
        }
    }

    private boolean isSegmentFull(LogSegment segment, LogEntryProto entry) {
        if (segment.getTotalFileSize() >= segmentMaxSize) {
            return true;
        } else {
            final long entrySize = LogSegment.getEntrySize(entry, LogSegment.Op.CHECK_SEGMENT_FILE_FULL);
            // if entry size is greater than the max segment size, write it directly into the current segment
            return entrySize <= segmentMaxSize && segment.getTotalFileSize() + entrySize > segmentMaxSize;
        }
    }

    @Override
    public List<CompletableFuture<Long>> appendImpl(List<LogEntryProto> entries) {
        checkLogState();
        if (entries == null || entries.isEmpty()) {
            return List.of();
        }
        try (AutoCloseableLock writeLock = writeLock()) {
            final TruncateIndices ti = cache.computeTruncateIndices(server::notifyTruncatedLogEntry, entries);
            final long truncateIndex = ti.getTruncateIndex();
            final int index = ti.getArrayIndex();
            LOG.debug("truncateIndex={}, arrayIndex={}", truncateIndex, index);

            final List<CompletableFuture<Long>> futures;
            if (truncateIndex != -1) {
                futures = new ArrayList<>(entries.size() - index + 1);
                futures.add(truncate(truncateIndex));
            } else {
                futures = new ArrayList<>(entries.size() - index);
            }
            for (int i = index; i < entries.size(); i++) {
                final LogEntryProto entry = entries.get(i);
                futures.add(appendEntry(entry, server.getTransactionContext(entry, true)));
            }
            return futures;
        }
    }

    @Override
    public long getFlushIndex() {
        // The limit first: it is lifted after the flush index has fallen.
        long max = lastTruncation.flushIndexMax();
        return Math.min(max, fileLogWorker.getFlushIndex());
    }

    @Override
    public void persistMetadata(RaftStorageMetadata metadata) throws IOException {
        storage.getMetadataFile().persist(metadata);
    }

    @Override
    public RaftStorageMetadata loadMetadata() throws IOException {
        return storage.getMetadataFile().getMetadata();
    }

    @Override
    public CompletableFuture<Long> onSnapshotInstalled(long lastSnapshotIndex) {
        updateSnapshotIndex(lastSnapshotIndex);
        fileLogWorker.syncWithSnapshot(lastSnapshotIndex);
        // The worker has just forgotten all work that it had not done, cuts too.
        lastTruncation = Truncation.NONE;

        // Close open log segment if entries are already included in snapshot
        LogSegment openSegment = cache.getOpenSegment();
        if (openSegment != null && openSegment.hasEntries()) {
            if (LOG.isDebugEnabled()) {
                LOG.debug(
                        "syncWithSnapshot : Found open segment {}, with end index {}, snapshotIndex {}",
                        openSegment,
                        openSegment.getEndIndex(),
                        lastSnapshotIndex);
            }
            if (openSegment.getEndIndex() <= lastSnapshotIndex) {
                fileLogWorker.closeLogSegment(openSegment);
                cache.rollOpenSegment(false);
                cacheEviction.signal();
            }
        }
        return purgeImpl(lastSnapshotIndex).whenComplete((purged, e) -> updatePurgeIndex(purged));
    }

    @Override
    public void close() throws IOException {
        // Statehouse: this joins a thread that takes the write lock, so it must happen outside that lock.
        cacheEviction.close();
        try (AutoCloseableLock writeLock = writeLock()) {
            super.close();
            cache.close();
        }
        fileLogWorker.close();
        storage.close();
        getRaftLogMetrics().unregister();
    }

    @Override
    public String toLogEntryString(LogEntryProto logEntry) {
        return LogProtoUtils.toLogEntryString(
                logEntry, stateMachine != null ? stateMachine::toStateMachineLogEntryString : null);
    }

    public static Builder newBuilder() {
        return new Builder();
    }

    /** Takes what a log is made of. */
    public static final class Builder {
        private RaftGroupMemberId memberId;
        private RaftServer.Division server;
        private StateMachine stateMachine;
        private Consumer<LogEntryProto> notifyTruncatedLogEntry;
        private BiFunction<LogEntryProto, Boolean, TransactionContext> getTransactionContext;
        private Runnable submitUpdateCommitEvent;
        private RaftStorage storage;
        private LongSupplier snapshotIndexSupplier = () -> RaftLog.INVALID_LOG_INDEX;
        private RaftProperties properties;

        private Builder() {}

        public Builder setMemberId(RaftGroupMemberId memberId) {
            this.memberId = memberId;
            return this;
        }

        public Builder setServer(RaftServer.Division server) {
            this.server = server;
            this.stateMachine = server.getStateMachine();
            return this;
        }

        public Builder setStateMachine(StateMachine stateMachine) {
            this.stateMachine = stateMachine;
            return this;
        }

        public Builder setNotifyTruncatedLogEntry(Consumer<LogEntryProto> notifyTruncatedLogEntry) {
            this.notifyTruncatedLogEntry = notifyTruncatedLogEntry;
            return this;
        }

        public Builder setGetTransactionContext(
                BiFunction<LogEntryProto, Boolean, TransactionContext> getTransactionContext) {
            this.getTransactionContext = getTransactionContext;
            return this;
        }

        public Builder setSubmitUpdateCommitEvent(Runnable submitUpdateCommitEvent) {
            this.submitUpdateCommitEvent = submitUpdateCommitEvent;
            return this;
        }

        public Builder setStorage(RaftStorage storage) {
            this.storage = storage;
            return this;
        }

        public Builder setSnapshotIndexSupplier(LongSupplier snapshotIndexSupplier) {
            this.snapshotIndexSupplier = snapshotIndexSupplier;
            return this;
        }

        public Builder setProperties(RaftProperties properties) {
            this.properties = properties;
            return this;
        }

        public SegmentedRaftLog build() {
            return new SegmentedRaftLog(this);
        }
    }
}
