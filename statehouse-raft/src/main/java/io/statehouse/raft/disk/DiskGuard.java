package io.statehouse.raft.disk;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.raft.DesiredMembers;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.Member;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.disk.LogMarks.CleanStop;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.raft.tls.MemberTls;
import io.statehouse.statemachine.LogPosition;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a data directory only if this node may vote with it.
 *
 * <p>In order: {@link #open} before anything else, {@link #verifyLog} when the durable position of the state is known and
 * before {@code RaftServer.build()}, the {@code record} methods while running, {@link #recordCleanStop} after the Raft
 * server is closed, {@link #close} last. Ratis is always started with {@code RECOVER}: its directory was made here.
 */
public final class DiskGuard implements AutoCloseable {
    /** The subdirectory with the files of local mode, none of which is data. */
    public static final String LOCAL = "local";

    /** The file of the store's recent sizes. It only serves forecasts, and may be deleted. */
    public static final String STORE_SIZES = "store-sizes";

    private static final Logger LOG = LoggerFactory.getLogger(DiskGuard.class);
    private static final Pattern NODE_ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    static final String MARKS = "marks";
    static final String ADMITTED = "admitted";

    private final Path directory;
    private final NodeIdentity identity;
    private final DirectoryLock lock;
    private final Halt halt;
    // Guards the marks and their file.
    private final Object marksLock = new Object();
    private LogMarks marks;

    private DiskGuard(Path directory, NodeIdentity identity, DirectoryLock lock, Halt halt) {
        this.directory = directory;
        this.identity = identity;
        this.lock = lock;
        this.halt = halt;
        this.marks = LogMarks.read(directory.resolve(MARKS));
    }

    /**
     * Locks the directory and checks its identity and stored vote. For a new cluster, waits for all founding members,
     * serving the Raft port meanwhile and releasing it before returning.
     *
     * @throws StartRefusedException with the exit code and a message for the operator
     */
    public static DiskGuard open(RaftOptions options, Halt halt) {
        return open(options, halt, new IdentityLink(options.tls()), RaftOptions.FREE_BYTES_MIN);
    }

    static DiskGuard open(RaftOptions options, Halt halt, IdentityProbe probe, long freeBytesMin) {
        RatisClasses.require();
        requireNodeId(options);
        Path directory = options.dataDirectory().toAbsolutePath().normalize();
        try {
            DurableFile.createDirectories(directory);
            DirectoryLock lock = DirectoryLock.take(directory);
            try {
                DirectoryAccess.restrict(directory);
                requireSpace(directory, freeBytesMin);
                return new DiskGuard(directory, becomeMember(options, directory, probe, halt), lock, halt);
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            throw new StartRefusedException(
                    ExitCode.STORAGE_FAILED,
                    "the data directory " + directory + " cannot be used: " + FileProblem.of(e),
                    e);
        }
    }

    private static void requireNodeId(RaftOptions options) {
        String id = options.self().id();
        requireNodeId(id);
        if (options.members().stream().noneMatch(member -> member.id().equals(id))) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION, id + " is not one of the members " + options.members());
        }
    }

    private static void requireSpace(Path directory, long freeBytesMin) throws IOException {
        long free = Files.getFileStore(directory).getUsableSpace();
        if (free < freeBytesMin) {
            throw new StartRefusedException(
                    ExitCode.STORAGE_FAILED,
                    "only " + (free >> 20) + " MiB are free in " + directory + ", and a node needs "
                            + (freeBytesMin >> 20) + " MiB to start; free space or move the directory"
                            + (Ballast.exists(directory)
                                    ? "; as a stopgap, delete " + directory.resolve(Ballast.NAME)
                                            + ", start the node, and free more space"
                                    : ""));
        }
    }

    /**
     * Validates a node id.
     *
     * @throws StartRefusedException if it is invalid
     */
    public static void requireNodeId(String id) {
        if (!NODE_ID.matcher(id).matches()) {
            throw new StartRefusedException(
                    ExitCode.BAD_CONFIGURATION, "the node id '" + id + "' does not match " + NODE_ID.pattern());
        }
    }

    /**
     * Returns the file names that mark a data directory as used, or an empty list if a node would treat it as empty.
     */
    public static List<String> namesInUse(Path dataDirectory) throws IOException {
        return Files.exists(dataDirectory) ? IdentityCheck.namesInUse(dataDirectory) : List.of();
    }

    /** Returns whether a node has initialized the directory. */
    public static boolean hasIdentity(Path dataDirectory) {
        return Files.exists(dataDirectory.resolve(IdentityCheck.FILE));
    }

    /** Creates a data directory and its parents durably, with owner-only permissions. */
    public static void createDirectories(Path dataDirectory) throws IOException {
        DurableFile.createDirectories(dataDirectory);
    }

    /**
     * Locks a data directory until the result is closed.
     *
     * @throws StartRefusedException if a node is using it
     */
    public static Closeable lock(Path dataDirectory) throws IOException {
        return DirectoryLock.take(dataDirectory);
    }

    /** Initializes the identity. Each step is durable before the next begins, so startup resumes after a crash. */
    private static NodeIdentity becomeMember(RaftOptions options, Path directory, IdentityProbe probe, Halt halt)
            throws IOException {
        IdentityCheck check = new IdentityCheck(directory, options.self().id());
        NodeIdentity identity = check.read(raftDirectory(directory));
        DesiredMembers desired = options.desired();
        if (desired != null) {
            if (identity == null || (identity.state() == NodeIdentity.State.FORMING && identity.seed() == null)) {
                identity = new ClusterWait(options, desired, probe, check, identity).establishIdentity();
                recordCluster(check, identity);
            } else if (identity.state() == NodeIdentity.State.REMOVED) {
                identity = RemovedData.setAside(directory, identity);
                recordCluster(check, identity);
            }
        } else if (identity == null) {
            identity = begin(options, check, probe);
            check.write(identity);
        }
        if (identity.state() == NodeIdentity.State.REMOVED) {
            throw new StartRefusedException(
                    ExitCode.REMOVED,
                    "cluster " + identity.clusterId() + " has removed " + identity.nodeId()
                            + "; to add it again, start it with an empty data directory and --join");
        }
        if (identity.state() == NodeIdentity.State.FORMING) {
            NodeIdentity founder = new ClusterFormation(options, probe).establishIdentity(identity);
            identity = founder == null ? begin(options, check, probe) : founder;
            recordCluster(check, identity);
        }
        Path metadata = metadataDirectory(directory, identity);
        if (identity.state() == NodeIdentity.State.FORMED) {
            MetadataWitness.watch(metadata, halt);
            // A restored cluster continues after the backup's position, as if all members had installed it as a
            // snapshot.
            SeedBackup seed = identity.seed();
            LogPosition begin = seed == null ? LogPosition.NONE : seed.position();
            format(groupDirectory(directory, identity), begin);
            LogMarks.NONE.withInstalled(begin).write(directory.resolve(MARKS));
            identity = identity.asMember();
            check.write(identity);
        }
        MetadataWitness.check(metadata);
        MetadataWitness.watch(metadata, halt);
        return identity;
    }

    private static void recordCluster(IdentityCheck check, NodeIdentity identity) throws IOException {
        check.write(identity);
        LOG.info(
                "{} a cluster cluster={} member={} founders={}",
                identity.isFounder() ? "founded" : "waiting to be added to",
                identity.clusterId(),
                identity.nodeId(),
                identity.founders().keySet());
    }

    private static NodeIdentity begin(RaftOptions options, IdentityCheck check, IdentityProbe probe) {
        return switch (options.firstStart()) {
            case REFUSED -> throw check.refusedEmpty();
            case FOUND -> NodeIdentity.fresh(options.self().id(), IdentityCheck.newIncarnation());
            case JOIN -> new ClusterDiscovery(options.self(), options.members(), probe).establishIdentity();
        };
    }

    /**
     * Creates an empty Ratis directory; no vote has been cast yet. The term starts at the state's last term, because
     * otherwise an old entry would appear newer than a new one.
     */
    private static void format(Path group, LogPosition begin) throws IOException {
        DurableFile.createDirectories(group);
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(group.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setLogCorruptionPolicy(CorruptionPolicy.EXCEPTION)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build()) {
            storage.initialize();
            if (begin.index() >= 0) {
                storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(begin.term(), null));
            }
        }
        DurableFile.fsyncDirectory(group);
    }

    static Path raftDirectory(Path directory) {
        return directory.resolve("raft");
    }

    private static Path groupDirectory(Path directory, NodeIdentity identity) {
        return raftDirectory(directory).resolve(String.valueOf(identity.clusterId()));
    }

    static Path metadataDirectory(Path directory, NodeIdentity identity) {
        return groupDirectory(directory, identity).resolve("current");
    }

    /** Returns the complete identity: its state is MEMBER, and the cluster id and all founders are known. */
    public NodeIdentity identity() {
        return identity;
    }

    /** Returns the value for {@code raft.server.storage.dir}. Its group directory is named after the cluster id. */
    public Path raftDirectory() {
        return raftDirectory(directory);
    }

    /** Returns the directory for the state machine's database and snapshots. */
    public Path stateDirectory() {
        return stateDirectory(directory);
    }

    /** Returns the state directory of the given data directory. */
    public static Path stateDirectory(Path dataDirectory) {
        return dataDirectory.resolve("state");
    }

    /**
     * Marks a directory with a restored state as a founding member that has not contacted the others yet.
     *
     * @param backup the id of the backup that all founders must start from
     */
    public static void seed(Path dataDirectory, String nodeId, String backup, LogPosition position) throws IOException {
        new IdentityCheck(dataDirectory, nodeId)
                .write(NodeIdentity.fresh(nodeId, IdentityCheck.newIncarnation())
                        .with(new SeedBackup(backup, position)));
    }

    /** Requests another node's identity. Returns null if it does not respond in time. */
    public static @Nullable NodeIdentity identityOf(Member node, MemberTls tls) {
        IdentityText.Response response = new IdentityLink(tls).query(node);
        return response == null ? null : response.identity();
    }

    /**
     * Requests the identity of a joining node.
     *
     * @throws io.statehouse.raft.LogException.ChangeRefused if the node does not report a cluster; the reason indicates
     *     whether a retry may succeed
     */
    public static NodeIdentity identityOfNewcomer(Member node, MemberTls tls) {
        return new IdentityLink(tls).queryNewcomer(node);
    }

    /** Returns the service that responds to peers still forming the cluster, for the gRPC server on the Raft port. */
    public ServerServiceDefinition identityService() {
        byte[] response = IdentityText.encode(identity, Set.of());
        return IdentityLink.service(() -> response);
    }

    /**
     * Reads the whole log, truncates a torn last record that was never acknowledged, and rejects any other damage.
     *
     * @param durable the durable position of the state on this disk
     * @throws StartRefusedException with the details and the repair procedure
     */
    public void verifyLog(LogPosition durable) {
        synchronized (marksLock) {
            try {
                marks = new LogTailCheck(metadataDirectory(directory, identity), marks, durable).verify();
                marks.write(directory.resolve(MARKS));
            } catch (IOException e) {
                throw new StartRefusedException(
                        ExitCode.STORAGE_FAILED,
                        "the Raft log in " + directory + " cannot be read: " + FileProblem.of(e),
                        e);
            }
        }
    }

    /**
     * Records durably that this disk's log contains a committed entry, so that a later startup can detect its loss.
     * Costs two fsyncs, which is cheap enough for every flush of the state.
     */
    public void recordCommitted(LogPosition committed) {
        record(current -> current.withCommitted(committed));
    }

    /** Records durably that a snapshot moves the state beyond the log. Call it before switching to the snapshot. */
    public void recordInstall(LogPosition installed) {
        record(current -> current.withInstalled(installed));
    }

    /** Records durably, ahead of the truncation, that a new leader's entries replace those from this index on. */
    public void recordTruncation(long fromIndex) {
        record(current -> current.withCut(fromIndex));
    }

    /** Records the exact contents of the log. Call it after the Raft server is closed. */
    public void recordCleanStop() {
        CleanStop stop;
        try {
            stop = LogTailCheck.stopOf(metadataDirectory(directory, identity));
        } catch (IOException e) {
            halt.now(ExitCode.LOG_DAMAGED, "cannot read the log back at shutdown", e);
            return;
        }
        if (stop != null) {
            record(current -> current.withStop(stop));
        }
    }

    /** Records durably that this member was removed, so that this incarnation never starts again. */
    public void recordRemoved() {
        try {
            new IdentityCheck(directory, identity.nodeId()).write(identity.asRemoved());
        } catch (IOException e) {
            LOG.warn("cannot record in {} that this member was removed", directory, e);
        }
    }

    /** Records durably that this node was admitted. From then on, absence from the configuration means removal. */
    public void recordAdmitted() {
        try {
            DurableFile.replace(
                    directory.resolve(ADMITTED), (identity.peerId() + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            halt.now(ExitCode.STORAGE_FAILED, "cannot write " + directory.resolve(ADMITTED), e);
        }
    }

    /** Returns whether this node has ever been a member. If not, it may still be waiting to be added. */
    public boolean wasAdmitted() {
        return identity.isFounder() || Files.exists(directory.resolve(ADMITTED));
    }

    /** Returns whether the data from before a removal is still on this disk. */
    public boolean hasRemovedData() {
        return RemovedData.exists(directory);
    }

    /** Deletes the data from before a removal, if any. Call it only once this incarnation {@link #wasAdmitted}. */
    public void deleteRemovedData() throws IOException {
        RemovedData.delete(directory);
    }

    private void record(UnaryOperator<LogMarks> change) {
        synchronized (marksLock) {
            LogMarks next = change.apply(marks);
            if (next.equals(marks)) {
                return;
            }
            try {
                next.write(directory.resolve(MARKS));
                marks = next;
            } catch (IOException e) {
                halt.now(ExitCode.STORAGE_FAILED, "cannot write " + directory.resolve(MARKS), e);
            }
        }
    }

    @Override
    public void close() {
        MetadataWitness.unwatch(metadataDirectory(directory, identity));
        try {
            lock.close();
        } catch (IOException e) {
            LOG.warn("cannot release the lock of {}", directory, e);
        }
    }
}
