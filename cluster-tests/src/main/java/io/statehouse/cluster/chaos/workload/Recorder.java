package io.statehouse.cluster.chaos.workload;

import io.grpc.StatusRuntimeException;
import io.statehouse.client.StatehouseException;
import io.statehouse.cluster.check.history.AnsweredBy;
import io.statehouse.cluster.check.history.HistoryWriter;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Outcome;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.Response;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Records one process's calls: each request before it is sent, and then its outcome. */
public final class Recorder {
    private final HistoryWriter history;
    private final CallTally tally;
    private final int process;
    private final Load load;

    public Recorder(HistoryWriter history, CallTally tally, int process, Load load) {
        this.history = history;
        this.tally = tally;
        this.process = process;
        this.load = load;
    }

    HistoryWriter history() {
        return history;
    }

    Load load() {
        return load;
    }

    /**
     * Makes a call and records it.
     *
     * @param answeredBy provides the responding node after the call ends
     * @return the result or the refusal, or null if there was neither
     */
    public @Nullable Response record(Request request, Supplier<AnsweredBy> answeredBy, Supplier<Response> call) {
        long id = history.called(process, load, request);
        try {
            Response response = call.get();
            return ended(id, request, Outcome.OK, answeredBy.get(), response);
        } catch (StatehouseException e) {
            return ended(id, request, Failures.outcomeOf(e), answeredBy.get(), Failures.answerIn(e, request));
        } catch (StatusRuntimeException e) {
            return ended(id, request, Failures.outcomeOf(e), answeredBy.get(), Failures.answerIn(e));
        } catch (RuntimeException e) {
            // An unexpected exception fails the run. Record the outcome as unknown first.
            var _ = ended(id, request, Outcome.UNKNOWN, AnsweredBy.UNKNOWN, null);
            throw e;
        }
    }

    private @Nullable Response ended(
            long id, Request request, Outcome outcome, AnsweredBy endpoint, @Nullable Response response) {
        history.returned(id, outcome, endpoint, response);
        boolean isRepeated = response instanceof Response.Committed committed && committed.isReplayed();
        tally.ended(request, outcome, isRepeated);
        return response;
    }
}
