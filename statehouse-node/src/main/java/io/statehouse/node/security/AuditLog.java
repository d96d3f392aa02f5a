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
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.TxnId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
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
 * Writes the audit: administrative calls and refused ones, never with a value, a key or a token.
 *
 * <p>Each call that may change something gets a line. A denied caller can repeat its call without limit, so repetitions get one
 * line and later another that counts them; the number of calls that are counted apart is bounded. The same holds for repeated
 * reads.
 */
final class AuditLog {
    private static final Logger LOG = LoggerFactory.getLogger("statehouse.audit");

    /** Repetitions within so long are one line. */
    static final Duration WINDOW = Duration.ofSeconds(10);

    /** So many things denied are told apart within a window; those beyond are counted together. */
    static final int DENIED_MAX = 256;

    private static final int TXN_ID_CHARS_MAX = 128;

    /** Well within a line of the files. */
    private static final int SUBJECT_CHARS_MAX = 6 << 10;

    private static final String MORE = "more than " + DENIED_MAX + " kinds";

    private static final CompletableFuture<Void> WRITTEN = CompletableFuture.completedFuture(null);

    private final Consumer<String> admitted;
    private final Consumer<String> refused;
    private final LongSupplier nanoTime;

    /** Null until {@link #keep}, and where nothing is on a disk. */
    private volatile @Nullable Kept kept;

    /** What was denied in its window, the oldest first. Guarded by this. */
    private final Map<String, Repeated> denied = new LinkedHashMap<>();

    private static final class Repeated {
        private final long sinceNanos;

        /** Completes when the first of them is written down. */
        private final CompletableFuture<Void> written;

        private long left;

        Repeated(long sinceNanos, CompletableFuture<Void> written) {
            this.sinceNanos = sinceNanos;
            this.written = written;
        }
    }

    private record Kept(AuditWriter admitted, AuditFile denied) {}

    /** What was read by whom in its window, the oldest first. Guarded by this. */
    private final Map<String, Repeated> read = new LinkedHashMap<>();

    AuditLog() {
        this(LOG::info, LOG::warn, System::nanoTime);
    }

    /** One that writes its lines elsewhere. */
    AuditLog(Consumer<String> admitted, Consumer<String> refused, LongSupplier nanoTime) {
        this.admitted = admitted;
        this.refused = refused;
        this.nanoTime = nanoTime;
    }

    /** From now on lines are kept on the disk too, each bound to those before it. */
    void keep(AuditPlace place, InstantSource clock) throws IOException {
        kept = new Kept(
                new AuditWriter(AuditFile.open(place, AuditStream.ADMITTED, clock)),
                AuditFile.open(place, AuditStream.DENIED, clock));
    }

    /** Writes down what is still held back. What is admitted afterwards is refused, as it cannot be written down. */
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
     * Completes when the line would survive the end of the machine: only then may be done what it is about. Fails with a
     * {@link io.statehouse.node.error.ServiceException} when it would not.
     *
     * @param isRead whether it changes nothing: repeated reads get one line, and later another that counts them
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

    /** The next one is tried anew, for the disk may be well again. */
    private void forgetUnwritten(String what, Repeated known) {
        var unused = known.written.exceptionally(failure -> {
            synchronized (this) {
                read.remove(what, known);
            }
            return null;
        });
    }

    /** The same of a request that has been read: under which id it is done, and what it changes. */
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

    /** What is denied is denied, whether it could be written down or not. */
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

    /** Each call may come from another port, which is therefore not told. */
    void denied(String who, AccessPolicy.Arrival arrival, String missing, AccessPolicy.About about) {
        String what = "who=" + printable(who) + " rpc=" + arrival.rpc() + " peer="
                + HostPort.withoutPort(arrival.peer()) + " missing=\"" + printable(missing) + "\"";
        if (isFirst(what)) {
            refuse("denied " + what + describe(about) + " trace=" + arrival.trace());
        }
    }

    /** The id and the key of the first of those that are counted together. Keys are hashed: a known key can be found, none can be read. */
    private static String describe(AccessPolicy.About about) {
        TxnId id = about.txnId();
        Key key = about.key();
        return (id == null ? "" : " txn=" + shortened(id)) + (key == null ? "" : " key_sha256=" + sha256(key));
    }

    private static String sha256(Key key) {
        String text = key.agent().namespace() + "\n" + key.agent().id() + "\n" + key.name();
        return HexFormat.of().formatHex(Sha256.of(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** It was not looked at yet. */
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

    /** Writes down what was held back and is over its window; a timer calls it. */
    void flush() {
        flush(WINDOW);
    }

    private synchronized void flush(Duration window) {
        flush(denied, window, what -> refuse("denied again " + what));
        flush(read, window, what -> {
            var unused = admit("admitted again " + what);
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

    /** A namespace may hold anything; a line must stay a line. */
    private static String printable(String text) {
        return text.isEmpty() ? "nobody" : text.replaceAll("[^\\x20-\\x21\\x23-\\x7e]", "?");
    }
}
