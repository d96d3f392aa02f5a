package io.statehouse.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.tls.MemberTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class IdentityLinkTest {
    /** As one with TLS does to one without. */
    @Test
    void aMemberThatAlwaysClosesTheConnectionIsNamedOnce() throws Exception {
        var said = new ListAppender<ILoggingEvent>();
        said.start();
        var logger = (Logger) LoggerFactory.getLogger(IdentityLink.class);
        logger.addAppender(said);
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var closing = new Thread(() -> closeAll(server), "closing");
            closing.start();
            var link = new IdentityLink(MemberTls.NONE);
            var member = new Member("n2", "127.0.0.1:" + server.getLocalPort(), "127.0.0.1:1");

            for (int time = 1; time < IdentityLink.CLOSINGS_MIN; time++) {
                assertThat(link.query(member)).isNull();
            }
            assertThat(said.list).isEmpty();
            for (int time = 0; time < IdentityLink.CLOSINGS_MIN; time++) {
                assertThat(link.query(member)).isNull();
            }

            // Behind a port that Docker forwards, a node that starts does the same.
            assertThatThrownBy(() -> link.queryNewcomer(member))
                    .isInstanceOfSatisfying(
                            LogException.ChangeRefused.class,
                            refused -> assertThat(refused.reason()).isEqualTo(LogException.Reason.SUSPECT_ADDRESS));
            assertThat(said.list)
                    .singleElement()
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .asString()
                    .contains("member n2", "or it uses TLS between members (raft.tls.cert)");
        } finally {
            logger.detachAppender(said);
        }
    }

    /** It would be told that it belongs to another cluster, and whoever lets it in would not wait for it. */
    @Test
    void aNewMemberThatHasNotFoundItsClusterYetMayBeAskedAgain() throws Exception {
        var self = new Member("n2", "127.0.0.1:" + RatisMember.freePort(), "127.0.0.1:1");
        byte[] answer = IdentityText.encode(NodeIdentity.fresh("n2", UUID.randomUUID()), Set.of());
        try (var port = IdentityLink.FormingPort.open(self, MemberTls.NONE, () -> answer)) {
            var member = new Member("n2", "127.0.0.1:" + port.number(), "127.0.0.1:1");

            assertThatThrownBy(() -> new IdentityLink(MemberTls.NONE).queryNewcomer(member))
                    .isInstanceOfSatisfying(
                            LogException.ChangeRefused.class,
                            refused -> assertThat(refused.reason()).isEqualTo(LogException.Reason.UNREACHABLE));
        }
    }

    private static void closeAll(ServerSocket server) {
        try {
            while (true) {
                server.accept().close();
            }
        } catch (IOException e) {
            // The test is over.
            return;
        }
    }
}
