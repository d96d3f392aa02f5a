package io.statehouse.springai.runs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.statehouse.client.StatehouseClient;
import io.statehouse.junit.StatehouseTest;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** The conversations that every binding shares. Spring AI's tool schemas have no defaults, so those cases do not apply. */
@StatehouseTest
@Tag("cluster")
class ConversationsTest {
    /** The cases overlap because many of them wait for a lease or a claim to expire. */
    private final ExecutorService threads = Executors.newFixedThreadPool(4);

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @TestFactory
    List<DynamicTest> conversations(StatehouseClient client) {
        List<DynamicTest> tests = new ArrayList<>();
        JsonArray cases = PlanningModel.CASES.getAsJsonArray("conversations").deepCopy();
        cases.addAll(PlanningModel.CASES.getAsJsonArray("recovery"));
        for (Conversation.Style style : Conversation.Style.values()) {
            for (JsonElement element : cases) {
                var given = element.getAsJsonObject();
                if (applies(given, style)) {
                    String name = style + ": " + given.get("name").getAsString();
                    var played = threads.submit(() -> {
                        var options = client.options().namespace("case-" + UUID.randomUUID());
                        try (var conversation = new Conversation(options, given, style)) {
                            conversation.play();
                        } catch (Exception | AssertionError failure) {
                            throw new AssertionError(name + ": " + failure, failure);
                        }
                    });
                    tests.add(DynamicTest.dynamicTest(name, played::get));
                }
            }
        }
        return tests;
    }

    private static boolean applies(JsonObject given, Conversation.Style style) {
        // A memory inside the tool loop would interleave the calls of two requests, with or without Statehouse.
        boolean isConcurrent = given.toString().contains("\"resume\":2");
        // Only that memory keeps the calls of earlier turns.
        boolean needsCalls = given.toString().contains("\"recap\"");
        return !given.has("needs_defaults")
                && !(style == Conversation.Style.MEMORY_IN_LOOP ? isConcurrent : needsCalls);
    }
}
