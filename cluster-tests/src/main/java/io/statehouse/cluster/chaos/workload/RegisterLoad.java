package io.statehouse.cluster.chaos.workload;

import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.RequestedPoint;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * W1: many callers read, overwrite and conditionally write a few shared keys, through the leader and followers.
 *
 * <p>Keys are retired after a while, because the linearizability search is exponential in the concurrency on one key
 * but cheap across many keys.
 */
public final class RegisterLoad extends Workload {
    private static final int KEYS_AT_ONCE = 2;
    private static final int CALLS_PER_KEY_MAX = 240;
    private static final int READ_PERCENT = 45;
    private static final int BLIND_WRITE_PERCENT = 50;
    private static final int DELETE_PERCENT = 5;
    private static final Agent AGENT = Words.agent("register");

    private final AtomicLong calls = new AtomicLong();
    private final AtomicLong values = new AtomicLong();

    public RegisterLoad() {
        super(Load.REGISTER, "linearizable", 3);
    }

    @Override
    Actor hire(Desk desk) {
        return new Register(desk);
    }

    private Key nextKey(Desk desk) {
        long generation = calls.incrementAndGet() / (CALLS_PER_KEY_MAX * KEYS_AT_ONCE);
        return key(generation * KEYS_AT_ONCE + desk.random().nextInt(KEYS_AT_ONCE));
    }

    private static Key key(long number) {
        return AGENT.key("key-" + number);
    }

    @Override
    public List<Request.Question> lastQuestions() {
        long generations = calls.get() / (CALLS_PER_KEY_MAX * KEYS_AT_ONCE) + 1;
        List<Request.Question> questions = new ArrayList<>();
        for (long number = 0; number < generations * KEYS_AT_ONCE; number++) {
            questions.add(new Request.Read(key(number), RequestedPoint.LATEST));
        }
        return questions;
    }

    /** An actor whose conditional writes use the version that it saw last. */
    private final class Register implements Actor {
        private final Desk desk;
        private @Nullable Key seenKey;
        private long seenVersion;

        Register(Desk desk) {
            this.desk = desk;
        }

        @Override
        public void act() {
            Key key = nextKey(desk);
            if (desk.chance(READ_PERCENT)) {
                read(key);
            } else if (desk.chance(BLIND_WRITE_PERCENT) || !key.equals(seenKey)) {
                write(key);
            } else {
                write(key, new CommitCondition.VersionEquals(key, seenVersion));
            }
        }

        private void read(Key key) {
            Response answer = desk.anyClient().ask(new Request.Read(key, RequestedPoint.LATEST));
            if (answer instanceof Response.Found found) {
                seenKey = key;
                seenVersion = found.version();
            }
        }

        private void write(Key key, CommitCondition... conditions) {
            KeyOperation change = desk.chance(DELETE_PERCENT)
                    ? new KeyOperation.Delete(key)
                    : Words.put(key, values.incrementAndGet());
            Response answer = desk.commit(List.of(change), conditions);
            if (answer instanceof Response.Committed committed) {
                seenKey = key;
                seenVersion = committed.versions().getFirst();
            } else if (answer instanceof Response.Conflict conflict) {
                seenKey = key;
                seenVersion = conflict.currentVersion();
            }
        }
    }
}
