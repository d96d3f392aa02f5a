package io.statehouse.cluster.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Certificates;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.tls.MemberTls;
import io.statehouse.raft.tls.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Members that are set up for different connections would wait for each other for ever; the log says why, in one line. */
@Tag("cluster")
class MemberTlsMistakesTest {
    private static final Logger LOGGER =
            (Logger) LoggerFactory.getLogger(DiskGuard.class.getPackageName() + ".IdentityLink");

    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    private static Path directory;

    private static Certificates ours;
    private static Certificates theirs;

    private final ListAppender<ILoggingEvent> said = new ListAppender<>();

    @BeforeAll
    static void make() {
        ours = Certificates.in(directory.resolve("ours")).node("n1").node("n2").expired("old");
        theirs = Certificates.in(directory.resolve("theirs")).node("n2");
    }

    @BeforeEach
    void listen() {
        said.start();
        LOGGER.addAppender(said);
    }

    @AfterEach
    void stopListening() {
        LOGGER.detachAppender(said);
    }

    private static MemberTls tls(Certificates by, String name) {
        return MemberTls.of(new TlsFiles(by.certificate(name), by.key(name), by.authority()));
    }

    /** What the log of one member says after it has asked another who it is. */
    private void says(MemberTls asks, MemberTls answers, String... words) throws IOException {
        said.list.clear();
        var server = answers.guard(answers.server(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
                .build()
                .start();
        try {
            var member = new Member("n2", "127.0.0.1:" + server.getPort(), "127.0.0.1:1");

            // Members ask again until they are answered, and the first time may take too long.
            Await.until("the log says why", SOON, () -> {
                assertThat(DiskGuard.identityOf(member, asks)).isNull();
                return !said.list.isEmpty();
            });

            assertThat(said.list)
                    .singleElement()
                    .satisfies(event -> assertThat(event.getFormattedMessage())
                            .startsWith("member n2 cannot be reached at " + member.raftAddress() + ": ")
                            .contains(words)
                            .hasLineCount(1));
            Await.until("who lets it in is told that it does not help to wait", SOON, () -> {
                LogException.ChangeRefused refused = refusal(member, asks);
                return refused.reason() == LogException.Reason.MISCONNECTED
                        && Stream.of(words).allMatch(String.valueOf(refused.getMessage())::contains);
            });
        } finally {
            server.shutdownNow();
        }
    }

    private static LogException.ChangeRefused refusal(Member member, MemberTls asks) {
        return assertThatExceptionOfType(LogException.ChangeRefused.class)
                .isThrownBy(() -> DiskGuard.identityOfNewcomer(member, asks))
                .actual();
    }

    @Test
    void theOtherHasNoTls() throws IOException {
        says(tls(ours, "n1"), MemberTls.NONE, "does not use TLS on this port");
    }

    @Test
    void certificatesOfDifferentAuthorities() throws IOException {
        says(tls(ours, "n1"), tls(theirs, "n2"), "signed by an untrusted CA", "raft.tls.ca");
    }

    @Test
    void aCertificateThatHasExpired() throws IOException {
        says(tls(ours, "n1"), tls(ours, "old"), "expired");
        says(tls(ours, "old"), tls(ours, "n2"), "rejected the certificate", "raft.tls.cert and raft.tls.key");
    }
}
