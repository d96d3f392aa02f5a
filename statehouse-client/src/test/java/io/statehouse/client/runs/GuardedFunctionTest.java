package io.statehouse.client.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import io.statehouse.client.ReplayQuery;
import io.statehouse.client.StatehouseClient;
import io.statehouse.node.EmbeddedStatehouse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Guards on functions, and calls to which several guards apply. */
@Timeout(120)
class GuardedFunctionTest {
    private static final Guard KEYED = Guard.perKey(args -> args.text("invoice"));
    private static final Guard APPROVED = KEYED.approval(args -> true);
    private static final Payment A = new Payment("A", 900);
    private static final Executor NEW_THREAD = task -> new Thread(task).start();
    private static final ModelRequest REQUEST = request("pay");
    private static final EmbeddedStatehouse NODE = EmbeddedStatehouse.inMemory();

    private final Workers workers = new Workers(NODE, options -> options);
    private final StatehouseClient client = workers.db;
    private final Recorder recorder = workers.get("a");
    private final List<String> payments = new CopyOnWriteArrayList<>();

    record Payment(String invoice, int amount) {}

    record Receipt(String invoice, List<Integer> parts) {}

    @AfterAll
    static void stop() {
        NODE.close();
    }

    @AfterEach
    void close() {
        workers.close();
    }

    @Test
    void readmeShowsWhatIsRun() throws IOException {
        // shown in the README
        Recorder recorder = Recorder.builder(client, "payables").build();
        Guard guard = Guard.perKey(args -> args.text("invoice")).approval(args -> args.number("amount") > 500);
        GuardedFunction<Payment, String> pay = recorder.guard("pay", guard, String.class, payment -> send(payment));

        String receipt = pay.apply(new Payment("A-1", 40));
        // to here

        assertThat(pay.apply(new Payment("A-1", 40))).isEqualTo(receipt);
        assertThat(payments).containsExactly("A-1");
        String source = Files.readString(Path.of("src/test/java/io/statehouse/client/runs/GuardedFunctionTest.java"));
        assertThat(Files.readString(Path.of("README.md")))
                .containsIgnoringWhitespaces(source.split("// (shown in the README|to here)", -1)[1]);
    }

    @Test
    void callOutsideRunsTakesTwoCommitsAndItsRepeatNone() {
        var pay = pay(KEYED);
        Guard guard = Guard.perKey(args -> args.text("invoice"));
        var declared = new DeclaredCall("wire", guard, Json.of(A), Set.of(), Map.of(), false);

        for (int round = 0; round < 2; round++) {
            assertThat(pay.apply(A)).isEqualTo("paid A");
            assertThatNoException().isThrownBy(() -> recorder.call(declared, arguments -> Json.of("wired")));
        }

        List<String> methods = new ArrayList<>();
        try (var replay = client.replay(ReplayQuery.allAgents())) {
            replay.forEachRemaining(event -> methods.add(event.origin().labels().get("statehouse.method")));
        }
        assertThat(methods).containsExactly("guard.begin", "guard.finish", "guard.begin", "guard.finish");
        assertThat(payments).containsExactly("A");
    }

    @Test
    void inferredRunThatSkipsItsDeclaredCallFails() throws Exception {
        var declared = new DeclaredCall("wire", KEYED, Json.of(A), Set.of(), Map.of(), false);
        Callable<String> tool = () -> payments.isEmpty()
                ? recorder.call(declared, arguments -> Json.of(timeOut(A))).text()
                : "nothing to pay";
        assertPaused(RunPausedException.Kind.OUTCOME_UNKNOWN, () -> call(plan(recorder.run("s"), "pay"), "pay", tool));
        client.agentLayer().tools("ada").reconcile("wire/A", Json.of("paid A"));

        Run resumed = plan(recorder.resume("s"), "pay");
        var _ = call(resumed, "pay", tool);
        Json result = Json.of(Map.of("role", "tool", "parts", List.of()));
        ModelCall last = resumed.modelCall(new ModelRequest("m", null, List.of(result), List.of(), Json.EMPTY_OBJECT));
        assertThat(last.begin()).isNull();
        Json answer = Json.of(Map.of("role", "assistant", "parts", List.of()));

        assertThatThrownBy(() -> last.finish(new ModelReply(answer, answer, "m", new Usage(1, 1, 0, 0))))
                .isInstanceOf(RunNotRestorableException.class)
                .hasMessageContaining("wire/A");
        assertThat(recorder.runs("s")).extracting(RunInfo::status).containsExactly(RunInfo.Status.FAILED);
    }

