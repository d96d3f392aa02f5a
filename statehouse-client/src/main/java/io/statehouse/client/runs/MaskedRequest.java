package io.statehouse.client.runs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A model request in the forms in which it is compared and stored. The journal's lock guards it. */
final class MaskedRequest {
    private static final int USER_EVENTS_MAX = 50;

    private final Run run;
    private final Masker mask;
    private final Ownership ownership;
    private final Journal journal;
    private final ModelRequest request;
    private final Setups.Setup setup;
    private final List<String> roles;
    private List<Digests.OfMessage> allDigests = List.of();
    private List<String> digests = List.of();

    MaskedRequest(Run run, ModelRequest request) {
        this.run = run;
        this.mask = run.settings.mask();
        this.ownership = run.ownership();
        this.journal = ownership.journal;
        this.request = request;
        this.setup = run.journals.setups.of(request, mask);
        this.roles = request.messages().stream().map(MaskedRequest::role).toList();
    }

    static boolean endsWithUser(ModelRequest request) {
        List<Json> messages = request.messages();
        return !messages.isEmpty() && role(messages.get(messages.size() - 1)).equals("user");
    }

    private static String role(Json message) {
        return Trees.text(Trees.of(message).getAsJsonObject(), "role");
    }

    /** Returns the request in the form of {@link Log#request}. */
    JsonObject whole() {
        return Trees.with(
                setup.masked().deepCopy(),
                "messages",
                request.messages().stream().map(mask::message).toList());
    }

    /** Computes the digests that the methods below use, once the log is loaded. Returns that of the whole request. */
    String digest() {
        allDigests = request.messages().stream().map(this::messageDigests).toList();
        digests = allDigests.stream().map(one -> one.in(journal.log())).toList();
        return Digests.ofList(run.lane.agent(), run.lane.parent(), setup.digest(), digests);
    }

    /** Returns the digests that identify a run which starts with this request. */
    JsonObject identity() {
        return RunStart.digests(request.instructions(), roles, allDigests);
    }

    RunPath.Request compared() {
        return new RunPath.Request(
                run.lane,
                run.branch,
                setup.digest(),
                digests,
                Math.max(roles.lastIndexOf("user"), 0),
                ownDigest(),
                ownership.isServed() && run.lane.parent() == null);
    }

    /** Returns the digest that the user's message would have if the framework had added nothing to its text. */
    private @Nullable String ownDigest() {
        String text = Objects.requireNonNull(run.ownText.get());
        return text.isEmpty() ? null : Digests.of(mask.message(Ownership.userMessage(text)));
    }

    /** Returns the new user messages, and the request as a delta against the lane's previous one. */
    List<RunEvent> events(String key) {
        Log log = journal.log();
        String base = log.lastRequest(run.lane);
        RunEvent previous = log.get(base);
        boolean isOver = log.has(base + "/response")
                || (previous != null
                        && previous.run() != null
                        && !ownership.info().id().equals(previous.run()));
        Delta delta = Delta.of(log.digests(base), digests, endsWithUser(request) && isOver);
        List<Integer> input = run.isAside ? List.of() : delta.userInput(roles);
        List<Integer> users = input.subList(Math.max(input.size() - USER_EVENTS_MAX, 0), input.size());
        List<RunEvent> events = new ArrayList<>();
        Set<String> carried = new HashSet<>();
        for (int position : users) {
            carried.add(digests.get(position));
            events.add(run.event(RunEvent.USER_MESSAGE, key + "/user/" + position, userFields(position)));
        }
        var added = new JsonArray();
        JsonObject fields = Trees.object("base", base, "input", delta.pieces(), "new", added, "setup", setup.digest());
        if (run.isAside) {
            fields.addProperty("aside", true);
        }
        String own = ownDigest();
        if (own != null && roles.contains("user") && !own.equals(digests.get(roles.lastIndexOf("user")))) {
            fields.addProperty("own", own);
        }
        if (run.lane.parent() == null && !maskedSections().isEmpty()) {
            fields.add("masked_in", Trees.of(maskedSections()));
        }
        if (!log.hasSetup(setup.digest())) {
            fields.add("setups", Trees.object(setup.digest(), setup.masked()));
        }
        RunEvent event = run.event(RunEvent.REQUEST, key, fields)
                .describedBy(Trees.object("model", setup.masked().get("model")))
                .after(base + "/response");
        for (int position : delta.literals()) {
            String carrier = log.carrier(digests.get(position));
            if (carrier == null && carried.add(digests.get(position))) {
                added.add(maskedMessage(position));
            }
            event.after(users.contains(position) ? null : carrier);
        }
        events.add(event);
        return events;
    }

    /** Returns the sections of the request that the mask has changed, which a worker cannot restore from the log. */
    private Set<String> maskedSections() {
        Set<String> sections = new TreeSet<>();
        if (!Trees.of(request.instructions()).equals(setup.masked().get("system_instructions"))) {
            sections.add("instructions");
        }
        int lastUser = roles.lastIndexOf("user");
        for (int position = 0; position < digests.size(); position++) {
            if (!digests.get(position).equals(allDigests.get(position).real())) {
                sections.add(position < lastUser ? "history" : "input");
            }
        }
        return sections;
    }

    private JsonObject userFields(int position) {
        JsonObject message = maskedMessage(position);
        JsonObject fields = Trees.object("message", message);
        if (run.lane.parent() == null && position == roles.lastIndexOf("user") && !ownership.prompt.isEmpty()) {
            String sent = RunEvent.textOf(message);
            String own = mask.text(ownership.prompt);
            // Text that the application has removed from the message, perhaps to redact it, stays out of the log.
            if (sent.contains(own) && !sent.equals(own)) {
                fields.addProperty("prompt", own);
            }
        }
        return fields;
    }

    private JsonObject maskedMessage(int position) {
        return mask.message(request.messages().get(position));
    }

    /** Masks each message once per session, although every request repeats it. */
    private Digests.OfMessage messageDigests(Json message) {
        return journal.messageDigests.computeIfAbsent(List.of(mask, Digests.ofText(message.text())), hash -> {
            JsonElement real = Trees.of(message);
            JsonElement masked = mask.message(message);
            String name = Digests.of(masked);
            return masked.equals(real)
                    ? new Digests.OfMessage(name, name, name)
                    : new Digests.OfMessage(name, Digests.of(mask.shallow(real)), Digests.of(real));
        });
    }
}
