package io.statehouse.examples;

import static io.statehouse.examples.ExampleEnvironment.say;

import io.statehouse.client.StatehouseClient;
import java.util.List;
import java.util.Map;

/**
 * Answers questions in order, and resumes where it stopped after a restart.
 *
 * <p>Each answer is an event, appended on the condition that the session has the expected length. If two runs race, one gets a
 * conflict, so no answer is appended twice.
 */
public final class ResearchAgent {
    private static final List<String> QUESTIONS = List.of(
            "What is consensus?",
            "What does a leader do?",
            "What is a log?",
            "What is a snapshot?",
            "What is a lease?",
            "What is a fencing token?");

    private final EventLog log;

    private ResearchAgent(EventLog log) {
        this.log = log;
    }

    /** Runs the example. The argument is the session name. */
    public static void main(String[] args) {
        try (StatehouseClient client = ExampleEnvironment.connect()) {
            String session = args.length > 0 ? args[0] : "research";
            new ResearchAgent(EventLog.open(client.agentLayer(), session, "append")).run();
        }
    }

    private void run() {
        long done = log.count();
        if (done > 0) {
            say("resumes after step " + done);
        }
        while (done < QUESTIONS.size()) {
            String question = QUESTIONS.get((int) done);
            String answer = askModel(question);
            boolean isOurs = log.append(
                    done,
                    "llm_response",
                    Map.of("question", question, "content", answer),
                    Map.of(
                            "metadata",
                            Map.of("model", "stub", "tokens_in", question.length(), "tokens_out", answer.length())));
            done = isOurs ? done + 1 : log.count();
            say("step " + done + " of " + QUESTIONS.size() + (isOurs ? "" : ", by another run") + ": " + question);
        }
        say("finished: " + log.read().size() + " answers");
    }

    /** Simulates the model. */
    private static String askModel(String question) {
        ExampleEnvironment.pause();
        return "Findings on: " + question;
    }
}
