package io.statehouse.node.config;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The configuration of a single node in local mode: {@code statehoused dev}, and the clients' {@code local()}. */
public final class LocalSettings {
    /** These are ignored in the environment, where they are meant for a cluster or its clients. */
    private static final Set<Setting> FIXED = EnumSet.of(
            Setting.NODE_ID,
            Setting.MEMBERS,
            Setting.MEMBERS_FILE,
            Setting.INIT,
            Setting.JOIN,
            Setting.DATA_DIR,
            Setting.USE_MEMORY,
            Setting.ADDR,
            Setting.HTTP_ADDR,
            Setting.RAFT_ADDR,
            Setting.ADVERTISED_ADDRS,
            Setting.INSECURE,
            Setting.TLS_CERT,
            Setting.TLS_KEY,
            Setting.TLS_CA,
            Setting.TLS_CLIENT_AUTH,
            Setting.RAFT_TLS_CERT,
            Setting.RAFT_TLS_KEY,
            Setting.RAFT_TLS_CA,
            Setting.AUTH,
            Setting.AUTH_BOOTSTRAP,
            Setting.AUTH_ADMIN_SHA256,
            Setting.AUTH_SEPARATE_DUTIES,
            Setting.ELECTION_TIMEOUT_MIN_MS,
            Setting.SHUTDOWN_GRACE_MS);

    /** A launcher sets this variable when it starts the node in its program's working directory. */
    private static final String IN_PROGRAM_DIRECTORY = "STATEHOUSE_LOCAL_CWD";

    private static final List<Setting> PATHS =
            List.of(Setting.ARCHIVE_URL, Setting.ARCHIVE_KEY_FILE, Setting.AGENT_REDUCERS_DIR);

    private static final Pattern URL = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*:/");

    private LocalSettings() {}

    /**
     * Rejects relative paths if the launcher has started the node in the root directory instead of its program's. Earlier
     * launchers always do, and others if that directory is deleted or unreadable.
     *
     * @throws ConfigException if a relative path would not mean what it means to the program
     */
    public static void requireResolvablePaths(Map<String, String> environment, Path workingDirectory) {
        if (workingDirectory.getParent() != null || environment.containsKey(IN_PROGRAM_DIRECTORY)) {
            return;
        }
        Settings settings = Settings.resolve(Map.of(), tuning(environment), null);
        for (Setting setting : PATHS) {
            String text = settings.text(setting);
            if (!text.isEmpty()
                    && !URL.matcher(text).lookingAt()
                    && !settings.path(setting).isAbsolute()) {
                throw new ConfigException(settings.name(setting) + " is the relative path " + text
                        + ", but the program's working directory is unknown; use an absolute path");
            }
        }
    }

    /**
     * Returns the configuration. Limits and similar settings come from the environment.
     *
     * @param addresses the addresses that differ from the defaults
     * @param ownerToken the token that callers need; empty if they need none
     */
    public static NodeConfig of(
            Path directory, Map<Setting, String> addresses, Map<String, String> environment, String ownerToken) {
        Map<Setting, String> flags = new EnumMap<>(Setting.class);
        flags.putAll(addresses);
        flags.put(Setting.DATA_DIR, directory.toString());
        flags.put(Setting.INIT, "true");
        flags.put(Setting.AUTH, Boolean.toString(!ownerToken.isEmpty()));
        // The only voter has no reason to wait before it elects itself.
        flags.put(Setting.ELECTION_TIMEOUT_MIN_MS, "100ms");
        flags.put(Setting.SHUTDOWN_GRACE_MS, "2s");
        Settings settings = Settings.resolve(flags, tuning(environment), null);
        return ownerToken.isEmpty()
                ? NodeConfig.from(settings)
                : NodeConfig.from(settings, NodeSecurity.ofOwner(ownerToken));
    }

    private static Map<String, String> tuning(Map<String, String> environment) {
        Map<String, String> tuning = new HashMap<>(environment);
        FIXED.forEach(setting -> tuning.keySet().removeAll(setting.envs()));
        tuning.remove(IN_PROGRAM_DIRECTORY);
        return tuning;
    }
}
