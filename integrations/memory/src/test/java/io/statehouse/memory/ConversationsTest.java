package io.statehouse.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.Json;
import io.statehouse.client.RetentionPolicy;
import io.statehouse.client.StatehouseClient;
import io.statehouse.junit.StatehouseTest;
import io.statehouse.memory.Conversations.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@StatehouseTest
@Timeout(60)
class ConversationsTest {
    private static final String ID = "trip";
    private static final int THREADS = 3;

    /** What names the requests of one conversation. */
    enum Names {
        /** Each request has a String of its own, as from the address of a page. */
        OWN_STRINGS,
        /** All have the same, as from the session of a user. */
        ONE_STRING,
        /** The framework makes the String anew for each call, such as of a number. */
        STRINGS_FOR_CALLS,
        /** The framework names each request. */
        OBJECTS;

        Object of(String request, Map<String, Object> known) {
            return switch (this) {
                case OWN_STRINGS -> known.computeIfAbsent(request, any -> copyOfId());
                case ONE_STRING -> ID;
                case STRINGS_FOR_CALLS -> copyOfId();
                case OBJECTS -> known.computeIfAbsent(request, any -> new Object());
            };
        }

        private static String copyOfId() {
            return String.valueOf(ID.toCharArray());
        }
    }

    @Test
    void markedConversationExpiresAndLeavesTheOtherKeysOfItsAgent(StatehouseClient shared) throws Exception {
        StatehouseClient client = shared.inNamespace("expiring");
        new Conversations(client).save("t", "t", List.of(Json.of("hi")), Step.ASKS);
        var marker = client.get("t", "0/statehouse-thread/chat-memory");
        assertThat(marker.require().toMap())
                .isEqualTo(Json.parse(Files.readString(Path.of("../../clients/marker-cases.json")))
                        .toMap()
                        .get("chat-memory"));
        assertThat(marker.commitTs()).isEqualTo(client.get("t", "chat/messages").commitTs());
        client.put("t", "chat/topic", Json.of("mine"));

        client.history().setRetention("expiring", RetentionPolicy.NONE.idle(Duration.ofMillis(1)));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> client.keys("t").toList().size() <= 1);
        client.history().setRetention("expiring", RetentionPolicy.NONE);

