package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CreateToken;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member below level 13 would halt on the approver role, and would ignore a grant's tools. */
class TokenLevelTest {
    @Test
    void approversAndGrantsWithToolsNeedLevel13() {
        assertThat(levelOf(new Grant(Role.APPROVER, "shop"))).isEqualTo(13);
        assertThat(levelOf(new Grant(Role.WRITER, "shop", List.of("refund")))).isEqualTo(13);
        assertThat(levelOf(new Grant(Role.WRITER, "shop"))).isEqualTo(1);
    }

    private static int levelOf(Grant grant) {
        var token = new AccessToken("desk", "5e".repeat(32), List.of(grant), "root", 0, 0);
        return new CreateToken(new TxnId("create"), token).featureLevel();
    }
}
