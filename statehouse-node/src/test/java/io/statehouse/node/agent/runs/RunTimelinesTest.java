package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Runs and guards on timelines, which have their own runs but share approvals and the ledger. */
class RunTimelinesTest extends RunFixture {
    private long fork(boolean isWithoutEffects) {
        String created = connect("TimelineService/CreateTimeline", "'name':'try','withoutEffects':" + isWithoutEffects);
        timeline = parse(created).number("number");
        assertThat(timeline).as(created).isPositive();
        return timeline;
    }

    private void merge(String conflicts) {
        String merged = connect(
                "TimelineService/MergeTimeline",
                "'number':" + timeline + ",'conflicts':'MERGE_CHOICE_" + conflicts + "'");
        assertThat(merged).contains("commitTs");
        timeline = 0;
    }

    @Test
    void timelineWithoutEffectsReusesResultsButRequestsAndClaimsNothing() {
        start("s", "r1").execute("t1", "succeeded", key("7", "7"));
        fork(true);
        Attempt run = start("t", "r2");

        assertThat(verdict(run.begin("t1", key("7", "7")))).isEqualTo("reuse");
        assertThat(attempt("guard.begin", run.beginning("t2", APPROVAL))).contains("without effects");
        assertThat(call("approval.list", "{}").items("approvals")).isEmpty();
    }

    @Test
    void messageOnATimelineLeavesTheRunAndTheApprovalOfMain() {
        Attempt paused = pausedForApproval("s", "r1");
        fork(false);

        start("s", "r2");

        assertThat(paused.status()).isEqualTo("superseded");
        timeline = 0;
        assertThat(paused.status()).isEqualTo("paused");
        assertThat(approval("pay@s-t1").text("status")).isEqualTo("pending");
    }

    @Test
    void inheritedRunHasNoWorkerAndItsCallsDoNotRunTwice() {
        Attempt onMain = start("s", "r1");
        long number = fork(false);
        timeline = 0;
        onMain.execute("t1", "succeeded");
        timeline = number;

        assertThat(onMain.status()).isEqualTo("abandoned");
        assertThat(verdict(resume(onMain).begin("t1"))).isEqualTo("reuse");
    }

    @Test
    void holdAppliesToTimelinesThatWereForkedBeforeIt() {
        long number = fork(false);
        Attempt run = start("s", "r1");
        timeline = 0;
        hold("tool:pay");
        timeline = number;

        assertThat(run.begin("t1").text("kind")).isEqualTo("hold");
        run.release("paused");
        assertThat(poll()).isEmpty();
        lift("tool:pay");
        assertThat(poll()).containsExactly("r1");
        timeline = 0;
        assertThat(poll()).isEmpty();
    }

    @Test
    void mergedRunIsResumedOnMain() {
        fork(false);
        Attempt paused = pausedForApproval("s", "r1");
        decide("pay@s-t1", "approved");

        merge("REFUSE");

        assertThat(texts(items(call("runs.list", "{}"), "runs"), "status")).containsExactly("ready");
        resume(paused).execute("t1", "succeeded", APPROVAL);
    }

    @Test
    void sessionThatKeepsItsOwnEventsInAMergeKeepsItsRunsAndPauses() {
        pausedForApproval("s", "r1");
        long number = fork(false);
        start("s", "r2");
        timeline = 0;
        call("events.record", "{'session_id':'s','events':[" + event("k", "note") + "]}");
        timeline = number;

        merge("OURS");

        assertThat(texts(items(call("runs.list", "{}"), "runs"), "id")).containsExactly("r1");
        assertThat(pauses()).hasSize(1);
    }
}