    @Test
    void equalCallsOutsideRunsShareOneApprovalAndOneEffect() {
        var pay = pay(APPROVED).labels(payment -> Map.of("user", "ada"));
        var first = catchThrowableOfType(RunPausedException.class, () -> pay.apply(A));
        var second = catchThrowableOfType(RunPausedException.class, () -> pay.apply(A));
        assertThat(second.id()).isEqualTo(first.id());
        // The Python client computes these for the same call.
        assertThat(first.sessionId()).isEqualTo("statehouse-call/pay/525115c7889a73893794b62f");
        assertThat(first.id()).isEqualTo("pay@f1d68b9465874267537c63ee");
        assertThat(payments).isEmpty();
        decide(true);
        assertThat(recorder.ready()).isEmpty();

        var calls = Stream.generate(() -> onThread(() -> pay.apply(A))).limit(3).toList();

        assertThat(calls).map(CompletableFuture::join).containsOnly("paid A");
        assertRefused(ToolResult.Status.CONFLICT, () -> pay.apply(new Payment("A", 901)));
        assertRefused(
                ToolResult.Status.CONFLICT,
                () -> pay.labels(payment -> Map.of("user", "bob")).apply(A));
        assertThat(payments).containsExactly("A");
    }

    @Test
    void sharedCasesPauseWhereTheOtherClientsDo() {
        Recorder payables = Recorder.builder(client, "payables").build();
        Guard guard = Guard.perKey(args -> args.text("order")).approval(args -> true);
        GuardedFunction<Json, String> pay = payables.guard("pay", guard, String.class, any -> "paid");
        // Java has no execute_approved, and the cases without it have no labels.
        List<JsonObject> cases = Trees.objects(RunCasesTest.CASES, "function_calls").stream()
                .filter(one -> !Trees.isTrue(one, "execute_approved"))
                .toList();

        assertThat(cases).isNotEmpty().allSatisfy(one -> {
            Json arguments = Trees.json(one.get("arguments"));
            var pause = catchThrowableOfType(RunPausedException.class, () -> pay.apply(arguments));
            assertThat(pause.sessionId()).isEqualTo(Trees.text(one, "session"));
            assertThat(pause.id()).isEqualTo(Trees.text(one, "approval"));
        });
    }

    @Test
    void rejectionStandsUntilItsResultWouldHaveExpired() {
        assertThatThrownBy(() -> pay(APPROVED).apply(A)).isInstanceOf(RunPausedException.class);
        decide(false);

        assertRefused(ToolResult.Status.REJECTED, () -> pay(APPROVED).apply(A));
        assertRefused(ToolResult.Status.REJECTED, () -> pay(APPROVED).apply(A));
        assertThatThrownBy(() -> pay(APPROVED.keep(Duration.ofMillis(1))).apply(A))
                .isInstanceOf(RunPausedException.class);
        assertThat(payments).isEmpty();
    }

    @Test
    void repeatRebuildsTheResultOrSaysThatItIsUnavailable() {
        var typed = recorder.guard("pay", KEYED, Receipt.class, (Payment payment) -> {
            return new Receipt(send(payment), List.of(1, 2));
        });
        var opaque = recorder.guard("send", KEYED, Thread.class, (Payment payment) -> new Thread(send(payment)));

        assertThat(typed.apply(A)).isEqualTo(typed.apply(A));
        assertThat(opaque.apply(A).getName()).isEqualTo("paid A");
        assertRefused(ToolResult.Status.REUSED, () -> opaque.apply(A));
        assertThat(payments).hasSize(2);
    }

    @Test
    void unusableDeclarationsAndCallsAreRefused() {
        assertThatThrownBy(() -> pay(Guard.perCall())).hasMessageContaining("has no key");
        assertThatThrownBy(() -> recorder.guard("pay", KEYED, CompletableFuture.class, any -> onThread(() -> "")))
                .hasMessageContaining("return a finished value");
        assertThatThrownBy(() -> pay(Guard.oncePerRun()).apply(A)).isInstanceOf(GuardException.class);
        assertThatThrownBy(() ->
                        recorder.guard("pay", KEYED, String.class, any -> "").apply("A"))
                .hasMessageContaining("not a JSON object");
        assertThat(payments).isEmpty();
    }

