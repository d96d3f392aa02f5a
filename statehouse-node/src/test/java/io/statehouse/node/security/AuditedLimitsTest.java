package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.HistoryServiceGrpc;
import io.statehouse.proto.v1.NamespaceQuota;
import io.statehouse.proto.v1.QuotaServiceGrpc;
import io.statehouse.proto.v1.RetentionPolicy;
import io.statehouse.proto.v1.SetQuotaRequest;
import io.statehouse.proto.v1.SetRetentionRequest;
import io.statehouse.statemachine.Grant;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class AuditedLimitsTest {
    @Test
    void theAuditNamesNewLimitsWithTheirNamespace() {
        var audited = new ListAppender<ILoggingEvent>();
        audited.start();
        var log = (Logger) LoggerFactory.getLogger("statehouse.audit");
        log.addAppender(audited);
        log.setLevel(Level.INFO);
        try (var node = new SecuredNode()) {
            var root =
                    node.as(node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, Grant.EVERYWHERE));
            var unusedRetention = HistoryServiceGrpc.newBlockingStub(root)
                    .setRetention(SetRetentionRequest.newBuilder()
                            .setNamespace("builds")
                            .setPolicy(RetentionPolicy.newBuilder()
                                    .setMaxAgeMs(1)
                                    .setMaxCommits(2)
                                    .setKeepVersions(3))
                            .setTxnId("retention")
                            .build());
            var unusedQuota = QuotaServiceGrpc.newBlockingStub(root)
                    .setQuota(SetQuotaRequest.newBuilder()
                            .setNamespace("builds")
                            .setQuota(NamespaceQuota.newBuilder()
                                    .setBytesMax(1)
                                    .setAgentsMax(2)
                                    .setOperationsPerSecondMax(3))
                            .setTxnId("quota")
                            .build());
        } finally {
            log.setLevel(null);
            log.detachAppender(audited);
        }

        assertThat(audited.list.stream().map(ILoggingEvent::getFormattedMessage))
                .anyMatch(line -> line.endsWith(" namespace=builds max_age_ms=1 max_commits=2 keep_versions=3"))
                .anyMatch(line ->
                        line.endsWith(" namespace=builds bytes_max=1 agents_max=2 operations_per_second_max=3"));
    }
}
