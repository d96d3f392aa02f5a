package io.statehouse.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.CountedLog;
import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.caller.Authority;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.caller.Trace;
import io.statehouse.raft.Member;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.storage.TreeStore;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyRemovalsTest {
    private static final Agent ADA = new Agent("default", "ada");
    private static final JsonBytes ONE = JsonBytes.ofTrusted("1".getBytes(StandardCharsets.UTF_8));

    private final CountedLog counted = CountedLog.of(SoloLog.open(
            new Member("n1", "", ""),
            StateMachine.open(new TreeStore(), Limits.DEFAULT),
            Clock.systemUTC(),
            new Random(1)));
    private final ExecutorService threads = Executors.newSingleThreadExecutor();
    private final KeyRemovals removals = new KeyRemovals(counted.log(), caller -> threads);

    @BeforeEach
    void start() {
        counted.log().start();
    }

    @AfterEach
    void stop() {
        counted.log().close();
        threads.shutdownNow();
    }

    private void commit(KeyOperation operation) {
        assertThat(counted.log()
                        .propose(new CommitTransaction(
                                new TxnId(UUID.randomUUID().toString()),
                                List.of(operation),
                                List.of(),
                                List.of(),
                                CommitOrigin.NONE))
                        .join())
                .isInstanceOf(Reply.Committed.class);
    }

    private CompletableFuture<Void> await(Key key) {
        return removals.await("ada", key, Runnable::run);
    }

    private static void ends(CompletableFuture<Void> wait) {
        assertThat(wait.orTimeout(1, TimeUnit.MINUTES)).succeedsWithin(2, TimeUnit.MINUTES);
    }

    @Test
    void aWaitEndsWhenItsKeyIsDeletedOrExpires() {
        commit(new KeyOperation.Put(ADA.key("deleted"), ONE));
        commit(new KeyOperation.Put(ADA.key("expires"), ONE, 1));
        commit(new KeyOperation.Put(ADA.key("stays"), ONE));
        var deleted = await(ADA.key("deleted"));
        var stays = await(ADA.key("stays"));

        commit(new KeyOperation.Delete(ADA.key("deleted")));

        ends(deleted);
        ends(await(ADA.key("expires")));
        ends(await(ADA.key("never there")));
        assertThat(stays).isNotDone();
        commit(new KeyOperation.Delete(ADA.key("stays")));
        ends(stays);
    }

    /** However many wait, others' commits cost the same. */
    @Test
    void allWhoWaitForAKeyShareALook() {
        commit(new KeyOperation.Put(ADA.key("k"), ONE));
        List<CompletableFuture<Void>> waits = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            waits.add(await(ADA.key("k")));
        }
        long before = counted.calls("query");

        int commits = 100;
        for (int i = 0; i < commits; i++) {
            commit(new KeyOperation.Put(ADA.key("other"), ONE));
        }

        assertThat(counted.calls("query") - before).isLessThanOrEqualTo(2L * (commits + 2));
        commit(new KeyOperation.Delete(ADA.key("k")));
        waits.forEach(KeyRemovalsTest::ends);
    }

    @Test
    void aLookEndsAllWaitsForItsKey() {
        var withoutLaterLooks = new KeyRemovals(counted.log(), caller -> look -> {});
        commit(new KeyOperation.Put(ADA.key("k"), ONE));
        var before = withoutLaterLooks.await("ada", ADA.key("k"), Runnable::run);
        commit(new KeyOperation.Delete(ADA.key("k")));
        assertThat(before).isNotDone();

        ends(withoutLaterLooks.await("ada", ADA.key("k"), Runnable::run));

        assertThat(before).isCompleted();
    }

    /** However much one waits for, and however long looking after it takes. */
    @Test
    void theLooksForOneCallerPutOffNobodyElse() {
        List<Runnable> slow = new CopyOnWriteArrayList<>();
        var shared = new KeyRemovals(counted.log(), caller -> caller.equals("greedy") ? slow::add : threads);
        commit(new KeyOperation.Put(ADA.key("k"), ONE));
        var greedy = shared.await("greedy", ADA.key("k"), Runnable::run);
        var modest = shared.await("modest", ADA.key("k"), Runnable::run);

        commit(new KeyOperation.Delete(ADA.key("k")));

        ends(modest);
        assertThat(greedy).isNotDone();
        slow.forEach(Runnable::run);
        ends(greedy);
    }

    /** Nobody else pays for what a call keeps when it is not counted any more. */
    @Test
    void nothingWaitsForACallerWhoHasGone() {
        commit(new KeyOperation.Put(ADA.key("k"), ONE));
        var gone = new CompletableFuture<Void>();
        var hangUp = new CallContext.HangUp() {
            @Override
            public boolean isCanceled() {
                return gone.isDone();
            }

            @Override
            public CallContext.Listening then(Runnable action) {
                var heard = gone.thenRun(action);
                return () -> heard.cancel(false);
            }
        };
        var nobody = new Authority("", "", "", new AccessPolicy.Arrival("Execute", null, "", Trace.NONE));
        var caller = new CallContext(nobody, CallContext.Hop.FREE, Long.MAX_VALUE, hangUp, Runnable::run);
        var wait = CompletableFuture.runAsync(() -> removals.await(caller, ADA.key("k"), Duration.ofHours(1)));

        gone.complete(null);

        assertThat(wait)
                .failsWithin(1, TimeUnit.MINUTES)
                .withThrowableOfType(ExecutionException.class)
                .withMessageContaining("the caller cancelled the call");
    }

    @Test
    void whoWaitsWhenTheLogEndsHearsOfIt() {
        commit(new KeyOperation.Put(ADA.key("k"), ONE));
        var wait = await(ADA.key("k"));

        counted.log().close();

        assertThat(wait).failsWithin(1, TimeUnit.MINUTES);
    }
}
