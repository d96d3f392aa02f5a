package io.statehouse.cluster.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import java.util.List;
import java.util.stream.IntStream;

/** The arrows between modules and packages, and what the core may not touch. */
final class Laws {
    private static final String CORE = "io.statehouse.statemachine..";
    private static final String CODEC = "io.statehouse.statemachine.codec..";
    private static final String STORAGE = "io.statehouse.statemachine.storage..";
    private static final String RAFT = "io.statehouse.raft..";
    private static final String[] RAFT_PARTS = {
        "io.statehouse.raft.stop..",
        "io.statehouse.raft.cleanup..",
        "io.statehouse.raft.membership..",
        "io.statehouse.raft.read..",
        "io.statehouse.raft.clock..",
        "io.statehouse.raft.apply..",
        "io.statehouse.raft.propose..",
        "io.statehouse.raft.peer..",
        "io.statehouse.raft.snapshot..",
    };
    /** From top to bottom, as in the module's README. */
    private static final List<String> RAFT_LAYERS = List.of(
            "server",
            "backup",
            "stop",
            "cleanup",
            "membership",
            "read",
            "clock",
            "peer",
            "archive",
            "snapshot",
            "apply",
            "propose",
            "disk",
            "settings",
            "tls");

    /** From top to bottom, as in statehouse-node/README.md. */
    private static final List<String> SERVICE_LAYERS =
            List.of("erasure", "history", "timeline", "admin", "staging", "host", "service", "limit", "failure");

    /** The packages of statehouse-agent, from top to bottom, as in its README. */
    static final List<String> AGENT_MODULE =
            List.of("agent", "reducer", "decision", "reserved", "json", "caller", "error");

    private static final List<String> AGENT_LAYERS = List.of(
            "compound",
            "guard",
            "review",
            "budget",
            "run",
            "pause",
            "user",
            "tool",
            "approval",
            "session",
            "scope",
            "totals",
            "lease",
            "method");

    private static final List<String> GRPC_LAYERS = List.of("endpoint", "stream", "forward", "mapping", "call");

    /** From top to bottom, as in statehouse-client/README.md. */
    private static final List<String> CLI_LAYERS = List.of(
            "bench",
            "notify",
            "doctor",
            "erasure",
            "cluster",
            "transfer",
            "agent",
            "history",
            "data",
            "command",
            "credentials",
            "input",
            "output");

    private static final String NODE = "io.statehouse.node..";
    private static final String CLIENT = "io.statehouse.client..";
    private static final String CLI = "io.statehouse.cli..";
    private static final String DISK = "io.statehouse.proto.storage..";
    private static final String[] LANGUAGE = {"java..", "javax..", "org.jspecify..", "com.sun.management.."};

