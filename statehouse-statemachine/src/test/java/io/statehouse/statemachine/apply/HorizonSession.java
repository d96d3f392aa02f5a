package io.statehouse.statemachine.apply;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.SetHorizon;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.state.StoredEntry;
import java.time.Duration;
import java.util.List;

/** A store with short retention and a horizon of two days. */
abstract class HorizonSession {
    static final long DAY = Duration.ofDays(1).toMillis();
    static final Key NOTE = ErasureSession.ADA.key("secret-note");
    static final Key CLOCK = ErasureSession.BOB.key("clock");

    final ErasureSession session = new ErasureSession();
    final StateMachine state = session.state;
    final CoreCommands commands = session.commands;

    HorizonSession() {
        retain(new RetentionLimits(1, 0, 0));
        commands.execute(new SetHorizon(new TxnId("horizon"), 2 * DAY));
        session.put(CLOCK, "start");
    }

    final void retain(RetentionLimits policy) {
        commands.execute(new SetRetention(new TxnId("policy-" + state.applied()), ErasureSession.NAMESPACE, policy));
    }

    /** Moves the floor past all earlier commits, lets days pass, and returns the number of ticks until nothing is due. */
    final int pass(int days) {
        session.put(CLOCK, "tick");
        commands.now += days * DAY;
        return commands.retainAll();
    }

    final CommitTs delete(Key key) {
        return session.commit(CommitOrigin.NONE, List.of(), new KeyOperation.Delete(key));
    }

    final boolean isHollow(CommitTs at) {
        return state.journal().record(at).isHollow();
    }

    final long version(Key key) {
        StoredEntry entry = state.view().find(key);
        return entry == null ? 0 : entry.version();
    }
}
