package io.statehouse.node.security;

import io.statehouse.node.audit.AuditFile;
import io.statehouse.node.audit.AuditPlace;
import io.statehouse.node.audit.AuditStream;
import io.statehouse.node.audit.AuditWriter;
import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.Subject;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.address.HostPort;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.TxnId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records administrative and denied calls in the audit log, never including a value, a key or a token.
 *
 * <p>Every call that may change something gets its own line. A denied caller can retry without limit, so repeated
 * denials get one line at first and later another with their count. The number of distinct denials tracked is bounded.
 * Repeated reads are aggregated in the same way.
 */
final class AuditLog {
    private static final Logger LOG = LoggerFactory.getLogger("statehouse.audit");

    /** Repeated calls within this window are aggregated. */
    static final Duration WINDOW = Duration.ofSeconds(10);

    /** Maximum number of distinct denials tracked in a window; further ones share one counter. */
    static final int DENIED_MAX = 256;

    private static final int TXN_ID_CHARS_MAX = 128;

    /** Keeps an entry well within the line limit of the audit files. */
    private static final int SUBJECT_CHARS_MAX = 6 << 10;

    private static final String MORE = "more than " + DENIED_MAX + " kinds";

    private static final CompletableFuture<Void> WRITTEN = CompletableFuture.completedFuture(null);

    private final Consumer<String> admitted;
    private final Consumer<String> refused;
    private final LongSupplier nanoTime;

    /** Null until {@link #keep} is called, and always null if there is no on-disk audit log. */
    private volatile @Nullable Kept kept;

    /** Denials in their current window, oldest first. Guarded by this. */
    private final Map<String, Repeated> denied = new LinkedHashMap<>();

    private static final class Repeated {
        private final long sinceNanos;

        /** Completes when the line for the first occurrence is written. */
        private final CompletableFuture<Void> written;

        private long left;

        Repeated(long sinceNanos, CompletableFuture<Void> written) {
            this.sinceNanos = sinceNanos;
            this.written = written;
        }
    }

    private record Kept(AuditWriter admitted, AuditFile denied) {}

    /** Reads in their current window, oldest first. Guarded by this. */
    private final Map<String, Repeated> read = new LinkedHashMap<>();

    AuditLog() {
        this(LOG::info, LOG::warn, System::nanoTime);
    }

    /** Creates an audit log that sends its lines to the given consumers instead of the logger. */
    AuditLog(Consumer<String> admitted, Consumer<String> refused, LongSupplier nanoTime) {
        this.admitted = admitted;
        this.refused = refused;
        this.nanoTime = nanoTime;
    }

    /** Starts also writing lines to hash-chained files on disk. */
    void keep(AuditPlace place, InstantSource clock) throws IOException {
        kept = new Kept(
                new AuditWriter(AuditFile.open(place, AuditStream.ADMITTED, clock)),
                AuditFile.open(place, AuditStream.DENIED, clock));
    }

    /** Flushes pending counts and closes the files. Later audited calls fail, because they cannot be recorded. */
    void close() {
        flush(Duration.ZERO);
        Kept open = kept;
        if (open != null) {
            try {
                open.admitted.close();
            } finally {
                open.denied.close();
            }
        }
    }

    /**
     * Records an admitted call, which may proceed only when the future completes and the line is durable. Fails with a
     * {@link io.statehouse.node.error.ServiceException} if the line cannot be stored.
     *
     * @param isRead whether the call changes nothing; repeated reads get one line, and later another with their count
     */
    CompletableFuture<Void> admitted(String who, AccessPolicy.Arrival arrival, boolean isRead) {
        String line = "admitted who=" + printable(who) + " rpc=" + arrival.rpc() + " peer=" + arrival.peer() + " trace="
                + arrival.trace();
        if (!isRead) {
            return admit(line);
        }
        String what =
                "who=" + printable(who) + " rpc=" + arrival.rpc() + " peer=" + HostPort.withoutPort(arrival.peer());
        synchronized (this) {
            Repeated known = read.get(what);
            if (known == null && read.size() >= DENIED_MAX) {
                return admit(line);
            }
            if (known == null) {
                known = new Repeated(nanoTime.getAsLong(), admit(line));
                read.put(what, known);
                forgetUnwritten(what, known);
            } else {
                known.left++;
            }
            return known.written;
        }
    }