    static final List<Law> ALL = List.of(
            new Law(
                    "the core uses the language and itself; its codec the stored messages, its storage RocksDB",
                    only(CORE, CORE, DISK, "com.google.protobuf..", "org.rocksdb.."),
                    "package io.statehouse.statemachine.state; class A { io.grpc.Status status; }"),
            new Law(
                    "stored messages are seen by the codec alone",
                    soleImporter(DISK, CODEC, "io.statehouse.proto.."),
                    "package io.statehouse.statemachine.decide; class A { io.statehouse.proto.storage.v1.LogBatch batch; }"),
            new Law(
                    "the core reaches protobuf through the codec alone",
                    noClasses()
                            .that()
                            .resideInAPackage(CORE)
                            .and()
                            .resideOutsideOfPackage(CODEC)
                            .should()
                            .dependOnClassesThat()
                            .resideInAPackage("com.google.protobuf.."),
                    "package io.statehouse.statemachine.event; class A { com.google.protobuf.ByteString bytes; }"),
            new Law(
                    "RocksDB is seen by the storage alone",
                    soleImporter("org.rocksdb..", STORAGE),
                    "package io.statehouse.statemachine.journal; class A { org.rocksdb.RocksDB database; }"),
            new Law(
                    "deciding cannot see storage, so it cannot write",
                    no("io.statehouse.statemachine.decide..", STORAGE, "io.statehouse.statemachine.project.."),
                    "package io.statehouse.statemachine.decide; "
                            + "class A { io.statehouse.statemachine.storage.Store store; }"),
            new Law(
                    "projecting cannot see commands, so it cannot decide",
                    no(
                            "io.statehouse.statemachine.project..",
                            "io.statehouse.statemachine.command..",
                            "io.statehouse.statemachine.decide.."),
                    "package io.statehouse.statemachine.project; "
                            + "class A { io.statehouse.statemachine.command.Command command; }"),
            new Law(
                    "events do not know the commands' deciders, rows or files",
                    no(
                            "io.statehouse.statemachine.event..",
                            "io.statehouse.statemachine.decide..",
                            "io.statehouse.statemachine.project..",
                            STORAGE,
                            CODEC),
                    "package io.statehouse.statemachine.event; "
                            + "class A { io.statehouse.statemachine.storage.Store store; }"),
            new Law(
                    "Raft carries bytes: it sees the core and Ratis, and no message of ours",
                    only(
                            RAFT,
                            RAFT,
                            CORE,
                            "io.statehouse.proto.address..",
                            "io.statehouse.proto.file..",
                            "io.statehouse.proto.tls..",
                            "org.apache.ratis..",
                            "org.slf4j..",
                            "jdk.jfr.."),
                    "package io.statehouse.raft; class A { io.statehouse.proto.v1.HealthRequest request; }"),
            new Law(
                    "Ratis, and all it shades, is seen by Raft alone",
                    soleImporter("org.apache.ratis..", RAFT),
                    "package io.statehouse.node; class A { org.apache.ratis.server.RaftServer server; }"),
            new Law(
                    "other modules see the port of Raft, its logs and settings, offline work, disks and certificates, and none of its parts",
                    noClasses()
                            .that()
                            .resideOutsideOfPackage(RAFT)
                            .should()
                            .dependOnClassesThat()
                            .resideInAnyPackage(RAFT_PARTS),
                    "package io.statehouse.node; class A { io.statehouse.raft.peer.B b; } "
                            + "// package io.statehouse.raft.peer; public class B {}"),
            new Law(
                    "no package of Raft uses one above it",
                    layers("io.statehouse.raft", RAFT_LAYERS),
                    "package io.statehouse.raft.disk; class A { io.statehouse.raft.peer.B b; } "
                            + "// package io.statehouse.raft.peer; public class B {}"),
            new Law(
                    "no service package of the node uses one above it",
                    layers("io.statehouse.node", SERVICE_LAYERS),
                    "package io.statehouse.node.failure; class A { io.statehouse.node.limit.B b; } "
                            + "// package io.statehouse.node.limit; public class B {}"),
            new Law(
                    "the agent module uses only the core and the agent contract, and no other package of the node",
                    agentModuleUsesOnly(
                            CORE, "io.statehouse.proto.agent..", "io.statehouse.proto.text..", "org.slf4j.."),
                    "package io.statehouse.node.agent; class A { io.statehouse.node.service.B b; } "
                            + "// package io.statehouse.node.service; public class B {}"),
            new Law(
                    "no package of the agent module uses one above it",
                    CompositeArchRule.of(layers("io.statehouse.node", AGENT_MODULE))
                            .and(layers("io.statehouse.node.agent", AGENT_LAYERS)),
                    "package io.statehouse.node.agent.lease; class A { io.statehouse.node.agent.run.B b; } "
                            + "// package io.statehouse.node.agent.run; public class B {}"),
            new Law(
                    "no gRPC package of the node uses one above it",
                    layers("io.statehouse.node.grpc", GRPC_LAYERS),
                    "package io.statehouse.node.grpc.call; class A { io.statehouse.node.grpc.stream.B b; } "
                            + "// package io.statehouse.node.grpc.stream; public class B {}"),
            new Law(
                    "no package of the CLI uses one above it",
                    layers("io.statehouse.cli", CLI_LAYERS),
                    "package io.statehouse.cli.output; class A { io.statehouse.cli.data.B b; } "
                            + "// package io.statehouse.cli.data; public class B {}"),
            new Law(
                    "packages have no circle, not even between one and those inside it",
                    slices().matching("io.statehouse.(**)").should().beFreeOfCycles(),
                    "package io.statehouse.raft; class A { io.statehouse.raft.peer.B b; } "
                            + "// package io.statehouse.raft.peer; public class B { io.statehouse.raft.C c; } "
                            + "// package io.statehouse.raft; public class C {}"),
            new Law(
                    "the node sees the wire and never the stored messages",
                    no(NODE, DISK, CLIENT, CLI),
                    "package io.statehouse.node.grpc; class A { io.statehouse.proto.storage.v1.LogBatch batch; }"),
            new Law(
                    "gRPC is seen by the node's grpc package, by connect, which brings HTTP to it, and by the client",
                    soleImporter(
                            "io.grpc..",
                            "io.statehouse.node.grpc..",
                            "io.statehouse.node.connect..",
                            CLIENT,
                            "io.statehouse.proto..",
                            "io.statehouse.cluster.."),
                    "package io.statehouse.node.service; class A { io.grpc.Status status; }"),
            new Law(
                    "Jetty is seen by the node's http package, and by connect",
                    soleImporter("org.eclipse.jetty..", "io.statehouse.node.http..", "io.statehouse.node.connect.."),
                    "package io.statehouse.node.service; class A { org.eclipse.jetty.server.Server server; }"),
            new Law(
                    "OpenTelemetry is seen by the node's tracing package alone, so that a node without it never loads it",
                    soleImporter("io.opentelemetry..", "io.statehouse.node.tracing.."),
                    "package io.statehouse.node.service; class A { io.opentelemetry.api.trace.Span span; }"),
            new Law(
                    "only the node's oidc package uses Nimbus",
                    soleImporter("com.nimbusds..", "io.statehouse.node.oidc.."),
                    "package io.statehouse.node.service; class A { com.nimbusds.jwt.SignedJWT jwt; }"),
            new Law(
                    "only the node's archive package uses the AWS SDK, which is an optional dependency",
                    soleImporter("software.amazon..", "io.statehouse.node.archive.."),
                    "package io.statehouse.node.service; class A { software.amazon.awssdk.regions.Region region; }"),
            new Law(
                    "the node's services know no transport",
                    noClasses()
                            .that()
                            .resideInAnyPackage(packages("io.statehouse.node", SERVICE_LAYERS)
                                    .toArray(String[]::new))
                            .should()
                            .dependOnClassesThat()
                            .resideInAnyPackage("io.statehouse.node.grpc..", "io.statehouse.node.http.."),
                    "package io.statehouse.node.service; class A extends io.statehouse.node.grpc.B {} "
                            + "// package io.statehouse.node.grpc; public class B {}"),
            new Law(
                    "the client knows no type of a server",
                    no(CLIENT, CORE, RAFT, NODE, DISK),
                    "package io.statehouse.client; class A { io.statehouse.statemachine.CommitTs at; }"),
            new Law(
                    "the client does not know its command line",
                    no(CLIENT, CLI, "picocli.."),
                    "package io.statehouse.client; class A { picocli.CommandLine line; }"),
            new Law(
                    "nobody sees the cluster tests",
                    noClasses()
                            .that()
                            .resideOutsideOfPackage("io.statehouse.cluster..")
                            .should()
                            .dependOnClassesThat()
                            .resideInAPackage("io.statehouse.cluster.."),
                    "package io.statehouse.client; class A { io.statehouse.cluster.B b; } "
                            + "// package io.statehouse.cluster; public class B {}"),
            new Law(
                    "the core has no clock: time is data in the log",
                    noCalls(CORE, "read a clock", ForbiddenCalls.CLOCKS),
                    "package io.statehouse.statemachine.decide; class A { long at = System.currentTimeMillis(); }"),
            new Law(
                    "the core has no chance: two replicas must agree",
                    noCalls(CORE, "draw a random value", ForbiddenCalls.CHANCE),
                    "package io.statehouse.statemachine.decide; class A { Object id = java.util.UUID.randomUUID(); }"),
            new Law(
                    "the core has one writer and no network",
                    // Readers fill the row cache, so it needs atomic slots. It never changes a result.
                    CompositeArchRule.of(no(
                                    CORE,
                                    "java.util.concurrent",
                                    "java.util.concurrent.locks..",
                                    "java.net..",
                                    "java.nio.channels.."))
                            .and(noClasses()
                                    .that()
                                    .resideInAnyPackage(CORE)
                                    .and()
                                    .haveNameNotMatching(".*[.]storage[.]RowCache([$].*)?")
                                    .should()
                                    .dependOnClassesThat()
                                    .resideInAPackage("java.util.concurrent..")),
                    "package io.statehouse.statemachine.state; class A { java.util.concurrent.locks.ReentrantLock lock; }"),
            new Law(
                    "wall-clock time and chance enter a node where its parts are put together",
                    noCalls(
                            new String[] {RAFT, NODE},
                            "read a wall clock or draw a random value",
                            ForbiddenCalls.ENTROPY,
                            ForbiddenCalls.ROOTS),
                    "package io.statehouse.raft; class A { java.time.Instant at = java.time.Instant.now(); }"),
            new Law(
                    "no Java serialization",
                    noClasses().should().dependOnClassesThat().haveFullyQualifiedName("java.io.ObjectInputStream"),
                    "package io.statehouse.node; class A { java.io.ObjectInputStream in; }"),
            new Law(
                    "no package and no class is named after nothing in particular",
                    classes()
                            .that()
                            .resideOutsideOfPackage("io.statehouse.proto..")
                            .should(new Names()),
                    "package io.statehouse.node; class KeyUtils {}"));

