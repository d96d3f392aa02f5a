package io.statehouse.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.caller.Subject;
import io.statehouse.raft.Member;
import io.statehouse.raft.MembershipChange;
import org.junit.jupiter.api.Test;

class MembershipSubjectTest {
    @Test
    void membersAreNamed() {
        var n4 = new Member("n4", "h4:1", "h4:2");

        assertThat(ClusterService.subject(new MembershipChange.Replace("n1", n4))
                        .text())
                .isEqualTo("replaced=n1 by=n4");
        assertThat(ClusterService.subject(new MembershipChange.Add(n4)).text()).isEqualTo("added=n4");
        assertThat(ClusterService.subject(new MembershipChange.Remove("n1")).text())
                .isEqualTo("removed=n1");
        assertThat(Subject.leader("").text()).isEqualTo("leader=any");
    }
}
