package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import java.util.List;
import java.util.Locale;

/** For bindings: a run that a {@link RunServer} has acquired, with the recorded input from which to continue it. */
public final class ServedRun {
    private final Run run;
    private final Ownership ownership;
    private final JsonObject request;
    private final String input;
    private final List<String> maskedSections;

    /** A section of a model request. */
    public enum Section {
        /** The system instructions. */
        INSTRUCTIONS,
        /** The messages before the user's last one. */
        HISTORY,
        /** The user's last message, and any that follow it. */
        INPUT
    }

    ServedRun(Run run) {
        this.run = run;
        this.ownership = run.ownership();
        synchronized (ownership.journal) {
            Log log = ownership.journal.log();
            RunEvent first = log.ofType(RunEvent.REQUEST).stream()
                    .filter(event ->
                            info().id().equals(event.run()) && event.lane().equals(run.lane))
                    .findFirst()
                    .orElse(null);
            JsonObject known = first == null ? QueuedPrompt.in(ownership.stored) : log.request(first);
            if (known == null) {
                throw withoutInput();
            }
            this.request = known;
            this.maskedSections = first == null ? List.of() : Trees.texts(first.payload, "masked_in");
            List<JsonObject> messages = Trees.objects(request, "messages");
            int position = messages.stream()
                    .map(message -> Trees.text(message, "role"))
                    .toList()
                    .lastIndexOf("user");
            if (position < 0) {
                throw withoutInput();
            }
            RunEvent sent = first == null ? null : log.get(first.key() + "/user/" + position);
            this.input = sent == null ? RunEvent.textOf(messages.get(position)) : sent.input();
        }
    }

    /** {@return the request through which to pass the steps} The server ends it when the handler returns. */
    public Run run() {
        return run;
    }

    /** {@return the run, with its labels and context} */
    public RunInfo info() {
        return ownership.info();
    }

    /** {@return the settings of the run's request; none if release 0.4 started the run} */
    public RunSettings settings() {
        return QueuedPrompt.without(ownership.stored);
    }

    /** {@return the text of the user's message, masked} */
    public String input() {
        return input;
    }

    /** {@return the run's first model request, masked, with its {@code system_instructions}, {@code messages} and {@code settings}} */
    public Json firstRequest() {
        return Trees.json(request);
    }

    /**
     * {@return whether the mask changed a section of the first request, which must then not be sent to the model}
     *
     * @param section the section
     */
    public boolean isMasked(Section section) {
        return maskedSections.contains(section.name().toLowerCase(Locale.ROOT));
    }

    /**
     * Checks that the result is still this worker's to deliver.
     *
     * @throws RunLostException if the run was cancelled, handed back or taken over during its last step
     * @throws RunNotRestorableException if the attempt has not reached a call that was approved, or a
     *     {@link DeclaredCall} that an earlier attempt had begun
     */
    public void requireOwned() {
        ownership.requireOpen();
        RunInfo own = info();
        JsonObject stored = ownership.fetchRun();
        RunInfo now = RunInfo.of(stored);
        if (now.status() == RunInfo.Status.CANCELLED) {
            throw RunCancelledException.of(stored);
        }
        if (now.attempt() != own.attempt() || now.status() == RunInfo.Status.SUPERSEDED) {
            throw new RunLostException(own.id(), own.sessionId(), null);
        }
        ownership.requireResults(stored);
        List<String> unused = Trees.texts(stored, "unused_approvals");
        if (!unused.isEmpty()) {
            throw new RunNotRestorableException("run " + own.id() + " ended without the call that was approved in "
                    + unused.get(0) + "; make it take the same path as before its pause, and then retry it");
        }
    }

    private IllegalStateException withoutInput() {
        return new IllegalStateException("the input of run " + ownership.info().id()
                + " was not recorded; resume it by sending its message again");
    }
}
