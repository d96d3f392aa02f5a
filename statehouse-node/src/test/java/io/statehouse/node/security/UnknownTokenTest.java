package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.statehouse.node.caller.AccessPolicy.Arrival;
import io.statehouse.node.caller.Trace;
import io.statehouse.node.error.ServiceException;
import io.statehouse.raft.LogException;
import io.statehouse.raft.NotReady;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.TreeStore;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node that has not replayed its log must not tell a client that a valid token is invalid. */
class UnknownTokenTest {
    private static final String TOKEN = "Bearer sh1.worker." + "a".repeat(43);

    @ParameterizedTest
    @EnumSource(names = {"NO_LEADER", "NO_MAJORITY", "CATCHING_UP"})
    void isRetryableWhileTheNodeMayBeBehind(NotReady.Reason reason) throws IOException {
        TokenPolicy policy = policy(new NotReady(reason, "not ready"));

        assertThatExceptionOfType(LogException.Unavailable.class).isThrownBy(() -> policy.admit(commit(TOKEN)));
        assertThatExceptionOfType(ServiceException.class).isThrownBy(() -> policy.admit(commit(null)));
    }

    @Test
    void isFinalOnAReadyNode() throws IOException {
        TokenPolicy policy = policy(null);

        assertThatExceptionOfType(ServiceException.class)
                .isThrownBy(() -> policy.admit(commit(TOKEN)))
                .withMessageContaining("the token is missing or invalid");
    }

    private static Arrival commit(@Nullable String authorization) {
        return new Arrival("statehouse.v1.StatehouseService/Commit", authorization, "/127.0.0.1:1", Trace.NONE);
    }

    @SuppressWarnings("unchecked") // The only call with an argument is query.
    private static TokenPolicy policy(@Nullable NotReady state) throws IOException {
        var empty = StateMachine.open(new TreeStore(), Limits.DEFAULT);
        var log = (ReplicatedLog) Proxy.newProxyInstance(
                ReplicatedLog.class.getClassLoader(),
                new Class<?>[] {ReplicatedLog.class},
                (proxy, method, arguments) -> method.getName().equals("notReady")
                        ? state
                        : ((Function<StateMachine, ?>) arguments[0]).apply(empty));
        var policy = new TokenPolicy(log, "", ConfiguredAdmin.NONE, false, Clock.systemUTC(), null, null);
        policy.start();
        return policy;
    }
}
