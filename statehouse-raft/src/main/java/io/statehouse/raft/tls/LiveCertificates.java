package io.statehouse.raft.tls;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.proto.tls.PemException;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.StartRefusedException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Certificates that are reloaded when their files change. Each handshake uses files that were checked at most {@link
 * #CHECK_INTERVAL} earlier.
 *
 * <p>If the files are unusable, for example a new certificate with the old key, the last good ones stay in use and the
 * files are checked again later. Established connections are not affected.
 */
public final class LiveCertificates {
    /** The minimum interval between checks of the files. Only a handshake triggers a check. */
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(LiveCertificates.class);

    private final TlsFiles files;
    private final ReentrantLock checking = new ReentrantLock();
    private volatile LoadedCertificates current;
    /** The previous generation, for handshakes that started with it. */
    private volatile @Nullable LoadedCertificates previous;

    /** Guarded by {@code checking}. */
    private long checkedNanos;

    /** The last problem logged, so that each is logged only once. Guarded by {@code checking}. */
    private String lastWarning = "";

    private LiveCertificates(TlsFiles files, LoadedCertificates first) {
        this.files = files;
        this.current = first;
        this.checkedNanos = System.nanoTime();
    }

    /**
     * Loads the certificates from files.
     *
     * @throws StartRefusedException with the reason if the files are unusable
     */
    public static LiveCertificates of(TlsFiles files) {
        try {
            var first = new LiveCertificates(files, LoadedCertificates.read(files, 0));
            files.validityWarning().ifPresent(lastWarning -> LOG.warn("{}", lastWarning));
            return first;
        } catch (PemException e) {
            throw new StartRefusedException(ExitCode.BAD_CONFIGURATION, "no TLS: " + e.getMessage(), e);
        } catch (IOException | GeneralSecurityException e) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION,
                    "the certificate " + files.certificate() + " with the key " + files.key() + " cannot be used: "
                            + FileProblem.of(e),
                    e);
        }
    }

    public KeyManager keyManager() {
        return new ShownCertificates(this);
    }

    public TrustManager trustManager() {
        return new TrustedAuthorities(this);
    }

    /** Returns a context with both the key manager and the trust manager. */
    public SSLContext context() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {keyManager()}, new TrustManager[] {trustManager()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("TLS is not available", e);
        }
    }

    /** Returns the certificates for a new handshake. */
    LoadedCertificates now() {
        // One thread checks the files; the others use the current certificates without waiting.
        if (checking.tryLock()) {
            try {
                check();
            } finally {
                checking.unlock();
            }
        }
        return current;
    }

    private void check() {
        long now = System.nanoTime();
        if (now - checkedNanos < CHECK_INTERVAL.toNanos()) {
            return;
        }
        checkedNanos = now;
        try {
            if (LoadedCertificates.marks(files).equals(current.marks())) {
                return;
            }
            LoadedCertificates read = LoadedCertificates.read(files, current.generation() + 1);
            previous = current;
            current = read;
            lastWarning = "";
            LOG.info("certificates reloaded certificate={} generation={}", files.certificate(), read.generation());
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            warnOnce(FileProblem.of(e));
        }
    }

    private void warnOnce(String reason) {
        if (!reason.equals(lastWarning)) {
            lastWarning = reason;
            LOG.warn(
                    "the changed certificates cannot be used; keeping the previous ones certificate={} reason={}",
                    files.certificate(),
                    reason);
        }
    }

    /** Returns the generation that a handshake started with, or null if it is no longer kept. */
    @Nullable
    LoadedCertificates of(long generation) {
        LoadedCertificates before = previous;
        if (current.generation() == generation) {
            return current;
        }
        return before != null && before.generation() == generation ? before : null;
    }
}
