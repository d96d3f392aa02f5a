package io.statehouse.springai;

import io.statehouse.client.runs.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.Message;
import org.springframework.ai.chat.messages.ToolResponseMessage;
import org.springframework.ai.chat.messages.ToolResponseMessage.ToolResponse;
import org.springframework.ai.chat.messages.UserMessage;
import org.springframework.ai.chat.prompt.Prompt;

/** Removes from a request what a pause, a crash or a retry has left in the chat memory, and a provider would reject. */
final class Histories {
    private Histories() {}

    static ChatClientRequest repaired(ChatClientRequest request, Run run) {
        List<Message> given = request.prompt().getInstructions();
        List<Message> repaired = withResults(withoutRetries(given), run);
        return repaired.equals(given)
                ? request
                : request.mutate()
                        .prompt(new Prompt(repaired, request.prompt().getOptions()))
                        .build();
    }

    /** A chat memory stores the user's message again for each attempt and, inside the tool loop, the replayed calls too. */
    private static List<Message> withoutRetries(List<Message> messages) {
        List<List<Message>> turns = new ArrayList<>();
        for (Message message : messages) {
            if (turns.isEmpty() || message instanceof UserMessage) {
                turns.add(new ArrayList<>());
            }
            turns.get(turns.size() - 1).add(message);
        }
        return IntStream.range(0, turns.size())
                .filter(index -> !isRepeated(turns.get(index), turns.subList(index + 1, turns.size())))
                .mapToObj(turns::get)
                .flatMap(List::stream)
                .toList();
    }

    /** Returns whether a turn has no answer, and is attempted again before any other is answered. */
    private static boolean isRepeated(List<Message> turn, List<List<Message>> later) {
        if (later.isEmpty() || !(turn.get(0) instanceof UserMessage) || isAnswered(turn)) {
            return false;
        }
        if (turn.size() == 1) {
            return hasSameInput(turn, later.get(0));
        }
        for (List<Message> next : later) {
            if (next.size() > 1 && calls(turn.get(1)).equals(calls(next.get(1))) && hasSameInput(turn, next)) {
                return true;
            }
            if (isAnswered(next)) {
                break;
            }
        }
        return false;
    }

    private static boolean isAnswered(List<Message> turn) {
        return turn.stream()
                .skip(1)
                .anyMatch(message -> !(message instanceof ToolResponseMessage)
                        && calls(message).isEmpty());
    }

    private static boolean hasSameInput(List<Message> turn, List<Message> other) {
        return RunMessages.parts(turn.get(0)).equals(RunMessages.parts(other.get(0)));
    }

    private static List<Message> withResults(List<Message> messages, Run run) {
        List<Message> complete = new ArrayList<>();
        List<AssistantMessage.ToolCall> open = new ArrayList<>();
        for (Message message : messages) {
            if (message instanceof ToolResponseMessage results) {
                results.getResponses().forEach(result -> open.removeIf(call -> Objects.equals(call.id(), result.id())));
            } else {
                List<ToolResponse> missing = new ArrayList<>();
                for (AssistantMessage.ToolCall call : open) {
                    run.missingResult(Objects.toString(call.id(), ""), call.name())
                            .ifPresent(result -> missing.add(
                                    new ToolResponse(call.id(), call.name(), RunMessages.resultText(result))));
                }
                if (!missing.isEmpty()) {
                    complete.add(
                            ToolResponseMessage.builder().responses(missing).build());
                }
                open.clear();
                open.addAll(calls(message));
            }
            complete.add(message);
        }
        return complete;
    }

    private static List<AssistantMessage.ToolCall> calls(Message message) {
        return message instanceof AssistantMessage assistant ? assistant.getToolCalls() : List.of();
    }
}
