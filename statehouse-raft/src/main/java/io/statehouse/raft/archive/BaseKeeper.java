package io.statehouse.raft.archive;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when the leader uploads a base, and runs expiry afterward. {@link #run} is called by one thread. */
final class BaseKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(BaseKeeper.class);
    private static final Duration SURVEY_INTERVAL = Duration.ofHours(1);

    private final ArchiveOptions options;
    private final ArchivedMember member;
    private final ClusterArchive archive;
    private final Catalog catalog;
    private final BaseUpload upload;
    private final Expiry expiry;
    private final Runnable shipLog;
    private final Rounds bases = new Rounds();
    private final Rounds fullBases = new Rounds();
    private final Schedule surveys = new Schedule(SURVEY_INTERVAL);
    private boolean isExpiryDue;

    /** Creates a keeper that requests an immediate upload of the log and the erasures with {@code shipLog}. */
    BaseKeeper(
            ArchiveOptions options,
            ArchivedMember member,
            ClusterArchive archive,
            Catalog catalog,
            BaseUpload upload,
            Runnable shipLog) {
        this.options = options;
        this.member = member;
        this.archive = archive;
        this.catalog = catalog;
        this.upload = upload;
        this.expiry = new Expiry(archive, catalog, options.keep(), member::isLeading);
        this.shipLog = shipLog;
    }

    /** Requests a base, and returns a condition that holds once one that began after this call is complete. */
    BooleanSupplier request(boolean isFull) {
        Rounds rounds = isFull ? fullBases : bases;
        long ticket = rounds.request();
        return () -> rounds.isDone(ticket);
    }

    void run() throws IOException {
        if (!catalog.isSurveyed()) {
            surveys.expire();
        }
        surveys.runIfDue(() -> {
            catalog.survey();
            isExpiryDue = true;
        });
        try {
            takeBaseIfDue();
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            // The store may be full, and then only expiry makes room.
            try {
                expireIfDue();
            } catch (IOException also) {
                e.addSuppressed(also);
            }
            throw e;
        }
        expireIfDue();
    }

    private void takeBaseIfDue() throws IOException {
        List<Long> repairs = catalog.repairs();
        if (!repairs.isEmpty()) {
            repair(repairs);
        } else if (fullBases.isRequested()) {
            takeFullBase();
        } else if (bases.isRequested() || isBaseDue()) {
            takeBase(false);
        } else {
            return;
        }
        isExpiryDue = true;
        shipLog.run();
    }

    private void repair(List<Long> repairs) throws IOException {
        LOG.warn("a drill has found damage in the archive, taking a full base member={}", member.id());
        takeFullBase();
        // A drill replays the log between the last two bases, where the damage may be.
        takeBase(false);
        catalog.recordRepaired(repairs);
        for (long repair : repairs) {
            archive.delete(Notices.REPAIRS + Mark.sortable(repair));
        }
    }

    private void takeFullBase() throws IOException {
        fullBases.run(() -> {
            new ErasureObjects(archive).deleteDamaged();
            takeBase(true);
        });
    }

    private void takeBase(boolean isFull) throws IOException {
        bases.run(() -> upload.run(shipLog, isFull));
    }

    private void expireIfDue() throws IOException {
        if (isExpiryDue) {
            expiry.run();
            isExpiryDue = false;
        }
    }

    /** An idle cluster takes bases too. They cost little, and without them erased data would never expire. */
    private boolean isBaseDue() {
        BaseName newest = catalog.newestBase();
        if (newest == null || catalog.damage() != null) {
            return true;
        }
        if (!catalog.isExtendable(member.logStart())) {
            LOG.warn("the archive has a gap, taking a new base member={}", member.id());
            return true;
        }
        long ageMillis = Math.abs(member.clock().millis() - newest.mark().wallMillis());
        return ageMillis >= options.baseInterval().toMillis()
                || member.replica().commits().reached() - newest.mark().commit().value() >= options.baseCommits()
                || !newest.keyId().equals(options.keys().writer().id());
    }
}
