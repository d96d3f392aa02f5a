package io.statehouse.spring;

import io.statehouse.client.runs.CallRefusedException;
import io.statehouse.client.runs.ResultUnavailableException;
import io.statehouse.client.runs.RunPausedException;
import io.statehouse.client.runs.ToolResult;
import java.util.Locale;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/** Answers a web request whose guarded call has no result, which would otherwise be logged as an error with status 500. */
@RestControllerAdvice
final class GuardProblems {
    /** Not 202, which a client that checks only for success would take for a payment. */
    @ExceptionHandler
    ProblemDetail pending(RunPausedException pause) {
        ProblemDetail problem = problem(pause, "pending");
        if (pause.kind() == RunPausedException.Kind.OUTCOME_UNKNOWN) {
            // The message is for the operator, and quotes the method's exception.
            problem.setDetail("Pending: the outcome is unknown, and the call may have taken effect or may still run.");
        }
        problem.setProperty("reason", pause.kind().name().toLowerCase(Locale.ROOT));
        problem.setProperty("id", pause.id());
        return problem;
    }

    @ExceptionHandler
    ProblemDetail refused(CallRefusedException refusal) {
        return problem(refusal, refusal.status() == ToolResult.Status.REUSED ? "executed" : "refused");
    }

    @ExceptionHandler
    ProblemDetail executed(ResultUnavailableException unavailable) {
        return problem(unavailable, "executed");
    }

    private static ProblemDetail problem(Exception cause, String call) {
        ProblemDetail problem =
                ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, String.valueOf(cause.getMessage()));
        problem.setProperty("call", call);
        return problem;
    }
}