    @Test
    void onlyASafeErrorAllowsAnotherAttempt() {
        Guard guard = KEYED.safeError(IOException.class);
        var declined = recorder.guard("pay", guard, String.class, payment -> {
            throw new IOException("declined");
        });
        var lost = recorder.guard("pay", guard, String.class, this::timeOut);

        assertRefused(ToolResult.Status.ERROR, () -> declined.apply(A));
        for (int attempt = 0; attempt < 2; attempt++) {
            assertPaused(RunPausedException.Kind.OUTCOME_UNKNOWN, () -> lost.apply(A));
        }
        assertThat(pay(guard.reconcile(args -> Finding.done("found"))).apply(A)).isEqualTo("found");
        assertThat(payments).containsExactly("A");
    }

    @Test
    void claimOutlastsAnInterrupt() throws Exception {
        var finish = new Semaphore(0);
        String large = "x".repeat(1_100_000);
        var slow = recorder.guard("pay", KEYED, String.class, (Payment payment) -> {
            send(payment);
            finish.acquireUninterruptibly();
            return large;
        });
        var staysInterrupted = new AtomicBoolean();
        var caller = new Thread(() -> staysInterrupted.set(slow.apply(A).equals(large) && Thread.interrupted()));
        caller.start();
        await().until(finish::hasQueuedThreads);

        caller.interrupt();
        assertThat(ledger("pay/A")).isEqualTo("running");
        finish.release();
        caller.join();

        assertThat(staysInterrupted).isTrue();
        assertThat(pay(KEYED).apply(A).equals(large)).isTrue();
        assertThat(payments).containsExactly("A");
    }

    @Test
    void toolKeepsItsClaimWhileItsFunctionRunsOnAnotherThread() {
        var finish = new Semaphore(0);
        var hasGivenUp = new AtomicBoolean();
        var slow = recorder.guard("pay", KEYED, String.class, (Payment payment) -> {
            finish.acquire();
            return send(payment);
        });
        Recorder named = guarding(KEYED.safeError(IllegalStateException.class));
        var turn = onThread(() -> catchThrowable(() -> turn(named, "s", "pay", () -> {
            var bound = slow.inCurrentRun();
            var _ = onThread(() -> bound.apply(A));
            await().until(finish::hasQueuedThreads);
            hasGivenUp.set(true);
            throw new IllegalStateException("timeout");
        })));

        await().untilTrue(hasGivenUp);
        await().during(Duration.ofMillis(300)).until(() -> ledger("pay/A").equals("running"));
        finish.release();

        assertThat(turn.join()).isInstanceOf(RunPausedException.class);
        assertThat(ledger("pay/A")).isEqualTo("ambiguous");
        assertThat(payments).containsExactly("A");
    }

    @Test
    void functionOnAnUnboundThreadDoesNotWaitForeverForItsOwnTool() {
        var pay = pay(KEYED.claim(Duration.ofMillis(1)));

        assertThatThrownBy(() -> turn(
                        guarding(KEYED),
                        "s",
                        "pay",
                        () -> onThread(() -> pay.apply(A)).join()))
                .rootCause()
                .hasMessageContaining("inCurrentRun");
        assertThat(payments).isEmpty();
    }

    @Test
    void caughtPauseStopsTheNextModelRequest() throws Exception {
        Run run = plan(recorder, "s", "settle");
        assertPaused(RunPausedException.Kind.APPROVAL, () -> call(run, "settle", () -> caught(pay(APPROVED))));

        assertPaused(
                RunPausedException.Kind.APPROVAL,
                () -> Optional.ofNullable(run.modelCall(request("go on")).begin()));
        run.complete();
        decide(true);

        assertThat(recorder.ready()).containsExactly("s");
        assertThat(turn(recorder, "s", "settle", () -> caught(pay(APPROVED))).content())
                .isEqualTo(Json.of("paid A"));
    }

