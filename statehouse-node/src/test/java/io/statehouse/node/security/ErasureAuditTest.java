package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.EraseRequest;
import io.statehouse.proto.v1.ErasureServiceGrpc;
import io.statehouse.proto.v1.ErasureTarget;
import io.statehouse.proto.v1.FindTextRequest;
import io.statehouse.proto.v1.ListErasuresRequest;
import io.statehouse.statemachine.Grant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ErasureAuditTest {
    private static final EraseRequest REQUEST = EraseRequest.newBuilder()
            .setNamespace("shop")
            .addTargets(
                    ErasureTarget.newBuilder().setKind(ErasureTarget.Kind.AGENT).setAgentId("secret-person"))
            .setReason("request 4411")
            .setTxnId("erase")
            .build();

    @Test
    void erasureNeedsAnOperatorAndIsAuditedWithoutNames() {
        var logged = new ListAppender<ILoggingEvent>();
        logged.start();
        var audit = (Logger) LoggerFactory.getLogger("statehouse.audit");
        var root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        List.of(audit, root).forEach(log -> log.addAppender(logged));
        audit.setLevel(Level.INFO);
        try (var node = new SecuredNode()) {
            String admin = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, Grant.EVERYWHERE);
            var operator = ErasureServiceGrpc.newBlockingStub(
                    node.as(node.token(admin, "privacy", AccessRole.ACCESS_ROLE_OPERATOR, "shop")));
            var writer = ErasureServiceGrpc.newBlockingStub(
                    node.as(node.token(admin, "app", AccessRole.ACCESS_ROLE_WRITER, "shop")));
            var other = ErasureServiceGrpc.newBlockingStub(
                    node.as(node.token(admin, "other", AccessRole.ACCESS_ROLE_OPERATOR, "other")));
            var find = FindTextRequest.newBuilder()
                    .setNamespace("shop")
                    .setText("secret-text")
                    .build();

            assertThatThrownBy(() -> writer.erase(REQUEST)).hasMessageContaining("PERMISSION_DENIED");
            assertThatThrownBy(() -> writer.findText(find)).hasMessageContaining("PERMISSION_DENIED");
            assertThatThrownBy(() -> other.erase(REQUEST)).hasMessageContaining("PERMISSION_DENIED");
            assertThat(operator.findText(find).getDone()).isTrue();
            assertThat(operator.erase(REQUEST).getReceipt().getActor()).isEqualTo("privacy");
            assertThat(operator.erase(REQUEST).getReceipt().getNumber()).isEqualTo(1);
            assertThatThrownBy(() -> other.listErasures(ListErasuresRequest.newBuilder()
                            .setNamespace("other")
                            .setNumber(1)
                            .build()))
                    .hasMessageContaining("NOT_FOUND");
        } finally {
            audit.setLevel(null);
            List.of(audit, root).forEach(log -> log.detachAppender(logged));
        }

        assertThat(logged.list.stream().map(ILoggingEvent::getFormattedMessage))
                .anyMatch(line -> line.contains("privacy")
                        && line.contains(" namespace=shop targets=1 names=false reason=request"))
                .noneMatch(line -> line.contains("secret-"));
    }
}
