package io.statehouse.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.rebuild.Rebuild;
import io.statehouse.statemachine.state.ErasureReceipt;
import io.statehouse.statemachine.storage.TreeStore;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A restore knows which erasures cannot find their keys, because the horizon had dropped the names. */
class IncompleteErasureTest extends HorizonSession {
    @Test
    void erasureIsIncompleteOnlyIfTheHorizonAdvancedSinceTheBackup() {
        Key other = ErasureSession.ADA.key("other");
        session.put(NOTE, "first");
        session.put(other, "second");
        StateMachine older = backup();
        ErasureReceipt early = erase(other);
        delete(NOTE);
        pass(3);
        pass(3);
        StateMachine newer = backup();
        ErasureReceipt late = erase(NOTE);
        List<ErasureReceipt> list = List.of(early, late);

        assertThat(OfflineErasure.incomplete(older, list)).containsExactly(late);
        assertThat(OfflineErasure.incomplete(newer, list)).isEmpty();
    }

    private ErasureReceipt erase(Key key) {
        return session.erase(true, ErasureTarget.key(key.agent().id(), key.name()));
    }

    private StateMachine backup() {
        var copy = new TreeStore();
        assertThat(Rebuild.run(session.store, copy).isSame()).isTrue();
        return StateMachine.open(copy, Limits.DEFAULT);
    }
}
