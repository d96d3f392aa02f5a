package io.statehouse.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.FirstStart;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.disk.Bootstrap;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.NodeIdentity;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.raft.tls.MemberTls;
import io.statehouse.raft.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/** Up to five nodes in this JVM that follow a list of desired members, each with a certificate of its own. */
final class ListedCluster implements AutoCloseable {
    final LocalCluster nodes;

    private final Path root;
    private final List<Member> all = LocalCluster.newMembers(5);
    private final List<Thread> starts = new ArrayList<>();
    private volatile List<Member> listed = all.subList(0, 3);

    ListedCluster(Path root) {
        this.root = root;
        this.nodes = LocalCluster.at(root, all, this::options);
        // In advance: a process forked while a node probes its port briefly inherits the socket, so the port looks
        // taken.
        all.forEach(member -> tls("node", member.id()));
        tls("bootstrap");
    }

    RaftOptions options(RaftOptions base) {
        return new RaftOptions(
                base.self(),
                Stream.concat(listed.stream(), Stream.of(base.self()))
                        .distinct()
                        .toList(),
                base.dataDirectory(),
                FirstStart.REFUSED,
                base.electionTimeoutMin(),
                base.electionTimeoutMax(),
                base.entriesInFlightMax(),
                base.batchCommandsMax(),
                base.batchBytesMax(),
                base.queueBytesMax(),
                base.flushInterval(),
                base.limits(),
                base.retention(),
                tls("node", base.self().id()),
                base.featureLevelMax(),
                () -> listed);
    }

    /** Returns the certificate that {@code scripts/certs} creates for these arguments. */
    synchronized MemberTls tls(String... arguments) {
        Path directory = root.resolve("certs");
        String name = arguments[arguments.length - 1];
        Path certificate = directory.resolve(name + ".pem");
        if (!Files.exists(certificate)) {
            var command = new ArrayList<>(List.of("../scripts/certs", "--dir", directory.toString()));
            command.addAll(List.of(arguments));
            try {
                assertThat(new ProcessBuilder(command).start().onExit().join().exitValue())
                        .isZero();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return MemberTls.of(
                new TlsFiles(certificate, directory.resolve(name + "-key.pem"), directory.resolve("ca.pem")));
    }

    /** Lists the first {@code count} nodes. */
    void list(int count) {
        listed = all.subList(0, count);
    }

    void list(List<Member> members) {
        listed = members;
    }

    /** Starts nodes in the background, and waits until they respond on the Raft port. */
    void start(String... ids) {
        for (String id : ids) {
            starts.add(Thread.ofPlatform().daemon().start(() -> nodes.start(id)));
        }
        Stream.of(ids).forEach(this::identity);
    }

    NodeIdentity identity(String id) {
        return await().atMost(LocalCluster.SOON)
                .until(() -> DiskGuard.identityOf(nodes.member(id), tls("bootstrap")), Objects::nonNull);
    }

    Bootstrap.Result bootstrap(MemberTls tls, Instant until, Duration timeout) {
        return new Bootstrap(() -> listed, tls, Clock.systemUTC(), until).run(timeout);
    }

    /** Starts the listed nodes and founds their cluster. */
    UUID found() {
        start(Members.ids(listed).toArray(String[]::new));
        var result = bootstrap(tls("bootstrap"), Instant.MAX, LocalCluster.SOON);
        awaitVoters(listed.size());
        return result.clusterId();
    }

    /** Waits until exactly this many nodes run, and all of them are the voters. */
    void awaitVoters(int count) {
        await().atMost(LocalCluster.SOON.multipliedBy(2))
                .untilAsserted(() -> assertThat(nodes.ids()).hasSize(count).allSatisfy(id -> {
                    assertThat(nodes.log(id).running().guard.wasAdmitted()).isTrue();
                    assertThat(nodes.log(id).running().division().getRaftConf().getPreviousPeers())
                            .isEmpty();
                    assertThat(nodes.log(id).cluster().voters()).hasSize(count);
                    assertThat(nodes.log(id).notReady()).isNull();
                }));
    }

    /** Waits until the node gives this reason for not being admitted. */
    void awaitStatus(String id, String reason) {
        await().atMost(LocalCluster.SOON).untilAsserted(() -> {
            assertThat(nodes.ids()).contains(id);
            assertThat(String.valueOf(nodes.log(id).notReady())).contains(reason);
        });
    }

    @Override
    public void close() {
        starts.forEach(Thread::interrupt);
        await().atMost(LocalCluster.SOON).until(() -> starts.stream().noneMatch(Thread::isAlive));
        nodes.close();
    }
}
