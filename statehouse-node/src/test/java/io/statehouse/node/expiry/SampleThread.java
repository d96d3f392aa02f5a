package io.statehouse.node.expiry;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.state.StoredEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys that each adapter stores, as lines of an agent, a name and a value.
 *
 * <p>{@code $} stands for the thread's id, {@code #} for a message's number as in a list, and {@code ^} for the plain number.
 */
public enum SampleThread {
    LANGGRAPH(
            "$ h// {'id':'#','last':{}}",
            "$ i//messages/# 'hi'",
            "$ c//# {'parent':'','checkpoint':{},'metadata':{},'values':{'__pregel_tasks':[]}}",
            "$ w//#/task/0 {'task':'task','channel':'messages','value':null}",
            "%index t/#$ ['$','']",
            "%index m/term/$ '$'"),
    LANGGRAPH_JS(
            "$ h/ {'id':'#'}",
            "$ v//messages/^ {'json':[]}",
            "$ c//# {'parent':'','checkpoint':{},'metadata':{}}",
            "$ s/# {'json':[]}",
            "%index t/#$ ['$','','#']"),
    LANGGRAPH4J(
            "$ graph/head {'checkpoints':^,'items':^}",
            "$ graph/item/# 'hi'",
            "$ graph/checkpoint/# {'id':'^','node':'chat','next':'__END__','state':{}}"),
    CHAT_MEMORY("$ chat/messages {'items':[[1,^]],'last':^}", "$ chat/message/# {}"),
    OPENAI_AGENTS("$ items ^", "$ items/# {'role':'user','content':'hi'}"),
    OPENAI_AGENTS_JS("$ span {'first':1,'next':^}", "$ items/# {'role':'user','content':'hi'}"),
    OPENCLAW("$ turns ^", "$ turns/# []", "$ kept/^ true"),
    CLAUDE(
            "project $ {'log':1,'summary':null}",
            "project/$ 1/entries/# {'type':'user','uuid':'^'}",
            "project/$ 1/entries ^",
            "project/$ 1/ids/^ true",
            "project $/sub {'log':1,'summary':null}",
            "project/$/sub 1/entries ^",
            "project/$/sub 1/ids/^ true",
            "project/$/sub 1/entries/# {'type':'user','uuid':'^'}"),
    GOOGLE_ADK(
            "app sessions/ada/$ {'log':1,'state':{},'updated':1.5}",
            "app/ada/$ 1/events/# {'id':'^','invocation_id':'i','author':'user','timestamp':1.5}",
            "app/ada/$ 1/events ^"),
    PYDANTIC_AI(
            "conversations $ {'conversation_id':'$','revision':'^','log':'$/x'}",
            "log/$/x $-^ {'parent_id':null,'message':{}}",
            "entries $-^ 'log/$/x'");

    public static final String NAMESPACE = "chats";

    private final String lines;

    SampleThread(String... lines) {
        this.lines = String.join("\n", lines);
    }

    /** Returns the writes of one message. The first is the head, and the second the message. */
    public List<String> message(String id, long number) {
        String digits = Long.toString(number);
        return lines.replace("$", id)
                .replace("#", "0".repeat(19 - digits.length()) + digits)
                .replace("^", digits)
                .lines()
                .toList();
    }

    /** Returns the writes of one message and of the adapter's marker, with more members such as {@code 'pending':true}. */
    public List<String> marked(String id, long number, String... members) {
        String adapter = this == CLAUDE
                ? "claude-agent"
                : name().toLowerCase(Locale.ROOT).replace('_', '-');
        DocumentBuilder marker = markerCases().object(adapter);
        marker = marker.with("head", marker.text("head").replaceFirst("(^|/)t$", "$1" + id));
        String value = marker.toText().replaceFirst("}$", "")
                + Stream.of(members).map(member -> "," + member).collect(Collectors.joining()) + "}";
        List<String> writes = new ArrayList<>(message(id, number));
        writes.add(key(writes.get(1)).agent().id() + " " + LayerKeys.THREAD_MARKERS + adapter + " " + value);
        return writes;
    }

    private static DocumentBuilder markerCases() {
        try {
            return DocumentBuilder.parse(
                    JsonBytes.ofTrusted(Files.readAllBytes(Path.of("../clients/marker-cases.json"))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the adapter would find a conversation. */
    public boolean isVisible(Function<Key, @Nullable StoredEntry> store, String id, long newest) {
        List<String> writes = message(id, newest);
        StoredEntry head = store.apply(key(writes.getFirst()));
        StoredEntry cleared = store.apply(key(id + " cleared"));
        StoredEntry last = store.apply(key(writes.getLast()));
        boolean hasLast = last != null && !last.isTombstone();
        boolean hasHead = head != null && !head.isTombstone();
        return switch (this) {
            case LANGGRAPH4J -> hasLast;
            case CHAT_MEMORY ->
                hasHead
                        && !Objects.requireNonNull(Keys.document(head))
                                .items("items")
                                .isEmpty();
            // This adapter reads the items even if the list's key is deleted.
            case OPENAI_AGENTS ->
                hasLast
                        && (cleared == null
                                || cleared.value() == null
                                || Long.parseLong(JsonWriter.text(DocumentBuilder.node(cleared.value()))) < newest);
            default -> hasHead;
        };
    }

    public static Key key(String line) {
        String[] words = line.split(" ", 3);
        return new Agent(NAMESPACE, words[0]).key(words[1]);
    }

    public static List<KeyOperation> puts(List<String> lines) {
        return puts(NAMESPACE, lines);
    }

    public static List<KeyOperation> puts(String namespace, List<String> lines) {
        List<KeyOperation> puts = new ArrayList<>();
        for (String line : lines) {
            String json = line.split(" ", 3)[2].replace('\'', '"');
            Key key = new Agent(namespace, key(line).agent().id()).key(key(line).name());
            puts.add(new KeyOperation.Put(key, JsonBytes.ofTrusted(json.getBytes(StandardCharsets.UTF_8))));
        }
        return puts;
    }
}
