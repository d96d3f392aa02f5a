package io.statehouse.springai;

import static io.statehouse.springai.Chats.recorded;
import static io.statehouse.springai.Chats.say;
import static io.statehouse.springai.Chats.tool;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.StatehouseClient;
import io.statehouse.client.runs.Guard;
import io.statehouse.client.runs.Recorder;
import io.statehouse.client.runs.Recorder.OnMessage;
import io.statehouse.client.runs.RunCancelledException;
import io.statehouse.client.runs.RunInfo;
import io.statehouse.client.runs.RunInfo.Status;
import io.statehouse.client.runs.SessionBusyException;
import io.statehouse.junit.StatehouseTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.client.advisor.MessageChatMemoryAdvisor;
import org.springframework.ai.chat.memory.MessageWindowChatMemory;
import reactor.core.scheduler.Schedulers;

/** Second messages and stops in a chat client with a memory. */
@StatehouseTest
@Tag("cluster")
@Timeout(180)
class ChatTurnsTest {
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private final RefundModel model = new RefundModel();
    private final List<String> prompts = new CopyOnWriteArrayList<>();
    private final CountDownLatch proceed = new CountDownLatch(1);
    private volatile boolean isBusy;

    @AfterEach
    void release() {
        proceed.countDown();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void queuedMessageSeesTheEarlierTurn(boolean isStreamed, StatehouseClient client) {
        Recorder recorder = recorder(client, OnMessage.QUEUE);
        ChatClient chat = chat(recorder);
        var first = send(chat, "pay A 5", isStreamed);
        var second = send(chat, "thanks", isStreamed);
        awaitStatuses(recorder, Status.RUNNING, Status.QUEUED);
        assertThat(recorder.runs(Status.PAUSED)).isEmpty();

        proceed.countDown();

        assertThat(first).succeedsWithin(DEADLINE).isEqualTo("result: sent");
        assertThat(second).succeedsWithin(DEADLINE).isEqualTo("hello");
        assertThat(prompts).last().asString().containsSubsequence("pay A 5", "result: sent", "thanks");
    }

    @Test
    void moreStreamsCanWaitThanReactorHasThreads(StatehouseClient client) {
        Recorder recorder = recorder(client, OnMessage.QUEUE);
        ChatClient chat = chat(recorder);
        List<String> sessions = List.of("a", "b", "c", "d");
        List<CompletableFuture<@Nullable String>> answers = new ArrayList<>();
        sessions.forEach(session -> answers.add(stream(chat, session, "pay A 5")));
        await().atMost(DEADLINE).until(() -> recorder.runs(Status.RUNNING).size() == sessions.size());

        int waiting = Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE + 1;
        for (int number = 0; number < waiting; number++) {
            answers.add(stream(chat, sessions.get(number % sessions.size()), "thanks " + number));
        }
        await().atMost(DEADLINE)
                .untilAsserted(() -> assertThat(recorder.runs(Status.QUEUED)).hasSize(waiting));
        proceed.countDown();

        assertThat(CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new)))
                .succeedsWithin(DEADLINE);
        assertThat(answers).extracting(CompletableFuture::join).containsOnly("result: sent", "hello");
    }

    @Test
    void queuedMessageIsServedAfterItsSubscriberHasLeft(StatehouseClient client) {
        Recorder recorder = recorder(client, OnMessage.QUEUE);
        ChatClient chat = chat(recorder);
        var _ = send(chat, "pay A 5", false);
        var subscription = chat.prompt("thanks").system("Be kind.").advisors(StatehouseRuns.session("s")).stream()
                .content()
                .subscribe();
        awaitStatuses(recorder, Status.RUNNING, Status.QUEUED);
        subscription.dispose();
        proceed.countDown();
        awaitStatuses(recorder, Status.COMPLETED, Status.READY);

        try (ChatWorker worker = StatehouseRuns.serve(chat, recorder)) {
            worker.start();
            awaitStatuses(recorder, Status.COMPLETED, Status.COMPLETED);
        }

        assertThat(prompts).last().asString().containsSubsequence("Be kind.", "result: sent", "thanks");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stopEndsTheModelCall(boolean isStreamed, StatehouseClient client) {
        Recorder recorder = recorder(client, OnMessage.REFUSE);
        ChatClient chat = chat(recorder);
        model.onCall = prompt -> block();
        var first = send(chat, "hi", isStreamed);
        assertThatThrownBy(() -> say(chat, "more", isStreamed)).isInstanceOf(SessionBusyException.class);

        assertThat(recorder.stop("s")).hasSize(1);

        assertStopped(first);
        assertThat(recorded(client, "error", "payload.stopped")).containsExactly("true");
    }

    @Test
    void interruptingMessageLetsThePaymentFinish(StatehouseClient client) {
        Recorder recorder = recorder(client, OnMessage.INTERRUPT);
        ChatClient chat = chat(recorder);
        var first = send(chat, "pay A 5", false);
        var second = send(chat, "wait", false);
        awaitStatuses(recorder, Status.CANCELLED, Status.QUEUED);

        proceed.countDown();

        assertStopped(first);
        assertThat(second).succeedsWithin(DEADLINE).isEqualTo("hello");
        assertThat(recorded(client, "tool_result", "payload.status")).containsExactly("ok");
    }

    private static Recorder recorder(StatehouseClient client, OnMessage policy) {
        return Recorder.builder(client, "support")
                .guard("refund", Guard.perCall())
                .onMessage(policy)
                .build();
    }

    @SuppressWarnings("removal") // Applications still use this chat memory.
    private ChatClient chat(Recorder recorder) {
        model.onCall = prompt -> prompts.add(prompt.getContents());
        var memory = MessageChatMemoryAdvisor.builder(
                MessageWindowChatMemory.builder().build());
        return StatehouseRuns.install(
                        ChatClient.builder(model).defaultAdvisors(memory.build()),
                        recorder,
                        tool("refund", arguments -> {
                            block();
                            return "sent";
                        }))
                .build();
    }

    private void block() {
        isBusy = true;
        try {
            proceed.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private CompletableFuture<String> send(ChatClient chat, String text, boolean isStreamed) {
        var answer = CompletableFuture.supplyAsync(() -> say(chat, text, isStreamed), work -> new Thread(work).start());
        await().atMost(DEADLINE).until(() -> isBusy || answer.getNow(null) != null);
        return answer;
    }

    private static CompletableFuture<@Nullable String> stream(ChatClient chat, String session, String text) {
        return chat.prompt(text).advisors(StatehouseRuns.session(session)).stream()
                .content()
                .collect(Collectors.joining())
                .toFuture();
    }

    private static void assertStopped(CompletableFuture<String> answer) {
        assertThat(answer)
                .failsWithin(DEADLINE)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        RunCancelledException.class,
                        cause -> assertThat(cause.isStop()).isTrue());
    }

    private static void awaitStatuses(Recorder recorder, Status... expected) {
        await().atMost(DEADLINE)
                .untilAsserted(() -> assertThat(recorder.runs("s"))
                        .extracting(RunInfo::status)
                        .containsExactly(expected));
    }
}
