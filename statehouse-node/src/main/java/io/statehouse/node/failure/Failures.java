package io.statehouse.node.failure;

import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.raft.LogException;
import io.statehouse.statemachine.CompactedException;
import io.statehouse.statemachine.NoTimelineException;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.ValueInPartsException;
import java.util.Map;
import java.util.concurrent.CancellationException;

/** Translates the exceptions of the log, the store and this node into errors for callers. */
public final class Failures {
    private Failures() {}

    /** Translates any failure of a future into an error for the caller. */
    public static ServiceException of(Throwable failure) {
        return switch (Refusals.unwrap(failure)) {
            case ServiceException service -> service;
            case LogException log -> LogRefusals.of(log);
            case CompactedException compacted -> Refusals.compacted(compacted);
            case ValueInPartsException large -> Refusals.inParts(large.bytes());
            case NoTimelineException gone -> Refusals.invalid("timeline", String.valueOf(gone.getMessage()));
            case StoreFailedException failed ->
                new ServiceException(ErrorKind.STORAGE_ERROR, "storage failed on this node", Map.of(), failed);
            case CancellationException cancelled -> Refusals.notReady("the call was cancelled while it waited");
            case Throwable other ->
                new ServiceException(
                        ErrorKind.INTERNAL_ERROR,
                        "internal error on this node: " + Refusals.line(other),
                        Map.of(),
                        other);
        };
    }
}
