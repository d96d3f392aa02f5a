package io.statehouse.proto.text;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A grant as commands and settings write it: {@code ROLE:NAMESPACE}, or {@code approver(TOOL,TOOL):NAMESPACE}. */
public record GrantText(String role, String namespace, List<String> tools) {
    public static final List<String> ROLES = List.of("reader", "writer", "approver", "operator", "admin");

    private static final Pattern FORM = Pattern.compile("(\\w+)(?:\\(([^()]*)\\))?:(.+)", Pattern.DOTALL);

    public GrantText {
        tools = List.copyOf(tools);
    }

    /** Parses a grant, or throws {@link IllegalArgumentException}. */
    public static GrantText parse(String text) {
        Matcher form = FORM.matcher(text);
        String role = form.matches() ? form.group(1).toLowerCase(Locale.ROOT) : "";
        if (!ROLES.contains(role)) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not ROLE:NAMESPACE; the roles are " + ROLES + ", and * means all namespaces");
        }
        String listed = form.group(2);
        List<String> tools = listed == null
                ? List.of()
                : Arrays.stream(listed.split(",", -1)).map(String::strip).toList();
        if (tools.contains("") || (listed != null && !role.equals("approver"))) {
            throw new IllegalArgumentException(
                    "'" + text + "' has an invalid list of tools; write approver(TOOL,TOOL):NAMESPACE");
        }
        return new GrantText(role, form.group(3), tools);
    }

    @Override
    public String toString() {
        return role + (tools.isEmpty() ? "" : "(" + String.join(",", tools) + ")") + ":" + namespace;
    }
}
