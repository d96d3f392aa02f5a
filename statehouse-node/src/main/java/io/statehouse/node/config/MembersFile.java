package io.statehouse.node.config;

import io.statehouse.proto.address.HostPort;
import io.statehouse.proto.file.FileProblem;
import io.statehouse.proto.text.TextInput;
import io.statehouse.raft.DesiredMembers;
import io.statehouse.raft.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Reads {@code members.file} on every use. While the file is invalid, the last valid list applies. */
final class MembersFile implements DesiredMembers {
    private static final int BYTES_MAX = 64 << 10;

    private final Path file;
    private final String source;
    private List<Member> members;
    private @Nullable String problem;

    private MembersFile(Path file) {
        this.file = file;
        this.source = Setting.MEMBERS_FILE.key() + " " + file;
        this.members = parse();
    }

    /** Returns the configured file, which must be valid now, or null if there is none. */
    static @Nullable MembersFile from(Settings settings) {
        if (settings.text(Setting.MEMBERS_FILE).isEmpty()) {
            return null;
        }
        for (Setting other : List.of(Setting.MEMBERS, Setting.INIT, Setting.JOIN, Setting.USE_MEMORY)) {
            if (other.isSwitch() ? settings.isOn(other) : !settings.text(other).isEmpty()) {
                throw new ConfigException(settings.name(Setting.MEMBERS_FILE) + " cannot be combined with "
                        + settings.name(other) + "; remove one of them");
            }
        }
        return new MembersFile(settings.path(Setting.MEMBERS_FILE));
    }

    /** Returns the listed members and this node, which may start before it is listed or after it no longer is. */
    synchronized List<Member> withSelf(Settings settings) {
        String id = settings.text(Setting.NODE_ID);
        if (members.stream().anyMatch(member -> member.id().equals(id))) {
            return members;
        }
        if (settings.isDefault(Setting.RAFT_ADDR) || settings.isDefault(Setting.ADDR)) {
            throw new ConfigException(settings.name(Setting.NODE_ID) + " is " + id + ", which is not in " + source
                    + "; list it, or set " + Setting.RAFT_ADDR.key() + " and " + Setting.ADDR.key()
                    + " so that the node can wait until it is listed");
        }
        HostPort raft = Addresses.of(settings, Setting.RAFT_ADDR);
        HostPort api = Addresses.of(settings, Setting.ADDR);
        // A wildcard API address never replaces the listed one, with which the leader admits this node.
        return Stream.concat(members.stream(), Stream.of(new Member(id, raft.toString(), api.toString())))
                .toList();
    }

    @Override
    public synchronized List<Member> read() {
        try {
            members = parse();
            problem = null;
        } catch (ConfigException e) {
            if (!Objects.equals(problem, e.getMessage())) {
                problem = e.getMessage();
                // No static logger: this class is loaded before logging is configured.
                LoggerFactory.getLogger(MembersFile.class).warn("{}; the previous list still applies", problem);
            }
        }
        return members;
    }

    private List<Member> parse() {
        String entries;
        try {
            entries = TextInput.read(file, BYTES_MAX)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(line -> line.replaceFirst(",$", ""))
                    .collect(Collectors.joining(","));
        } catch (IOException e) {
            throw new ConfigException("cannot read " + source + ": " + FileProblem.of(e), e);
        }
        if (entries.isEmpty()) {
            throw new ConfigException(source + " lists no members");
        }
        return List.copyOf(NodeConfig.parseMembers(source, entries));
    }
}
