package io.statehouse.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.service.AdvertisedAddresses;
import io.statehouse.node.service.Redirects;
import io.statehouse.raft.Member;
import io.statehouse.raft.NotReady;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Clients that track the leader leave a node that awaits admission. */
class RedirectsTest {
    private static final List<Member> OTHERS = List.of(new Member("n2", "b:1", "b:2"), new Member("n3", "c:1", "c:2"));
    private static final AdvertisedAddresses ADVERTISED = new AdvertisedAddresses(Map.of("n3", "public:2"));

    @Test
    void nonMemberNamesTheOthersInTurn() {
        var joining = new FakeLog.WithoutLeader() {
            @Override
            public NotReady behind() {
                return new NotReady(NotReady.Reason.NOT_A_MEMBER, "waiting");
            }
        };
        var redirects = new Redirects(joining, OTHERS, ADVERTISED);
        for (String address : List.of("b:2", "public:2")) {
            var redirect = (ServiceException) redirects.insteadOf(Refusals.notReady("waiting"));
            assertThat(redirect.kind()).isEqualTo(ErrorKind.NOT_LEADER);
            assertThat(redirect.details()).containsEntry("leader_address", address);
        }
        var denied = Refusals.unauthenticated();
        assertThat(redirects.insteadOf(denied)).isSameAs(denied);
    }

    @Test
    void memberInAnElectionDoesNotGuess() {
        var refusal = Refusals.notReady("no leader");
        assertThat(new Redirects(new FakeLog.WithoutLeader(), OTHERS, ADVERTISED).insteadOf(refusal))
                .isSameAs(refusal);
    }
}
