package io.statehouse.node.config;

import io.statehouse.proto.text.GrantText;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses {@code oidc.grants}: {@code GROUP=GRANT,GRANT; GROUP=GRANT}. */
final class GroupGrants {
    /** A group may contain spaces, commas and equals signs, as LDAP names do. */
    private static final Pattern ENTRY = Pattern.compile("(.+?)\\s*=\\s*(\\w+[(:][^=]*)");

    /** Matches separators outside a list of tools. */
    private static final Pattern BETWEEN_GRANTS = Pattern.compile("[,\\s]+(?![^()]*\\))");

    /** Finds a grant in the name of a group, where a missing semicolon leaves it. */
    private static final Pattern STRAY_GRANT = Pattern.compile("=\\s*\\w+[(:]");

    private GroupGrants() {}

    static Map<String, List<Grant>> from(Settings settings) {
        Map<String, List<Grant>> grants = new TreeMap<>();
        for (String text : settings.text(Setting.OIDC_GRANTS).split("[;\\n]", -1)) {
            try {
                if (!text.isBlank()) {
                    add(text.strip(), grants);
                }
            } catch (IllegalArgumentException e) {
                throw new ConfigException(settings.name(Setting.OIDC_GRANTS) + ": " + e.getMessage());
            }
        }
        return Map.copyOf(grants);
    }

    private static void add(String text, Map<String, List<Grant>> grants) {
        Matcher entry = ENTRY.matcher(text);
        if (!entry.matches() || STRAY_GRANT.matcher(entry.group(1)).find()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not GROUP=ROLE:NAMESPACE; separate groups with semicolons");
        }
        BETWEEN_GRANTS
                .splitAsStream(entry.group(2))
                .map(GrantText::parse)
                .map(grant -> new Grant(
                        Role.valueOf(grant.role().toUpperCase(Locale.ROOT)), grant.namespace(), grant.tools()))
                .forEach(grants.computeIfAbsent(entry.group(1), group -> new ArrayList<>())::add);
    }
}
