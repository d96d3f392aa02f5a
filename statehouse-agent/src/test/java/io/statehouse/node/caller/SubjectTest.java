package io.statehouse.node.caller;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

class SubjectTest {
    private static final AccessToken CI = new AccessToken(
            "ci",
            "5ec2e7".repeat(10),
            List.of(new Grant(Role.WRITER, "builds"), new Grant(Role.READER, "*")),
            "root",
            1_800_000_000_000L,
            0);

    @Test
    void aTokenIsNamedWithItsGrantsAndWithoutItsSecret() {
        assertThat(Subject.made(CI).text())
                .isEqualTo("token=ci grants=writer:builds,reader:* expires=2027-01-15T08:00:00Z");
        assertThat(Subject.revoked("ci", CI).text()).isEqualTo("token=ci revoked_grants=writer:builds,reader:*");
        assertThat(Subject.revoked("ci", null).text()).isEqualTo("token=ci revoked_grants=none");
        assertThat(Subject.expired(CI).text()).isEqualTo("expired_token=ci grants=writer:builds,reader:*");
    }

    /** Else a namespace could say that something else was done. */
    @Test
    void aNamespaceStaysOneWordWhateverItIsCalled() {
        assertThat(Subject.of("namespace", "a b,\"é\n").and("max_age_ms", 0).text())
                .isEqualTo("namespace=a\\u0020b\\u002c\\u0022\\u00e9\\u000a max_age_ms=0");
    }
}
