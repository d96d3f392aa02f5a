package io.statehouse.node.expiry;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reverses the escaping with which adapters turn a thread's id into a name. */
public final class ThreadIds {
    private static final Pattern ESCAPE = Pattern.compile("%(25|2F|40)");

    private ThreadIds() {}

    /** Returns the ids that an agent's name can stand for. Adapters escape a reserved first character in one of two ways. */
    static List<String> of(String agent) {
        return agent.startsWith("%")
                ? List.of(
                        agent,
                        agent.substring(1),
                        ESCAPE.matcher(agent).replaceFirst(escape -> character(escape.group(1))))
                : List.of(agent);
    }

    /** Returns every id whose conversation some adapter would store in an agent with this name. */
    public static List<String> candidates(String agent) {
        List<String> ids = new ArrayList<>(of(agent));
        // PROJECT/ID and PROJECT/ID/SUBAGENT of the Claude Agent SDK, and APP/USER/ID of Google ADK.
        Stream.of(agent.split("/", -1))
                .skip(1)
                .limit(2)
                .map(ThreadIds::ofSegment)
                .forEach(ids::add);
        Matcher log = PydanticKeys.LOG.matcher(agent);
        if (log.matches()) {
            ids.add(log.group(2));
        }
        return ids;
    }

    /** Returns the agents in which adapters may store a thread. */
    static List<String> agentsOf(String id) {
        return id.startsWith("@") || id.startsWith("%")
                ? List.of("%" + id, "%" + Integer.toHexString(id.charAt(0)) + id.substring(1))
                : List.of(id);
    }

    /** Decodes one segment of a name with slashes. */
    static String ofSegment(String segment) {
        return ESCAPE.matcher(segment).replaceAll(escape -> character(escape.group(1)));
    }

    private static String character(String hex) {
        return Character.toString(HexFormat.fromHexDigits(hex));
    }
}