    /** Drops the entry if its write fails, so that the next read retries; the disk may have recovered. */
    private void forgetUnwritten(String what, Repeated known) {
        var _ = known.written.exceptionally(failure -> {
            synchronized (this) {
                read.remove(what, known);
            }
            return null;
        });
    }

    /** Records a parsed administrative request with its transaction id and what it changes. Completes when durable. */
    CompletableFuture<Void> administered(
            String who, AccessPolicy.Arrival arrival, @Nullable TxnId id, Subject subject) {
        String text = subject.text();
        return admit("administered who=" + printable(who) + " rpc=" + arrival.rpc()
                + (id == null ? "" : " txn=" + shortened(id)) + " trace=" + arrival.trace() + " "
                + (text.length() <= SUBJECT_CHARS_MAX ? text : text.substring(0, SUBJECT_CHARS_MAX) + "..."));
    }

    private CompletableFuture<Void> admit(String line) {
        Kept open = kept;
        if (open == null) {
            admitted.accept(line);
            return WRITTEN;
        }
        return open.admitted
                .write(line)
                .thenAccept(place -> admitted.accept(line + " " + place))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(unaudited(failure)));
    }

    private static Throwable unaudited(Throwable failure) {
        return Refusals.unwrap(failure) instanceof UncheckedIOException disk ? Refusals.unaudited(disk) : failure;
    }

    /** Records a denial. A write failure is only logged, because the call is denied either way. */
    private void refuse(String line) {
        Kept open = kept;
        if (open == null) {
            refused.accept(line);
            return;
        }
        try {
            refused.accept(line + " " + open.denied.append(line));
        } catch (UncheckedIOException e) {
            refused.accept(line + " kept=no");
            LOG.error("cannot write a denied call to the audit file; it is only in this log", e);
        }
    }

    /** Records a denied call. The peer's port is omitted, because each repetition may use a different one. */
    void denied(String who, AccessPolicy.Arrival arrival, String missing, AccessPolicy.About about) {
        String what = "who=" + printable(who) + " rpc=" + arrival.rpc() + " peer="
                + HostPort.withoutPort(arrival.peer()) + " missing=\"" + printable(missing) + "\"";
        if (isFirst(what)) {
            refuse("denied " + what + describe(about) + " trace=" + arrival.trace());
        }
    }

    /**
     * Describes the transaction id and key of the first denial in a group. The key is hashed, so that a known key can
     * be searched for but the log does not reveal keys.
     */
    private static String describe(AccessPolicy.About about) {
        TxnId id = about.txnId();
        Key key = about.key();
        return (id == null ? "" : " txn=" + shortened(id)) + (key == null ? "" : " key_sha256=" + Subject.hashOf(key));
    }

    /** Sanitizes and truncates an id, which has not been validated yet. */
    private static String shortened(TxnId id) {
        String text = printable(id.value()).replace(' ', '?');
        return text.length() <= TXN_ID_CHARS_MAX ? text : text.substring(0, TXN_ID_CHARS_MAX);
    }

    private synchronized boolean isFirst(String what) {
        Repeated known = denied.get(what);
        if (known == null && denied.size() >= DENIED_MAX) {
            denied.computeIfAbsent(MORE, more -> new Repeated(nanoTime.getAsLong(), WRITTEN)).left++;
            return false;
        }
        if (known == null) {
            denied.put(what, new Repeated(nanoTime.getAsLong(), WRITTEN));
            return true;
        }
        known.left++;
        return false;
    }

    /** Writes the counts whose window has ended. Called by a timer. */
    void flush() {
        flush(WINDOW);
    }

    private synchronized void flush(Duration window) {
        flush(denied, window, what -> refuse("denied again " + what));
        flush(read, window, what -> {
            var _ = admit("admitted again " + what);
        });
    }

    private void flush(Map<String, Repeated> repeated, Duration window, Consumer<String> line) {
        long now = nanoTime.getAsLong();
        for (Iterator<Map.Entry<String, Repeated>> all = repeated.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<String, Repeated> one = all.next();
            if (now - one.getValue().sinceNanos < window.toNanos()) {
                return;
            }
            all.remove();
            if (one.getValue().left > 0) {
                line.accept("times=" + one.getValue().left + " " + one.getKey());
            }
        }
    }

    /**
     * Replaces unprintable characters and quotes, because a namespace may contain anything and must not break the line.
     */
    private static String printable(String text) {
        return text.isEmpty() ? "nobody" : text.replaceAll("[^\\x20-\\x21\\x23-\\x7e]", "?");
    }
}