    private Laws() {}

    private static ArchRule only(String who, String... what) {
        return classes()
                .that()
                .resideInAPackage(who)
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(what).or(resideInAnyPackage(LANGUAGE)));
    }

    private static ArchRule agentModuleUsesOnly(String... what) {
        String[] own = packages("io.statehouse.node", AGENT_MODULE).toArray(String[]::new);
        return classes()
                .that()
                .resideInAnyPackage(own)
                .should()
                .onlyDependOnClassesThat(
                        resideInAnyPackage(own).or(resideInAnyPackage(what)).or(resideInAnyPackage(LANGUAGE)));
    }

    private static ArchRule no(String who, String... what) {
        return noClasses()
                .that()
                .resideInAPackage(who)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(what);
    }

    private static ArchRule layers(String parent, List<String> topToBottom) {
        List<String> packages = packages(parent, topToBottom);
        return CompositeArchRule.of(IntStream.range(1, packages.size())
                .mapToObj(at -> no(packages.get(at), packages.subList(0, at).toArray(String[]::new))
                        .allowEmptyShould(true))
                .toList());
    }

    private static List<String> packages(String parent, List<String> names) {
        return names.stream().map(name -> parent + "." + name + "..").toList();
    }

    private static ArchRule soleImporter(String what, String... who) {
        return noClasses()
                .that()
                .resideOutsideOfPackages(who)
                .and()
                .resideOutsideOfPackage(what)
                .should()
                .dependOnClassesThat(resideInAPackage(what));
    }

    private static ArchRule noCalls(String who, String act, List<String> calls) {
        return noCalls(new String[] {who}, act, calls, List.of());
    }

    private static ArchRule noCalls(String[] who, String act, List<String> calls, List<String> except) {
        return classes().that().resideInAnyPackage(who).should(new ForbiddenCalls(act, calls, except));
    }
}
