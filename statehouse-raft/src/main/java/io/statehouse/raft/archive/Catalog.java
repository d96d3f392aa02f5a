package io.statehouse.raft.archive;

import io.statehouse.raft.ArchiveStatus;
import io.statehouse.statemachine.CommitTs;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a member knows about its cluster's archive, from listings and from its own uploads.
 *
 * <p>The monitor is never held during a request, so the status and the log's purge never wait for the store.
 */
final class Catalog {
    private static final Logger LOG = LoggerFactory.getLogger(Catalog.class);

    /** No entry is needed. */
    static final long NOTHING = Long.MAX_VALUE;

    private static final long NO_BASE = -2;

    private final ClusterArchive archive;
    private final ErasureObjects erasureObjects;

    // All further fields are guarded by this.
    private TreeSet<BaseName> bases = new TreeSet<>();
    private Coverage coverage = new Coverage();
    private ErasureObjects.Recorded erasures = ErasureObjects.Recorded.NONE;
    private ArchiveStatus.@Nullable BaseSummary lastBase;
    private @Nullable LogName lastObject;
    private long lastDrillMillis;
    private CommitTs expiredThrough = CommitTs.ZERO;
    private Notices notices = Notices.NONE;

    /** The last repairs that this member has completed, so that they are not repeated if their notices cannot be deleted. */
    private List<Long> repaired = List.of();

    /** The bases that this member has found to be incomplete, with the problem of each. */
    private Map<BaseName, String> incomplete = Map.of();

    /** Counts this member's changes to the bases and markers, so that a listing that began earlier does not undo one. */
    private long baseChanges;

    /** An index at or before that of the base that is being uploaded. */
    private long pendingBase = NO_BASE;

    /** Whether the bases and the log after the newest one are known. */
    private boolean isLoaded;

    /** Whether the log before the newest base is known too. */
    private boolean isSurveyed;

    Catalog(ClusterArchive archive) {
        this.archive = archive;
        this.erasureObjects = new ErasureObjects(archive);
    }

    /** Lists the bases and the markers. Throws once, after updating this object, if all bases have disappeared. */
    void refreshBases() throws IOException {
        long changes;
        synchronized (this) {
            changes = baseChanges;
        }
        List<BaseName> listed = archive.bases();
        long drill = archive.lastDrillMillis();
        long expired = archive.lastMarker(ClusterArchive.EXPIRED);
        Notices noticed = Notices.read(archive);
        ArchiveStatus.BaseSummary summary = listed.isEmpty() ? null : summaryOf(listed.getLast());
        synchronized (this) {
            lastDrillMillis = drill;
            if (changes != baseChanges) {
                return;
            }
            expiredThrough = new CommitTs(expired);
            notices = noticed;
            boolean isEmptied = listed.isEmpty() && !bases.isEmpty();
            bases = new TreeSet<>(listed);
            lastBase = summary;
            if (!bases.isEmpty()) {
                // A follower never surveys, and may start a new run at each base.
                coverage.dropBefore(bases.first().index());
            }
            if (isEmptied) {
                erasures = ErasureObjects.Recorded.NONE;
                throw new IOException("all bases have disappeared from the archive, so a new one is taken; if"
                        + " archive.url is a directory, check that its volume is mounted");
            }
        }
    }

    private ArchiveStatus.BaseSummary summaryOf(BaseName base) throws IOException {
        ArchiveStatus.BaseSummary known = lastBase();
        if (known != null && known.wallMillis() == base.mark().wallMillis()) {
            return known;
        }
        try {
            return summaryOf(base, archive.manifest(base));
        } catch (BadObjectException e) {
            // Expiry reports it. It must not stop the log's upload.
            return new ArchiveStatus.BaseSummary(
                    base.mark().commit(), base.mark().wallMillis(), 0, 0);
        }
    }

    private static ArchiveStatus.BaseSummary summaryOf(BaseName base, Manifest manifest) {
        return new ArchiveStatus.BaseSummary(
                base.mark().commit(), base.mark().wallMillis(), manifest.bytes(), manifest.sentBytes());
    }

    /** Lists the log objects after the known ones. The bases must have been listed. */
    void refreshLog() throws IOException {
        archive.listLog(lastIndex(), object -> add(object.name()));
        synchronized (this) {
            isLoaded = true;
        }
    }

    /** Lists the erasure objects after the known ones, or all of them. */
    void refreshErasures(boolean isFromStart) throws IOException {
        record(erasureObjects.find(isFromStart ? ErasureObjects.Recorded.NONE : erasures()));
    }

    /** Lists the whole log, which also finds objects that have disappeared. */
    void survey() throws IOException {
        Coverage known;
        synchronized (this) {
            known = coverage.copy();
        }
        var listed = new Coverage();
        archive.listLog(-1, object -> listed.add(object.name()));
        List<LogName> lost;
        synchronized (this) {
            // Expiry deletes a base before its log, so the entries up to the oldest base are not missed.
            lost = bases.isEmpty()
                    ? List.of()
                    : known.missingFrom(listed, bases.first().index());
            listed.addAfter(known.lastIndex(), coverage);
            coverage = listed;
            isSurveyed = true;
        }
        for (LogName entries : lost) {
            LOG.warn(
                    "log entries have disappeared from the archive; statehousectl archive status shows whether a gap remains"
                            + " first={} last={} object={}*",
                    entries.first(),
                    entries.last(),
                    archive.fullName(entries));
        }
    }

