package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Following the events of a run. */
class RunFollowingTest extends RunFixture {
    @Test
    void followerWaitsForTheStartAndGetsOnlyTheRunsEventsAndItsAnswer() {
        String ref = new Attempt("s", "r").ref("'wait_ms':60000");
        var waiting = CompletableFuture.supplyAsync(() -> call("runs.follow", ref), Thread::startVirtualThread);
        assertThat(call("runs.follow", "{'session_id':'s','id':'r','wait_ms':200}")
                        .has("run"))
                .isFalse();
        Attempt run = start("s", "r");
        respond("plan", "'run':'r'");
        DocumentBuilder first = waiting.join();
        assertThat(keys(first)).containsExactly("plan");
        assertThat(first.flag("done")).isFalse();

        respond("answer", "'run':'r'");
        respond("nested", "'run':'r','parent':'t1'");
        respond("foreign", "'run':'other'");
        run.release("completed");
        respond("late", "'run':'r'");

        assertThat(call("runs.follow", run.ref("'limit':2")).flag("done")).isFalse();
        DocumentBuilder rest = call("runs.follow", run.ref("'after':" + first.number("after")));
        assertThat(keys(rest)).containsExactly("answer", "nested");
        DocumentBuilder end = call("runs.follow", run.ref("'after':" + rest.number("after")));
        assertThat(end.flag("done")).isTrue();
        assertThat(end.object("result").object("payload").text("key")).isEqualTo("answer");
    }

    @Test
    void followerLearnsOfACancellationAndOfADeletedSession() {
        Attempt run = start("s", "r");
        call("runs.cancel", run.ref());

        DocumentBuilder end = call("runs.follow", run.ref("'status':'running'"));
        assertThat(end.flag("done")).isTrue();
        assertThat(end.has("result")).isFalse();
        call("events.delete_session", "{'id':'s'}");
        assertThat(attempt("runs.follow", run.ref("'status':'running'"))).contains("NOT_FOUND");
    }

    @Test
    void lateResponseOfAnOvertakenWorkerIsNotTheResult() {
        Attempt first = start("s", "r");
        pass(LEASE);
        Attempt second = resume(first);
        respond("answer", "'run':'r','attempt':2");
        respond("late", "'run':'r'");
        second.release("completed");

        assertThat(call("runs.follow", second.ref())
                        .object("result")
                        .object("payload")
                        .text("key"))
                .isEqualTo("answer");
    }

    private void respond(String key, String fields) {
        call(
                "events.record",
                "{'session_id':'s','events':[{'key':'%s','type':'llm_response','payload':{'key':'%s',%s}}]}"
                        .formatted(key, key, fields));
    }

    private static List<String> keys(DocumentBuilder progress) {
        return items(progress, "events").stream()
                .map(event -> event.object("payload").text("key"))
                .toList();
    }
}