        assertThat(client.keys("t")).containsExactly("chat/topic");
    }

    /**
     * Each step says which request does what on which thread: {@code A?1} = A asks on thread 1, {@code A!} answers, {@code A+} goes on with
     * a tool, {@code A:} instructs the model. A request that does nothing more has failed.
     */
    @ParameterizedTest(name = "{0}, {1}")
    @CsvSource(delimiter = '|', textBlock = """
            OWN_STRINGS       | A?1 A!1                 | nobody | A? A!
            OWN_STRINGS       | A?1 A+2 A!3             | nobody | A? A+ A!
            OWN_STRINGS       | A?1 B?1 B!1             | nobody | A? B? B!
            OWN_STRINGS       | A?1 B?1 A!2 B!3         | A      | B? B!
            OWN_STRINGS       | A?1 B?1 B!2 A!3         | A      | B? B!
            OWN_STRINGS       | A?1 B?2 A!2 B!1         | A      | B? B!
            OWN_STRINGS       | A?1 A+1 B?2 A!1 B!2     | A      | B? B!
            ONE_STRING        | A?1 A!1 B?1 B!1         | nobody | A? A! B? B!
            ONE_STRING        | A:1 A?1 A!2 B?1 B!3     | nobody | A: A? A! B? B!
            ONE_STRING        | A?1 B?1 B!1             | nobody | A? B? B!
            ONE_STRING        | A?1 B?2 A!1 B!2         | A      | B? B!
            ONE_STRING        | A?1 B?1 A!2 B!3         | A B    | nothing
            ONE_STRING        | A?1 B?1 A!2 B!3 C?1 C!2 | A B    | C? C!
            ONE_STRING        | A?1 B?1 B!2             | B      | nothing
            STRINGS_FOR_CALLS | A?1 A!2                 | nobody | A? A!
            STRINGS_FOR_CALLS | A?1 B?2 A!1 B!2         | A      | B? B!
            STRINGS_FOR_CALLS | A?1 B?1 A!2 B!3         | A B    | nothing
            OBJECTS           | A?1 B?1 B!2             | nobody | A? B? B!
            OBJECTS           | A?1 B?1 A!2 B!1         | A      | B? B!
            """)
    void anAnswerFollowsItsQuestionOrIsRefused(
            Names names, String steps, String refused, String kept, StatehouseClient client) throws Exception {
        var conversations = new Conversations(client);
        Map<String, Object> known = new HashMap<>();
        List<String> refusals = new ArrayList<>();
        List<ExecutorService> threads = Stream.generate(Executors::newSingleThreadExecutor)
                .limit(THREADS)
                .toList();
        try {
            for (String step : steps.split(" ", -1)) {
                String request = step.substring(0, 1);
                Object name = names.of(request, known);
                var said =
                        threads.get(step.charAt(2) - '1').submit(() -> say(conversations, name, step.substring(0, 2)));
                try {
                    said.get();
                } catch (ExecutionException e) {
                    assertThat(e).hasCauseInstanceOf(ConversationTakenOverException.class);
                    refusals.add(request);
                }
            }
        } finally {
            threads.forEach(ExecutorService::shutdownNow);
        }

        assertThat(refusals).isEqualTo(refused.equals("nobody") ? List.of() : List.of(refused.split(" ", -1)));
        assertThat(conversations.read(ID)).isEqualTo(kept.equals("nothing") ? List.of() : texts(kept.split(" ", -1)));
    }

    private static void say(Conversations conversations, Object request, String text) {
        List<Json> messages = new ArrayList<>(conversations.read(ID));
        messages.add(Json.of(text));
        Step step = switch (text.charAt(1)) {
            case ':' -> Step.INSTRUCTS;
            case '?' -> Step.ASKS;
            case '+' -> Step.GOES_ON;
            default -> Step.ANSWERS;
        };
        conversations.save(ID, request, messages, step);
    }

    private static List<Json> texts(String... texts) {
        return Stream.of(texts).map(Json::of).toList();
    }

    /** A newer framework may write all messages in another form, together with the question. */
    @Test
    void aRefusedRequestTakesBackItsQuestionAndNothingElse(StatehouseClient client) {
        var conversations = new Conversations(client);
        var late = new Object();
        conversations.save(ID, ID, texts("hello"), Step.ANSWERS);
        conversations.save(ID, late, texts("hello!", "late?"), Step.ASKS);
        new Conversations(client).save(ID, ID, texts("hello!", "late?", "in time?"), Step.ASKS);

        assertThatExceptionOfType(ConversationTakenOverException.class)
                .isThrownBy(() ->
                        conversations.save(ID, late, texts("hello!", "late?", "in time?", "late!"), Step.ANSWERS));
        assertThat(conversations.read(ID)).isEqualTo(texts("hello!", "in time?"));
    }

    /** The first message was new once, and has a later number than those that follow it. */
    @Test
    void aRefusedToolStepTakesBackNoEarlierMessages(StatehouseClient client) {
        var conversations = new Conversations(client);
        var late = new Object();
        conversations.save(ID, ID, texts("hello", "hi"), Step.ANSWERS);
        conversations.save(ID, late, texts("be kind", "hello", "hi", "late?"), Step.ASKS);
        conversations.save(ID, late, texts("be kind", "hello", "hi", "late?", "late+"), Step.GOES_ON);
        new Conversations(client)
                .save(ID, ID, texts("be kind", "hello", "hi", "late?", "late+", "in time?"), Step.ASKS);

        assertThatExceptionOfType(ConversationTakenOverException.class)
                .isThrownBy(() -> conversations.save(ID, late, texts("late!"), Step.ANSWERS));
        assertThat(conversations.read(ID)).isEqualTo(texts("be kind", "hello", "hi", "in time?"));
    }

    @Test
    void aRequestMayChangeOtherMessagesBeforeItAnswers(StatehouseClient client) {
        var conversations = new Conversations(client);
        for (Object request : List.of(ID, new Object())) {
            conversations.save(ID, request, texts("hello", "why?"), Step.ASKS);
            conversations.save(ID, request, texts("hello!", "why?"), Step.ASKS);
            conversations.save(ID, request, texts("hello!", "why?", "be kind"), Step.INSTRUCTS);
            conversations.save(ID, request, texts("hello!", "why?", "be kind", "so!"), Step.ANSWERS);

            assertThat(conversations.read(ID)).isEqualTo(texts("hello!", "why?", "be kind", "so!"));
            conversations.delete(ID, request);
        }
    }

    @Test
    void aQuestionThatWasRemovedGetsNoAnswer(StatehouseClient client) {
        var conversations = new Conversations(client);
        conversations.save(ID, ID, texts("hello", "why?"), Step.ASKS);
        conversations.save(ID, ID, texts("be kind"), Step.INSTRUCTS);

        assertThatExceptionOfType(ConversationTakenOverException.class)
                .isThrownBy(() -> conversations.save(ID, ID, texts("be kind", "so!"), Step.ANSWERS));
    }
}