    @Test
    void runWaitsForTheApprovalOfACallOnAnUnboundThread() throws Exception {
        Callable<String> tool = () -> onThread(() -> pay(APPROVED).apply(A)).join();
        assertPaused(RunPausedException.Kind.APPROVAL, () -> turn(recorder, "s", "settle", tool));
        assertThat(recorder.ready()).isEmpty();
        decide(true);

        assertThat(recorder.ready()).containsExactly("s");
        assertThat(turn(recorder, "s", "settle", tool).content()).isEqualTo(Json.of("paid A"));
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, false", "true, true"})
    void guardsOfAToolAndItsFunctionAddUp(boolean toolAsks, boolean functionAsks) throws Exception {
        var pay = pay(functionAsks ? APPROVED : KEYED);
        Callable<ToolResult> turn = () -> turn(guarding(toolAsks ? APPROVED : KEYED), "s", "pay", () -> caught(pay));

        assertPaused(RunPausedException.Kind.APPROVAL, turn);
        assertThat(payments).isEmpty();
        decide(true);

        assertThat(turn.call().content()).isEqualTo(Json.of("paid A"));
        assertThat(pay.apply(A)).isEqualTo("paid A");
        assertThat(payments).containsExactly("A");
    }

    @Test
    void recordersGuardForTheNameAppliesToADirectCall() {
        var pay = guarding(Guard.perCall().approval(args -> true)).guard("pay", KEYED, String.class, this::send);

        assertPaused(RunPausedException.Kind.APPROVAL, () -> pay.apply(A));
        decide(true);
        assertThat(pay.apply(A)).isEqualTo("paid A");
    }

    @Test
    void refusedRetryInsideAToolDoesNotReleaseItsClaim() {
        var lost = recorder.guard("pay", KEYED, String.class, this::timeOut);

        assertPaused(
                RunPausedException.Kind.OUTCOME_UNKNOWN,
                () -> turn(guarding(KEYED), "s", "pay", () -> {
                    caught(lost);
                    return lost.apply(A);
                }));

        assertPaused(RunPausedException.Kind.OUTCOME_UNKNOWN, () -> pay(KEYED).apply(A));
        assertThat(payments).containsExactly("A");
    }

    @ParameterizedTest
    @CsvSource({"true, found, 1", "false, paid A, 2"})
    void functionReconcilesTheClaimThatItSharesWithItsTool(boolean isDone, String result, int attempts)
            throws Exception {
        Callable<ToolResult> turn = turnWithUnknownOutcome(A, isDone ? Finding.done("found") : Finding.NOT_DONE);

        assertThat(turn.call().content()).isEqualTo(Json.of(result));
        assertThat(payments).hasSize(attempts);
    }

    @Test
    void functionDoesNotReconcileWithArgumentsThatItNeverGot() {
        assertPaused(
                RunPausedException.Kind.OUTCOME_UNKNOWN,
                turnWithUnknownOutcome(new Payment("A", 90_000), Finding.NOT_DONE));
        assertThat(payments).hasSize(1);
    }

    @Test
    void subagentsGuardDoesNotReplaceItsCallers() throws Exception {
        Recorder supervisor = guarding(APPROVED);
        Recorder specialist = Recorder.builder(client, "specialist")
                .guard("pay", Guard.perKey((args, run) -> run.sessionId()))
                .build();
        Function<String, Callable<ToolResult>> turn = session -> () -> turn(
                supervisor,
                session,
                "delegate",
                () -> turn(specialist, session, "pay", () -> send(A)).content().stringValue());

        assertPaused(RunPausedException.Kind.APPROVAL, turn.apply("s"));
        decide(true);
        assertThat(turn.apply("s").call().content()).isEqualTo(Json.of("paid A"));
        assertPaused(RunPausedException.Kind.APPROVAL, turn.apply("t"));
        decide(true);

        assertThat(turn.apply("t").call().content()).isEqualTo(Json.of("paid A"));
        assertThat(payments).containsExactly("A");
    }

    @Test
    void oncePerRunRepeatsOnlyInAnotherRun() throws Exception {
        var pay = pay(Guard.oncePerRun());
        turn(recorder, "s", "settle", () -> pay.apply(A) + pay.apply(A));
        assertThat(payments).hasSize(1);
        turn(recorder, "t", "settle", () -> pay.apply(A));
        assertThat(payments).hasSize(2);
    }

    @Test
    void rerunNeverRunsTheFunction() throws Exception {
        var pay = pay(KEYED);
        var b = new Payment("B", 1);
        turn(recorder, "s", "settle", () -> pay.apply(A));
        Rerun rerun = Recording.fetch(client, "s").rerun().live("settle");

        rerun(rerun, () -> pay.apply(A));
        assertThatThrownBy(() -> rerun(rerun, () -> pay.apply(b))).isInstanceOf(DivergedError.class);
        assertThatThrownBy(() -> rerun(
                        rerun,
                        () -> onThread(() -> pay.apply(b))
                                .handle((result, failure) -> "paid A")
                                .join()))
                .isInstanceOf(DivergedError.class);
        assertThatThrownBy(() -> rerun.run(script -> pay.apply(b))).isInstanceOf(DivergedError.class);
        assertThat(payments).containsExactly("A");

        rerun(
                rerun,
                () -> onThread(() -> Rerun.outside(() -> pay.apply(b)))
                        .thenApply(any -> "paid A")
                        .join());
        assertThat(payments).containsExactly("A", "B");
    }

    @Test
    void rerunRefusesAGuardedToolThatItsLiveToolMayHaveStarted() throws Exception {
        turn(recorder, "s", "settle", () -> "done");
        Rerun rerun = Recording.fetch(client, "s").rerun().live("settle");

        assertThatThrownBy(() -> rerun(
                        rerun,
                        () -> onThread(() -> failureOfGuarded("pay"))
                                .thenApply(any -> "done")
                                .join()))
                .isInstanceOf(DivergedError.class);
        assertThat(payments).isEmpty();

        rerun(
                rerun,
                () -> onThread(() -> Rerun.outside(() -> failureOfGuarded("pay")))
                        .thenApply(any -> "done")
                        .join());
        assertThat(payments).containsExactly("A");
    }

    @Test
    void besideARerunOnlyItsRecordedCallsAreRefused() throws Exception {
        turn(recorder, "s", "settle", () -> "done");

        Recording.fetch(client, "s").rerun().run(script -> {
            assertThat(onThread(() -> failureOfGuarded("settle")).join()).containsInstanceOf(GuardException.class);
            assertThat(onThread(() -> failureOfGuarded("pay")).join()).isEmpty();
            plan(recorder, script.sessionId(), "settle").complete();
        });

        assertThat(payments).containsExactly("A");
    }

    @Test
    void idempotencyKeySurvivesAMaskThatHidesAGeneratedDefault() throws Exception {
        List<String> keys = new ArrayList<>();
        Guard guard = KEYED.reconcile(arguments -> Finding.NOT_DONE).settleAfter(Duration.ofMillis(1));
        for (Recorder one : List.of(
                Recorder.builder(client, "support")
                        .guard("pay", guard)
                        .mask(value -> value)
                        .build(),
                guarding(guard))) {
            Run run = plan(one, "s" + keys.size(), "pay");
            var tool = new ValidatingTool() {
                @Override
                public Json validate(Json sent) {
                    String token = "sk-" + UUID.randomUUID();
                    return Json.of(Map.of("invoice", "A", "amount", 900, "token", token));
                }

                @Override
                public Json execute(Json arguments) throws IOException {
                    keys.add(CallInfo.current().orElseThrow().idempotencyKey());
                    throw new IOException("no response");
                }
            };
            assertThatThrownBy(() -> run.callTool("c", "pay", Json.of(A), tool)).isInstanceOf(RunPausedException.class);
            run.complete();
        }

        assertThat(keys).hasSize(2).containsOnly(keys.get(0));
    }

    @Test
    void equalCallAfterAPurgeHasAnotherIdempotencyKey() throws Exception {
        Recorder named = guarding(Guard.perCall());
        Callable<String> key = () -> CallInfo.current().orElseThrow().idempotencyKey();
        ToolResult first = turn(named, "s", "pay", key);
        List<String> pruned = new ArrayList<>();
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            client.agentLayer().pruneSessions(Duration.ofMillis(1), false, pruned::add);
            return pruned.contains("s");
        });

