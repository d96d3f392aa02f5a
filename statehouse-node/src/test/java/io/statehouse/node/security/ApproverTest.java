package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.node.caller.CommitSource;
import io.statehouse.proto.v1.AccessGrant;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.Origin;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ApproverTest {
    private static final AccessGrant REFUNDS = SecuredNode.grant(AccessRole.ACCESS_ROLE_APPROVER, "shop").toBuilder()
            .addTools("refund")
            .build();

    private final SecuredNode node = new SecuredNode();
    private final ShopCaller agent = caller("agent", SecuredNode.grant(AccessRole.ACCESS_ROLE_WRITER, "shop"));

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void approverDecidesAndSettlesOnlyItsTools() {
        ShopCaller desk = caller("desk", REFUNDS, SecuredNode.grant(AccessRole.ACCESS_ROLE_APPROVER, "elsewhere"));
        agent.prepare("a", "refund");
        agent.prepare("b", "wire");

        assertThat(desk.own().getToken().getGrants(0)).isEqualTo(REFUNDS);
        assertThat(desk.approve("a", "Dana")).contains("'by':'Dana','token':'desk'");
        assertThat(desk.settle("a", "Dana")).contains("'reconciled_by':'Dana'");
        assertThat(desk.score("a", "Dana")).contains("'sequence':1");
        assertThatThrownBy(() -> desk.approve("b", "Dana")).hasMessageContainingAll("PERMISSION_DENIED", "tool wire");
        assertThatThrownBy(() -> desk.settle("b", "Dana")).hasMessageContainingAll("PERMISSION_DENIED", "tool wire");
    }

    @Test
    void writerWithALimitedGrantStillSettlesEveryTool() {
        ShopCaller both = caller("both", REFUNDS, SecuredNode.grant(AccessRole.ACCESS_ROLE_WRITER, "shop"));
        agent.prepare("b", "wire");

        assertThat(both.settle("b", "Dana")).contains("'status':'failed'");
        assertThatThrownBy(() -> both.approve("b", "Dana")).hasMessageContaining("tool wire");
    }

    @Test
    void approverCannotWriteThroughItsMethods() {
        // The second grant gets its commits past admission.
        ShopCaller desk = caller("desk", REFUNDS, SecuredNode.grant(AccessRole.ACCESS_ROLE_WRITER, "elsewhere"));
        agent.prepare("a", "refund");
        var labeled = Origin.newBuilder();
        labeled.addLabelsBuilder().setName(CommitSource.METHOD_LABEL).setValue("approval.decide");

        assertThatThrownBy(
                        () -> desk.call(
                                "tools.reconcile",
                                "{'key':'a','outcome':'failed','record':{'session_id':'a','events':[{'key':'k','type':'note'}]}}"))
                .hasMessageContaining("does not grant writer");
        assertThatThrownBy(() -> desk.score("no-such-session", "Dana")).hasMessageContaining("NOT_FOUND");
        assertThatThrownBy(() -> desk.put("@decisions", labeled)).hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> desk.with("statehouse-forwarded", "n2").put("@decisions", labeled))
                .hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> caller("only", REFUNDS)
                        .with("statehouse-forwarding-key", "0".repeat(16))
                        .put("@decisions", labeled))
                .hasMessageContaining("forwarding key");
    }

    @Test
    void refusalNamesTheRoleThatWouldSuffice() {
        ShopCaller desk = caller("desk", REFUNDS);

        assertThatThrownBy(() -> desk.call("holds.set", "{}")).hasMessageContaining("does not grant operator in shop");
        assertThatThrownBy(() -> desk.call("runs.cancel", "{}")).hasMessageContaining("does not grant writer in shop");
    }

    @Test
    void toolsCannotLimitAnotherRole() {
        assertThatThrownBy(() -> caller(
                        "ops",
                        REFUNDS.toBuilder()
                                .setRole(AccessRole.ACCESS_ROLE_OPERATOR)
                                .build()))
                .hasMessageContaining("can limit only the approver role");
    }

    @Test
    void noNameIsReservedWithoutSignIn() {
        agent.prepare("a", "refund");

        assertThat(agent.settle("a", "oidc:dana")).contains("'reconciled_by':'oidc:dana'");
    }

    private ShopCaller caller(String name, AccessGrant... grants) {
        return ShopCaller.of(node.as(""), node.token(SecuredNode.BOOTSTRAP, name, List.of(grants)));
    }
}
