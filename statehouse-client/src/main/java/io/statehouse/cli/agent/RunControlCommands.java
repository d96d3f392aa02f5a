package io.statehouse.cli.agent;

import io.statehouse.cli.agent.AgentCalls.Response;
import io.statehouse.cli.command.CliCommand;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.output.JsonText;
import io.statehouse.proto.agent.AgentJson;
import io.statehouse.proto.agent.EventContract.EventInfo;
import io.statehouse.proto.agent.RunControlContract;
import io.statehouse.proto.agent.RunControlContract.CancelRun;
import io.statehouse.proto.agent.RunControlContract.CancelledRun;
import io.statehouse.proto.agent.RunControlContract.FollowRun;
import io.statehouse.proto.agent.RunControlContract.RetryRun;
import io.statehouse.proto.agent.RunControlContract.RunProgress;
import io.statehouse.proto.agent.RunLifecycleContract;
import io.statehouse.proto.agent.RunLifecycleContract.GetRun;
import io.statehouse.proto.agent.RunLifecycleContract.RunInfo;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.proto.text.Printable;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code runs cancel}, {@code runs retry} and {@code runs follow}. */
final class RunControlCommands {
    private RunControlCommands() {}

    /** A command about one run. */
    abstract static class OfRun extends CliCommand {
        @Parameters(index = "0", paramLabel = "SESSION", description = "The session.")
        String sessionId = "";

        @Parameters(index = "1", paramLabel = "RUN", description = "The run.")
        String id = "";
    }

    @Command(
            name = "cancel",
            description = "Ends a run, withdraws its approvals, and lists its guarded calls in flight.",
            footer = {"", "Example:", "  statehousectl runs cancel chat-7 message-12 --reason 'stuck in a loop'"})
    static final class Cancel extends OfRun {
        @Mixin
        StopOptions stop = new StopOptions();

        @Mixin
        AgentWrite write = new AgentWrite();

        @Override
        public void run() {
            Response<CancelledRun> response = write.execute(
                    session, RunControlContract.CANCEL, new CancelRun(sessionId, id, stop.reason, stop.by));
            CancelledRun cancelled = response.value();
            if (cancelled.commitTs() == null) {
                printResult(
                        response.json(),
                        "Nothing to cancel: run " + id + " is already "
                                + cancelled.run().status().word());
            } else {
                printResult(response.json(), "Cancelled run " + id + " at commit " + cancelled.commitTs());
                StopOptions.printInFlight(session, cancelled.inFlight());
            }
        }
    }

    @Command(
            name = "retry",
            description = "Makes a parked, abandoned or failed run ready for a worker that serves its agent.",
            footer = {"", "Example:", "  statehousectl runs retry chat-7 message-12"})
    static final class Retry extends OfRun {
        @Mixin
        AgentWrite write = new AgentWrite();

        @Override
        public void run() {
            Response<RunInfo> run = write.execute(session, RunControlContract.RETRY, new RetryRun(sessionId, id));
            printResult(run.json(), "Run " + id + " is " + run.value().status().word());
        }
    }

    @Command(
            name = "follow",
            description = "Prints the steps of a run until it ends. Exits with 1 unless it completes.",
            footer = {"", "Example:", "  statehousectl runs follow chat-7 message-12 --after 40"})
    static final class Follow extends OfRun {
        /** The longest wait of one request. */
        private static final long POLL_MILLIS = 1_000;

        @Option(names = "--after", paramLabel = "SEQUENCE", description = "Only events after this sequence number.")
        long after;

        @Option(names = "--wait", description = "Wait for a run that has not started yet.")
        boolean isAwaited;

        @Override
        public void run() {
            AgentCalls calls = AgentCalls.of(session);
            if (!isAwaited) {
                var _ = calls.read(RunLifecycleContract.GET, new GetRun(sessionId, id));
            }
            EventTimeline timeline =
                    session.isJson() ? null : new EventTimeline(session.output(), sessionId, "run " + id);
            RunStatus status = null;
            boolean isDone = false;
            while (!isDone && !session.output().isAbandoned()) {
                Response<RunProgress> page = calls.read(
                        RunControlContract.FOLLOW, new FollowRun(sessionId, id, after, status, null, POLL_MILLIS));
                print(page, timeline);
                RunInfo run = page.value().run();
                if (run != null && run.status() != status) {
                    status = run.status();
                    session.output().remark("Run " + Printable.of(id) + ": " + RunStatusText.of(run));
                }
                after = page.value().after();
                isDone = page.value().done();
            }
            if (timeline != null) {
                timeline.end();
            }
            exit = isDone && status != RunStatus.COMPLETED ? CommandExit.ERROR : CommandExit.OK;
        }

        private void print(Response<RunProgress> page, @Nullable EventTimeline timeline) {
            List<String> texts = JsonText.elements(JsonText.field(page.json(), "events"));
            if (timeline == null) {
                session.output().lines(texts);
            } else {
                texts.forEach(text -> timeline.add(new Response<>(AgentJson.parse(EventInfo.class, text), text)));
            }
            session.output().flush();
        }
    }
}