        ToolResult second = turn(guarding(Guard.perCall()), "s", "pay", key);

        assertThat(second.status()).isEqualTo(ToolResult.Status.OK);
        assertThat(second.content()).isNotEqualTo(first.content());
    }

    /** Returns a paused turn whose tool has passed a payment to its function, which timed out. Only later checks get the finding. */
    private Callable<ToolResult> turnWithUnknownOutcome(Payment passed, Finding finding) {
        var isBack = new AtomicBoolean();
        Guard outer = KEYED.settleAfter(Duration.ofMillis(1));
        Guard inner = outer.reconcile(args -> isBack.get() ? finding : Finding.UNKNOWN);
        var pay = recorder.guard(
                "pay", inner, String.class, (Payment payment) -> isBack.get() ? send(payment) : timeOut(payment));
        Callable<ToolResult> turn = () -> turn(guarding(outer), "s", "pay", () -> pay.apply(passed));
        assertPaused(RunPausedException.Kind.OUTCOME_UNKNOWN, turn);
        isBack.set(true);
        return turn;
    }

    /** Calls a tool that is guarded by name, in a new session. */
    private Optional<Throwable> failureOfGuarded(String tool) {
        Recorder named = Recorder.builder(client, "support").guard(tool, KEYED).build();
        return Optional.ofNullable(
                catchThrowable(() -> turn(named, UUID.randomUUID().toString(), tool, () -> send(A))));
    }

    private void rerun(Rerun rerun, Callable<String> tool) {
        rerun.run(script -> {
            try {
                turn(recorder, script.sessionId(), "settle", tool);
            } catch (Exception failure) {
                throw new IllegalStateException(failure);
            }
        });
    }

    private static ToolResult turn(Recorder agent, String session, String tool, Callable<String> body)
            throws Exception {
        Run run = plan(agent, session, tool);
        try {
            return call(run, tool, body);
        } finally {
            run.complete();
        }
    }

    private static Run plan(Recorder agent, String session, String tool) {
        return plan(agent.open(session, RunOptions.DEFAULT), tool);
    }

    private static Run plan(Run run, String tool) {
        ModelCall call = run.modelCall(REQUEST);
        if (call.begin() == null) {
            var part = Map.of("type", "tool_call", "id", "c", "name", tool, "arguments", A);
            Json message = Json.of(Map.of("role", "assistant", "parts", List.of(part)));
            call.finish(new ModelReply(message, message, "m", new Usage(1, 1, 0, 0)));
        }
        return run;
    }

    private static ToolResult call(Run run, String tool, Callable<String> body) throws Exception {
        return run.callTool("c", tool, Json.of(A), any -> {}, () -> Json.of(body.call()));
    }

    private static ModelRequest request(String text) {
        Json message = Json.of(Map.of("role", "user", "parts", List.of(Map.of("type", "text", "content", text))));
        return new ModelRequest("m", null, List.of(message), List.of(), Json.EMPTY_OBJECT);
    }

    private Recorder guarding(Guard guard) {
        return Recorder.builder(client, "support").guard("pay", guard).build();
    }

    private GuardedFunction<Payment, String> pay(Guard guard) {
        return recorder.guard("pay", guard, String.class, this::send);
    }

    private String send(Payment payment) {
        payments.add(payment.invoice());
        return "paid " + payment.invoice();
    }

    private String timeOut(Payment payment) {
        throw new IllegalStateException("no response after it was " + send(payment));
    }

    private static String caught(GuardedFunction<Payment, String> function) {
        try {
            return function.apply(A);
        } catch (RuntimeException failure) {
            return "failed";
        }
    }

    private static <T> CompletableFuture<T> onThread(Supplier<T> body) {
        return CompletableFuture.supplyAsync(body, NEW_THREAD);
    }

    private String ledger(String key) {
        return String.valueOf(client.agentLayer().tools("ada").get(key).toMap().get("status"));
    }

    private void decide(boolean isApproved) {
        var approvals = client.agentLayer().approvals("ada");
        assertThat(approvals.pending()).hasSize(1);
        var pending = approvals.pending().get(0);
        var _ = isApproved ? approvals.approve(pending, "ada", "") : approvals.refuse(pending, "ada", "");
    }

    private static void assertPaused(RunPausedException.Kind kind, Callable<?> call) {
        assertThatThrownBy(call::call)
                .isInstanceOfSatisfying(
                        RunPausedException.class,
                        pause -> assertThat(pause.kind()).isEqualTo(kind));
    }

    private static void assertRefused(ToolResult.Status status, Callable<?> call) {
        assertThatThrownBy(call::call)
                .isInstanceOfSatisfying(
                        CallRefusedException.class,
                        refusal -> assertThat(refusal.status()).isEqualTo(status));
    }
}
