package io.statehouse.cluster.check.history;

import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats calls for a witness. */
public final class CallText {
    private static final double NANOS_PER_MILLI = 1e6;
    private static final int VALUE_CHARS_MAX = 80;
    private static final int ITEMS_MAX = 8;

    private CallText() {}

    /** Formats one line: the process, the times in milliseconds on the run's clock, the request and the response. */
    public static String of(Call call) {
        String last = call.returnNanos() == Call.NEVER ? "…" : millis(call.returnNanos());
        String node = call.node().isEmpty() ? "" : " at " + call.node();
        return "#%d process %d [%s, %s] %s → %s%s"
                .formatted(
                        call.id(),
                        call.process(),
                        millis(call.callNanos()),
                        last,
                        of(call.request()),
                        answer(call),
                        node);
    }

    /** Formats one indented line per call. */
    public static String of(List<Call> calls) {
        return calls.stream().map(call -> "  " + of(call)).collect(Collectors.joining("\n"));
    }

    public static String of(Key key) {
        return key.agent().namespace() + "/" + key.agent().id() + "/" + key.name();
    }

    public static String millis(long nanos) {
        return String.format(Locale.ROOT, "%.3f", nanos / NANOS_PER_MILLI);
    }

    private static String answer(Call call) {
        Response response = call.response();
        String outcome = call.outcome().toString().toLowerCase(Locale.ROOT);
        return response == null ? outcome : outcome + " " + of(response);
    }

    public static String of(Request request) {
        return switch (request) {
            case Request.Commit commit ->
                "commit " + commit.txnId().value() + " " + list(commit.operations(), CallText::of)
                        + (commit.conditions().isEmpty() ? "" : " if " + list(commit.conditions(), CallText::of));
            case Request.Read read -> "read " + of(read.key()) + of(read.at());
            case Request.Scan scan -> "scan " + of(scan.agent().key(scan.prefix() + "*")) + of(scan.at());
            case Request.Append append -> "append " + append.txnId().value() + " " + list(append.steps(), CallText::of);
            case Request.Resolve resolve -> "resolve " + resolve.txnId().value();
            case Request.Begin begin -> "begin";
            case Request.Stage stage -> "stage " + stage.txnId().value() + " " + of(stage.operation());
            case Request.CommitStaged commit ->
                "commit staged " + commit.txnId().value();
            case Request.Abort abort -> "abort " + abort.txnId().value();
            case Request.Execute execute ->
                execute.method() + " " + execute.params() + " as "
                        + execute.txnId().value();
            case Request.Query query -> query.method() + " " + query.params();
        };
    }

    private static String of(RequestedPoint at) {
        return switch (at) {
            case RequestedPoint.Latest latest -> "";
            case RequestedPoint.Local local -> " locally";
            case RequestedPoint.AtLeast least -> " at least " + least.commitTs();
            case RequestedPoint.AtCommit past -> " as of " + past.commitTs();
        };
    }

    private static String of(KeyOperation operation) {
        return switch (operation) {
            case KeyOperation.Put put -> of(put.key()) + " = " + shown(put.value());
            case KeyOperation.Append append -> of(append.key()) + " gets " + shown(append.value());
            case KeyOperation.Computed computed -> computed.toString();
            case KeyOperation.Delete delete -> "delete " + of(delete.key());
        };
    }

    private static String of(CommitCondition condition) {
        return switch (condition) {
            case CommitCondition.VersionEquals equals -> of(equals.key()) + " is version " + equals.version();
            case CommitCondition.Exists exists -> of(exists.key()) + " exists";
            case CommitCondition.Absent absent -> of(absent.key()) + " is absent";
            case CommitCondition.UnchangedSince since -> of(since.key()) + " unchanged since " + since.commitTs();
            case CommitCondition.SumAtMost bound ->
                of(bound.key()) + " has " + bound.fields() + " of at most " + bound.max();
            case CommitCondition.AgentUnchangedSince since ->
                since.agent().id() + " unchanged since " + since.commitTs();
        };
    }

    private static String of(Step step) {
        return switch (step) {
            case Step.AppendElement append -> of(append.list()) + " += " + append.element();
            case Step.ReadList read -> "read " + of(read.list());
        };
    }

    public static String of(Response response) {
        return switch (response) {
            case Response.Committed committed ->
                "commit_ts " + committed.commitTs() + ", versions " + committed.versions()
                        + (committed.isReplayed() ? ", replayed" : "");
            case Response.Conflict conflict ->
                "conflict: " + of(conflict.key()) + " is version " + conflict.currentVersion() + " of commit_ts "
                        + conflict.currentCommitTs();
            case Response.Refused refused -> refused.code();
            case Response.Found found ->
                shown(found.value()) + ", version " + found.version() + " of commit_ts " + found.commitTs()
                        + ", read_ts " + found.readTs();
            case Response.Scanned scanned -> scanned.rows().size() + " rows, read_ts " + scanned.readTs();
            case Response.Lists lists ->
                "reads " + list(lists.reads(), CallText::shown) + ", commit_ts " + lists.commitTs();
            case Response.Fate fate -> fate.status() + ", commit_ts " + fate.commitTs();
            case Response.Begun begun -> begun.txnId().value();
            case Response.Answered answered -> shown(answered.json());
            case Response.Done done -> "done";
        };
    }

    /** Formats a value, truncating a long one. Null means that the key has no value. */
    public static String shown(@Nullable Object value) {
        String text = value == null ? "nothing" : value.toString();
        return text.length() <= VALUE_CHARS_MAX ? text : text.substring(0, VALUE_CHARS_MAX) + "…";
    }

    private static <T> String list(List<T> items, java.util.function.Function<? super T, String> text) {
        String shown = items.stream().limit(ITEMS_MAX).map(text).collect(Collectors.joining(", "));
        return "{" + shown + (items.size() > ITEMS_MAX ? ", … " + items.size() + " in all}" : "}");
    }
}
