package io.statehouse.node.agent.runs;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.json.JsonWriter;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One attempt that records model calls and tool calls as a client does. Messages are JSON with single quotes. */
final class RecordingWorker {
    final RunFixture.Attempt attempt;
    private final RunFixture node;
    private final int number;
    private final Set<String> sent = new HashSet<>();

    /** The branch of the next requests. */
    String branch = "";

    /** The tasks around the next requests, with their attempt numbers. */
    String tasks = "{}";

    /** A planned call of {@code pay} or {@code delegate}. {@code parent} is empty outside subagents. */
    record Call(String step, String id, String tool, String text, String plan, String parent) {
        String part() {
            return "{'type':'tool_call','id':'%s','name':'%s','arguments':{'text':'%s'}}".formatted(id, tool, text);
        }

        String result(String content) {
            return "{'role':'tool','parts':[{'type':'tool_call_response','id':'%s','response':'%s'}]}"
                    .formatted(id, content);
        }
    }

    private RecordingWorker(RunFixture node, RunFixture.Attempt attempt, int number) {
        this.node = node;
        this.attempt = attempt;
        this.number = number;
    }

    static RecordingWorker start(RunFixture node, String session, String... spec) {
        return new RecordingWorker(node, node.start(session, UUID.randomUUID().toString(), spec), 1);
    }

    static RecordingWorker startInBackground(RunFixture node, String session) {
        return new RecordingWorker(node, node.start(session, "statehouse-background-" + UUID.randomUUID()), 1);
    }

    /** Ends this attempt with a status, and returns the next one. */
    RecordingWorker resumeAfter(String status) {
        attempt.release(status);
        return new RecordingWorker(node, node.resume(attempt), number + 1);
    }

    static String user(String text) {
        return "{'role':'user','parts':[{'type':'text','content':'" + text + "'}]}";
    }

    static String assistant(List<Call> calls) {
        return calls.stream().map(Call::part).collect(Collectors.joining(",", "{'role':'assistant','parts':[", "]}"));
    }

    /** Records a request, and returns its key. */
    String ask(String parent, List<String> messages) {
        String input = messages.stream()
                .map(one -> "'" + digest(one) + "'")
                .collect(Collectors.joining(",", "'input':[", "]"));
        String key = "llm/" + digest("{" + input + "}") + "/" + UUID.randomUUID();
        String unsent = messages.stream().filter(sent::add).collect(Collectors.joining(","));
        record(event("llm_request", key, parent, "%s,'new':[%s],'tasks':%s".formatted(input, unsent, tasks)));
        return key;
    }

    void respond(String request, String parent, List<Call> calls, String... replaced) {
        String replaces = Stream.of(replaced).map(key -> "'" + key + "'").collect(Collectors.joining(","));
        record(event(
                "llm_response",
                request + "/response",
                parent,
                "'attempt':%d,'replaces':[%s],'message':%s".formatted(number, replaces, assistant(calls))));
    }

    /** Records the error of a request or a step. */
    void fail(String key, String parent) {
        record(event("error", key + "/error/" + UUID.randomUUID(), parent, "'error':'overloaded'"));
    }

    void enter(Call call) {
        record(called(call));
    }

    void leave(Call call, String content) {
        record(result(call, content));
    }

    DocumentBuilder begin(Call call, String... more) {
        String own =
                "'call_id':'%s','plan':'%s','parent':'%s','input':{'text':'$'},'digest':'$','given':'$','record':%s"
                        .formatted(call.id, call.plan, call.parent, recordOf(called(call)))
                        .replace("$", call.text);
        return attempt.begin(
                call.step, Stream.concat(Stream.of(own), Stream.of(more)).toArray(String[]::new));
    }

    /** Reports the success of an executed call, or the end of one that has reused a result. */
    void finish(Call call, DocumentBuilder verdict) {
        attempt.finish(
                call.step,
                verdict,
                verdict.has("claim") ? "succeeded" : null,
                "'record':" + recordOf(result(call, "paid")));
    }

    private String called(Call call) {
        return event(
                "tool_called",
                call.step + "/called",
                call.parent,
                "'call_id':'%s','name':'%s','arguments':{'text':'%s'}".formatted(call.id, call.tool, call.text));
    }

    private String result(Call call, String content) {
        return event(
                "tool_result", call.step + "/result", call.parent, "'status':'ok','message':" + call.result(content));
    }

    private String event(String type, String key, String parent, String members) {
        return "{'key':'%s','type':'%s','payload':{'key':'%s','agent':'a','run':'%s','parent':'%s','branch':'%s',%s}}"
                .formatted(key, type, key, attempt.id, parent, branch, members);
    }

    private String recordOf(String event) {
        return "{'session_id':'%s','events':[%s]}".formatted(attempt.session, event);
    }

    private void record(String event) {
        node.call("events.record", recordOf(event));
    }

    private static String digest(String json) {
        return HexFormat.of()
                .formatHex(
                        JsonWriter.sortedSha256(
                                RunFixture.parse(json.replace('\'', '"')).toNode()),
                        0,
                        12);
    }
}
