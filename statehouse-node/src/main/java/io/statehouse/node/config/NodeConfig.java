package io.statehouse.node.config;

import io.statehouse.node.audit.AuditPlace;
import io.statehouse.proto.address.HostPort;
import io.statehouse.raft.DesiredMembers;
import io.statehouse.raft.FirstStart;
import io.statehouse.raft.HostNames;
import io.statehouse.raft.Member;
import io.statehouse.statemachine.FeatureLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The validated configuration of one node; {@link Setting} describes the remaining fields.
 *
 * @param members all members of the cluster, including this node
 * @param desiredMembers the list that the membership follows, or null if only operators change it
 * @param firstStart how to initialize an empty data directory
 * @param apiAddress the gRPC listen address; the address that other members use is in {@code self}
 * @param advertisedAddresses host:port by node id, for nodes that clients and members reach at different addresses
 * @param spans the span export target, or null if spans are not exported
 * @param archive null if continuous backup is off
 * @param warnings messages to log once at startup
 * @param shown the value of each setting by name, with secrets masked
 */
public record NodeConfig(
        Member self,
        List<Member> members,
        @Nullable DesiredMembers desiredMembers,
        FirstStart firstStart,
        Path dataDirectory,
        boolean isInMemory,
        HostPort apiAddress,
        Map<String, String> advertisedAddresses,
        HostPort httpAddress,
        long snapshotInterval,
        int logSegmentBytes,
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        LogFormat logFormat,
        boolean hasReflection,
        boolean areMetricsOpen,
        boolean hasDashboard,
        @Nullable SpanTarget spans,
        int featureLevelMax,
        NodeLimits limits,
        NodeSecurity security,
        NodeAgents agents,
        @Nullable NodeArchive archive,
        List<String> warnings,
        Map<String, String> shown) {
    private static final int LOG_SEGMENT_BYTES_MIN = 64 << 10;
    private static final int LOG_SEGMENT_BYTES_MAX = 1 << 30;
    private static final Pattern NODE_ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    private static final String FOUND_BY_OTHERS =
            "give each member an address that the others can reach, and use the same list on every member";

    /** The format of log lines. */
    public enum LogFormat {
        TEXT,
        JSON
    }

    public NodeConfig {
        members = List.copyOf(members);
        advertisedAddresses = Map.copyOf(advertisedAddresses);
        warnings = List.copyOf(warnings);
        shown = Map.copyOf(shown);
        if (!members.contains(self)) {
            throw new ConfigException("members do not contain this node, " + self.id());
        }
        if (electionTimeoutMin.compareTo(electionTimeoutMax) > 0) {
            throw new ConfigException("election.timeout.min.ms is above election.timeout.max.ms");
        }
        if (isInMemory && members.size() > 1) {
            throw new ConfigException("use.memory requires a single node, but members lists " + members.size());
        }
    }

    /** Returns the location of the audit log, or null for an in-memory node. */
    public @Nullable AuditPlace audit() {
        return isInMemory
                ? null
                : new AuditPlace(
                        dataDirectory.resolve(AuditPlace.DIRECTORY),
                        self.id(),
                        limits.auditFileBytesMax(),
                        limits.auditFilesMax());
    }

    /**
     * Waits until one of this node's own host names resolves. An in-memory node does not wait: it is usually started by
     * hand, so the name may be a typo.
     */
    public void awaitName(HostPort own) {
        if (!isInMemory) {
            HostNames.await(own);
        }
    }

    public static NodeConfig from(Settings settings) {
        return from(settings, NodeSecurity.from(settings));
    }

    static NodeConfig from(Settings settings, NodeSecurity security) {
        MembersFile file = MembersFile.from(settings);
        List<Member> members = file == null
                ? parseMembers(settings.name(Setting.MEMBERS), settings.text(Setting.MEMBERS))
                : file.withSelf(settings);
        Member self = self(settings, members);
        boolean isAsCalled = !members.isEmpty() && settings.isDefault(Setting.ADDR);
        HostPort api = isAsCalled ? HostPort.parse(self.apiAddress()) : Addresses.of(settings, Setting.ADDR);
        HostPort http = Addresses.of(settings, Setting.HTTP_ADDR);
        boolean isInMemory = settings.isOn(Setting.USE_MEMORY);
        if (!settings.isOn(Setting.INSECURE)) {
            security.requireApiTls(Setting.ADDR, api);
            security.requireApiTls(Setting.HTTP_ADDR, http);
            if (!isInMemory) {
                security.requireRaftTls(HostPort.parse(self.raftAddress()));
            }
        }
        return new NodeConfig(
                self,
                members.isEmpty() ? List.of(self) : members,
                file,
                firstStart(settings),
                settings.directory(Setting.DATA_DIR),
                isInMemory,
                api,
                advertisedAddresses(settings),
                http,
                settings.number(Setting.SNAPSHOT_INTERVAL, 1, Long.MAX_VALUE),
                (int) settings.number(Setting.LOG_SEGMENT_BYTES, LOG_SEGMENT_BYTES_MIN, LOG_SEGMENT_BYTES_MAX),
                NodeLimits.millis(settings, Setting.ELECTION_TIMEOUT_MIN_MS),
                NodeLimits.millis(settings, Setting.ELECTION_TIMEOUT_MAX_MS),
                logFormat(settings),
                settings.isOn(Setting.GRPC_REFLECTION),
                settings.isOn(Setting.METRICS_OPEN),
                settings.isOn(Setting.HTTP_DASHBOARD),
                SpanTarget.from(settings),
                (int) settings.number(Setting.FEATURE_LEVEL_MAX, FeatureLevel.FIRST, FeatureLevel.LATEST),
                NodeLimits.from(settings),
                security,
                NodeAgents.from(settings),
                NodeArchive.from(settings),
                warnings(settings, file == null ? members : file.read(), self),
                settings.shown());
    }

    /** Parses a list of members. {@code source} names it in errors. */
    static List<Member> parseMembers(String source, String text) {
        if (text.isEmpty()) {
            return List.of();
        }
        List<Member> members = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        // An empty entry between two commas may be an unset variable.
        for (String part : text.replaceFirst(",\\s*$", "").split(",", -1)) {
            Member member = member(source, part.strip());
            for (String unique : List.of(member.id(), member.raftAddress(), member.apiAddress())) {
                if (!seen.add(unique)) {
                    // Member ids contain no colon, so a value with one is an address.
                    boolean isOfEach =
                            unique.indexOf(':') >= 0 && HostPort.parse(unique).isOfOwnMachine();
                    throw new ConfigException(
                            source + " names " + unique + " twice" + (isOfEach ? "; " + FOUND_BY_OTHERS : ""));
                }
            }
            members.add(member);
        }
        members.sort(Comparator.comparing(Member::id));
        return Collections.unmodifiableList(members);
    }

    private static Member member(String source, String text) {
        int equals = text.indexOf('=');
        int slash = text.indexOf('/');
        if (equals <= 0 || slash < equals) {
            throw new ConfigException(source + " contains " + text + "; expected ID=RAFT_HOST:PORT/API_HOST:PORT");
        }
        String id = checkedId(source, text.substring(0, equals).strip());
        String name = source + " " + id;
        HostPort raft = Addresses.ofMember(name, text.substring(equals + 1, slash));
        HostPort api = Addresses.ofMember(name, text.substring(slash + 1));
        return new Member(id, raft.toString(), api.toString());
    }

    private static Map<String, String> advertisedAddresses(Settings settings) {
        String name = settings.name(Setting.ADVERTISED_ADDRS);
        Map<String, String> addresses = new HashMap<>();
        for (String part : settings.text(Setting.ADVERTISED_ADDRS).split(",", -1)) {
            int equals = part.indexOf('=');
            if (part.isBlank()) {
                continue;
            }
            if (equals < 0) {
                throw new ConfigException(name + " contains " + part.strip() + "; expected ID=HOST:PORT");
            }
            String id = checkedId(name, part.substring(0, equals).strip());
            String address = Addresses.parse(
                            name + " " + id, part.substring(equals + 1).strip())
                    .toString();
            if (addresses.put(id, address) != null) {
                throw new ConfigException(name + " names " + id + " twice");
            }
        }
        return addresses;
    }

    private static Member self(Settings settings, List<Member> members) {
        String id = checkedId(settings.name(Setting.NODE_ID), settings.text(Setting.NODE_ID));
        HostPort raft = Addresses.ofMember(settings.name(Setting.RAFT_ADDR), settings.text(Setting.RAFT_ADDR));
        if (members.isEmpty()) {
            HostPort api = Addresses.of(settings, Setting.ADDR);
            return new Member(id, raft.toString(), api.toString());
        }
        Member self = members.stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new ConfigException(
                        settings.name(Setting.NODE_ID) + " is " + id + ", which is not in members"));
        if (!settings.isDefault(Setting.RAFT_ADDR) && !raft.toString().equals(self.raftAddress())) {
            throw new ConfigException(
                    settings.name(Setting.RAFT_ADDR) + " is " + raft + ", but members says that this node listens on "
                            + self.raftAddress() + "; correct members, or omit " + Setting.RAFT_ADDR.key());
        }
        return self;
    }

    private static String checkedId(String name, String id) {
        if (!NODE_ID.matcher(id).matches()) {
            throw new ConfigException(name + " is not a node id (letters, digits, . _ -, at most 63): " + id);
        }
        return id;
    }

    /** Join overrides init, so that a node never bootstraps a second cluster instead of joining the intended one. */
    private static FirstStart firstStart(Settings settings) {
        FirstStart alone = settings.isOn(Setting.INIT) ? FirstStart.FOUND : FirstStart.REFUSED;
        return settings.isOn(Setting.JOIN) ? FirstStart.JOIN : alone;
    }

    private static LogFormat logFormat(Settings settings) {
        return switch (settings.text(Setting.LOG_FORMAT).toLowerCase(Locale.ROOT)) {
            case "text" -> LogFormat.TEXT;
            case "json" -> LogFormat.JSON;
            default ->
                throw new ConfigException(settings.name(Setting.LOG_FORMAT) + " is neither text nor json: "
                        + settings.text(Setting.LOG_FORMAT));
        };
    }

    private static List<String> warnings(Settings settings, List<Member> members, Member self) {
        List<String> warnings = new ArrayList<>(settings.warnings());
        warnings.addAll(NodeAgents.warnings(settings));
        warnings.addAll(NodeSecurity.warnings(settings));
        warnings.addAll(NodeArchive.warnings(settings));
        warnings.addAll(unreachableAddressWarnings(settings, members));
        warnings.addAll(listenAddressWarnings(settings, members, self));
        Set<String> advertised = new TreeSet<>(advertisedAddresses(settings).keySet());
        members.forEach(member -> advertised.remove(member.id()));
        if (!members.isEmpty() && !advertised.isEmpty()) {
            warnings.add(settings.name(Setting.ADVERTISED_ADDRS) + " lists " + String.join(", ", advertised)
                    + ", which is not in members; this is correct only for members that were added later");
        }
        if (!settings.isOn(Setting.FSYNC_ON_COMMIT)) {
            warnings.add(settings.name(Setting.FSYNC_ON_COMMIT)
                    + " is off and is ignored; every commit is still fsynced on a majority");
        }
        return warnings;
    }

    /**
     * Warns about members with machine-local addresses in a cluster that spans machines. The first leader distributes
     * all addresses, and a node that connects to 0.0.0.0 or localhost reaches itself.
     */
    private static List<String> unreachableAddressWarnings(Settings settings, List<Member> members) {
        long machines = members.stream()
                .map(member -> HostPort.parse(member.raftAddress()))
                .map(raft -> raft.isOfOwnMachine() ? "" : raft.host())
                .distinct()
                .count();
        if (machines < 2) {
            return List.of();
        }
        return members.stream()
                .filter(member -> HostPort.parse(member.raftAddress()).isOfOwnMachine()
                        || HostPort.parse(member.apiAddress()).isOfOwnMachine())
                .map(member -> settings.name(Setting.MEMBERS) + " has " + member.id() + " at " + member.raftAddress()
                        + "/" + member.apiAddress() + ", which other machines cannot reach; " + FOUND_BY_OTHERS)
                .toList();
    }

    /**
     * Warns if the listen address differs from the one in members. Such a node reports ready, but once it leads, every
     * write through another member fails.
     */
    private static List<String> listenAddressWarnings(Settings settings, List<Member> members, Member self) {
        if (members.size() < 2 || settings.isDefault(Setting.ADDR)) {
            return List.of();
        }
        HostPort own = Addresses.of(settings, Setting.ADDR);
        HostPort called = HostPort.parse(self.apiAddress());
        boolean isFound = own.port() == called.port() && (!own.isLoopback() || called.isOfOwnMachine());
        return isFound
                ? List.of()
                : List.of(settings.name(Setting.ADDR) + " is " + own
                        + ", but members tells the other nodes to connect to " + called
                        + "; this is correct only if that address is forwarded here, for example by a proxy");
    }
}
