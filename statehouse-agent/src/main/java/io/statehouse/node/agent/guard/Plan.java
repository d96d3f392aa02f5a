package io.statehouse.node.agent.guard;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A model request with its response. A call that no recorded response has planned gets a plan of its own, without messages. */
final class Plan {
    /** The position among the plans of its scope. */
    final int index;

    /** The key of the request; empty if there is none. */
    final String request;

    final Moment asked;
    final List<RecordedMessage> messages;

    /** When an attempt worked on the plan: at its request, at its response, and at its guarded calls. */
    final List<Moment> moments = new ArrayList<>();

    final List<PlannedStep> steps = new ArrayList<>();
    String agent = "";
    String branch = "";
    List<RecordedMessage.Call> calls = List.of();

    /** The attempt number of each task around the request that its framework can retry, such as a graph's node. */
    Map<String, Long> tasks = Map.of();

    /** The sequence numbers of the response and of the request's last error; 0 if there is none. */
    long respondedAt;

    long failedAt;

    /** Whether a later attempt has asked the model instead of replaying the response. */
    boolean isReplaced;

    Plan(int index, String request, Moment asked, List<RecordedMessage> messages) {
        this.index = index;
        this.request = request;
        this.asked = asked;
        this.messages = messages;
        moments.add(asked);
    }

    boolean isRecorded() {
        return !request.isEmpty();
    }

    boolean isAnswer() {
        return respondedAt > 0 && calls.isEmpty();
    }

    /** Returns the sequence number of the plan's last moment up to another. A replay can make an old plan the latest. */
    long lastWorkedOnBy(Moment end) {
        return moments.stream()
                .mapToLong(Moment::sequence)
                .filter(sequence -> sequence <= end.sequence())
                .max()
                .orElse(0);
    }

    boolean isOnTrackOf(Plan other) {
        return agent.equals(other.agent) && branch.equals(other.branch);
    }

    /** Returns whether both requests have the same digest, which also covers their instructions. */
    boolean hasRequestOf(Plan other) {
        return isRecorded() && other.request.startsWith(request.substring(0, request.lastIndexOf('/') + 1));
    }

    /** Returns the number of messages up to the user's last one. If none is known, the leading unknown ones stand for it. */
    int turnStart() {
        for (int count = messages.size(); count > 0; count--) {
            if (messages.get(count - 1).isFromUser()) {
                return count;
            }
        }
        return (int) messages.stream().takeWhile(one -> one.calls().isEmpty()).count();
    }

    /** Returns the digests of the user's messages that began the turn. One that was sent twice counts once. */
    Set<String> input() {
        Set<String> input = new HashSet<>();
        for (int at = turnStart() - 1;
                at >= 0 && (input.isEmpty() || messages.get(at).isFromUser());
                at--) {
            input.add(messages.get(at).digest());
        }
        return input;
    }

    boolean hasInputOf(Plan earlier) {
        return earlier.turnStart() == 0 || messages.contains(earlier.messages.get(earlier.turnStart() - 1));
    }

    /** Returns whether the turn begins with another copy of an earlier plan's input. */
    boolean repeatsInputOf(Plan earlier) {
        return turnStart() > 0
                && earlier.input().containsAll(input())
                && messages.indexOf(messages.get(turnStart() - 1)) < turnStart() - 1;
    }

    boolean beginsLike(Plan earlier) {
        return messages.subList(0, Math.min(messages.size(), earlier.messages.size()))
                .equals(earlier.messages);
    }

    /** Returns whether both were planned at the same point of a turn. Call ids and results may differ between attempts. */
    boolean hasMessagesOf(Plan other) {
        return input().equals(other.input()) && progress().equals(other.progress());
    }

    private List<String> progress() {
        return messages.subList(turnStart(), messages.size()).stream()
                .flatMap(message -> message.role().isEmpty()
                        ? Stream.of(message.digest())
                        : message.calls().stream().map(RecordedMessage.Call::tool))
                .toList();
    }

    /** Returns the position of the call that corresponds to another plan's step, or -1. Equal calls pair in order. */
    int counterpartOf(PlannedStep step) {
        RecordedMessage.Call call = step.call();
        long before = step.plan.calls.stream()
                .limit(step.position)
                .filter(call::isLike)
                .count();
        return IntStream.range(0, calls.size())
                .filter(at -> calls.get(at).isLike(call))
                .skip(before)
                .findFirst()
                .orElse(-1);
    }
}