    /** Lists the log after the newest base, and surveys the whole log if an object has disappeared. */
    void confirmLog() throws IOException {
        BaseName base;
        long expected;
        synchronized (this) {
            base = newestBase();
            expected = restorableIndex();
        }
        if (base == null) {
            return;
        }
        var listed = new Coverage();
        archive.listLog(base.index(), object -> listed.add(object.name()));
        if (listed.reach(base.index()) < expected) {
            survey();
        }
    }

    synchronized void add(LogName object) {
        coverage.add(object);
        if (lastObject == null || object.last() > lastObject.last()) {
            lastObject = object;
        }
    }

    synchronized void add(BaseName base, Manifest manifest) {
        baseChanges++;
        bases.add(base);
        lastBase = summaryOf(base, manifest);
    }

    synchronized void remove(BaseName base) {
        baseChanges++;
        bases.remove(base);
    }

    /** Makes the entries after an index needed until {@link #endBase}, so that the base has its log. */
    synchronized void beginBase(long index) {
        pendingBase = index;
    }

    synchronized void endBase() {
        pendingBase = NO_BASE;
    }

    synchronized void record(ErasureObjects.Recorded recorded) {
        erasures = recorded;
    }

    synchronized void recordExpired(CommitTs through) {
        baseChanges++;
        expiredThrough = through;
    }

    synchronized void recordVersioned(boolean isVersioned) {
        baseChanges++;
        notices = new Notices(notices.failedDrillMillis(), notices.repairs(), notices.incomplete(), isVersioned);
    }

    /** Returns the drills whose damage has yet to be repaired. */
    synchronized List<Long> repairs() {
        return repaired.containsAll(notices.repairs()) ? List.of() : notices.repairs();
    }

    synchronized void recordRepaired(List<Long> repairs) {
        repaired = repairs;
    }

    /** Replaces the incomplete bases, and returns the previous ones. */
    synchronized Map<BaseName, String> recordIncomplete(Map<BaseName, String> found) {
        Map<BaseName, String> previous = incomplete;
        incomplete = Map.copyOf(found);
        return previous;
    }

    synchronized boolean isIncomplete(BaseName base) {
        return incomplete.containsKey(base);
    }

    /** Returns why the archive needs a new base before it can be trusted, or null. */
    synchronized @Nullable String damage() {
        if (!repairs().isEmpty()) {
            return "a drill has found damage; a full base is being uploaded";
        }
        String problem = bases.isEmpty() ? null : incomplete.get(bases.last());
        return problem == null ? null : problem + "; a new base is being uploaded";
    }

    /** Returns whether a restore reaches an index. */
    synchronized boolean reaches(long index) {
        return restorableIndex() >= index && damage() == null;
    }

    /** Returns the last index that the newest base and the log after it cover, or -1. */
    synchronized long restorableIndex() {
        return bases.isEmpty() ? -1 : coverage.reach(bases.last().index());
    }

    /** Returns the highest index in any object. */
    synchronized long lastIndex() {
        return Math.max(coverage.lastIndex(), restorableIndex());
    }

    /** Returns whether a log with this first index can continue the newest base. */
    synchronized boolean isExtendable(long logStart) {
        return !bases.isEmpty() && restorableIndex() + 1 >= logStart;
    }

    /** Returns the next entry to upload, or {@link #NOTHING} if no base could use it. */
    synchronized long nextIndex(long logStart) {
        if (isExtendable(logStart)) {
            return restorableIndex() + 1;
        }
        long next = coverage.reach(pendingBase) + 1;
        return pendingBase != NO_BASE && next >= logStart ? next : NOTHING;
    }

    /** Returns the first entry that the Raft log should keep, or {@link #NOTHING}. */
    synchronized long neededIndex(long logStart) {
        if (!isLoaded) {
            return logStart;
        }
        // On a follower, the last objects may belong to a base that the leader has not finished.
        long afterLast = coverage.lastIndex() + 1;
        long next = nextIndex(logStart);
        return next == NOTHING && afterLast >= logStart ? afterLast : next;
    }

    /** Returns the restorable ranges, or only the newest one until the whole log has been listed. */
    synchronized List<ArchiveStatus.Window> windows() {
        List<BaseName> known = isSurveyed || bases.isEmpty() ? List.copyOf(bases) : List.of(bases.last());
        List<BaseName> usable =
                known.stream().filter(base -> !isIncomplete(base)).toList();
        return coverage.spans(usable).stream().map(Coverage.Span::window).toList();
    }

    /** Returns the number of separate ranges of entries that are held in memory. */
    synchronized int runs() {
        return coverage.runs();
    }

    synchronized @Nullable LogName lastObject() {
        return lastObject;
    }

    /** Returns the bases, oldest first. */
    synchronized List<BaseName> bases() {
        return List.copyOf(bases);
    }

    synchronized Notices notices() {
        return notices;
    }

    synchronized @Nullable BaseName newestBase() {
        return bases.isEmpty() ? null : bases.last();
    }

    synchronized ArchiveStatus.@Nullable BaseSummary lastBase() {
        return lastBase;
    }

    synchronized ErasureObjects.Recorded erasures() {
        return erasures;
    }

    synchronized CommitTs expiredThrough() {
        return expiredThrough;
    }

    synchronized long lastDrillMillis() {
        return lastDrillMillis;
    }

    /** Called at a leader change: a follower skips the objects before the newest base, so older ranges may have holes. */
    synchronized void forgetSurvey() {
        isSurveyed = false;
    }

    synchronized boolean isSurveyed() {
        return isSurveyed;
    }
}
