package io.statehouse.node.expiry;

import java.util.List;

/**
 * The keys that each adapter stores, as lines of an agent, a name and a value.
 *
 * <p>{@code $} stands for the thread's id, {@code #} for a message's number as in a list, and {@code ^} for the plain number.
 */
enum SampleThread {
    LANGGRAPH(
            "$ h// {'id':'#','last':{}}",
            "$ i//messages/# 'hi'",
            "$ c//# {}",
            "$ w//#/task/0 {}",
            "%index t/#$ ['$','']",
            "%index m/term/$ '$'"),
    LANGGRAPH_JS("$ h/ {'id':'#'}", "$ v//messages/^ {}", "$ c//# {}", "$ s/# []", "%index t/#$ ['$','','#']"),
    LANGGRAPH4J("$ graph/head {'checkpoints':^,'items':^}", "$ graph/item/# 'hi'", "$ graph/checkpoint/# {}"),
    CHAT_MEMORY("$ chat/messages {'items':[[1,^]],'last':^}", "$ chat/message/# {}"),
    OPENAI_AGENTS("$ items ^", "$ items/# {'role':'user','content':'hi'}"),
    OPENAI_AGENTS_JS("$ span {'first':1,'next':^}", "$ items/# {}"),
    OPENCLAW("$ turns ^", "$ turns/# []", "$ kept/^ true"),
    CLAUDE(
            "project $ {'log':1,'summary':null}",
            "project/$ 1/entries/# {}",
            "project/$ 1/ids/^ true",
            "project $/sub {'log':1,'summary':null}",
            "project/$/sub 1/entries/# {}"),
    GOOGLE_ADK(
            "app sessions/ada/$ {'log':1,'state':{},'updated':1.5}", "app/ada/$ 1/events/# {}", "app/ada/$ 1/events ^"),
    PYDANTIC_AI("conversations $ {'revision':'^','log':'$/x'}", "log/$/x $-^ {}", "entries $-^ 'log/$/x'");

    private final String lines;

    SampleThread(String... lines) {
        this.lines = String.join("\n", lines);
    }

    /** Returns the writes of one message. The first is the head, and the second the message. */
    List<String> message(String id, long number) {
        String digits = Long.toString(number);
        return lines.replace("$", id)
                .replace("#", "0".repeat(19 - digits.length()) + digits)
                .replace("^", digits)
                .lines()
                .toList();
    }
}
