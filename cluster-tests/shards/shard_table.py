"""Assigns every test of the long layers to a shard, and declares the files that each shard's result depends on.

A test is named by the path of its file, or by `chaos/ID` for a case of the chaos suite `pr`. It belongs to the first shard
with a matching pattern. In a pattern, `*` matches any text, including `/`, and `{a,b}` matches either alternative.
"""

from dataclasses import dataclass

from shard_inputs import (
    BANK,
    CASES,
    CLIENTS,
    CORE,
    DASHBOARD,
    EVERYTHING,
    EXAMPLES,
    FIXTURES,
    HARNESS,
    JAVA_ADAPTERS,
    MANUAL,
    PYTHON,
    PYTHON_ADAPTERS,
    PYTHON_SCRIPTS,
    SERVER,
    SHIPPED_FILES,
    TYPESCRIPT,
    TYPESCRIPT_ADAPTERS,
    Files,
    cluster_tests,
    code,
    files,
    java_tests,
)

SEED = 811
"""Randomized tests use this seed, so that a change is judged by the same cases as the previous one."""


@dataclass(frozen=True)
class Shard:
    """A part of the test suite that runs and is recorded as a unit."""

    name: str
    patterns: tuple[str, ...] = ()
    commands: tuple[str, ...] = ()
    """Shell commands that run in the repository root after the tests. Each counts as one test."""
    tools: tuple[str, ...] = ()
    """Tools that `.ci/run` installs in addition to those of the default layer."""
    in_ci: bool = False
    """Whether `.ci/run` runs it."""
    has_own_workflow: bool = False
    """Whether the matrix of `ci.yml` omits it, because it cannot run in that container."""
    inputs: tuple[Files, ...] = ()
    """The files whose change discards its result, in addition to its tests and the build's files."""
    summary: str = ""
    """Its row in the table of docs/testing.md."""


_BROWSER = (SERVER, DASHBOARD, HARNESS, java_tests("raft,node,client"), cluster_tests("browser"))
_CHAOS = (SERVER, HARNESS, cluster_tests("chaos,check"), files("scripts/chaos"))
_CHAOS_PART = "A part of the chaos suite `pr`"

DEFAULT = Shard("default", in_ci=True, inputs=(EVERYTHING,), summary="The default layer")
"""The default layer, which is every test without a `cluster`, `release` or `long` mark."""

SHARDS = (
    DEFAULT,
    Shard(
        "runs",
        (
            "*/src/test/java/*/runs/*",
            "integrations/spring-ai/*/{*Run,*Guard,KilledWorker}*.java",
            "integrations/spring-boot-starter/*/Guarded{Arguments,Background,Calls,Transactions}Test.java",
            "*/test_{run,guard,house,released_run}*.py",
            "*/test/{run,guard,house}*.test.{ts,js}",
        ),
        commands=("./scripts/bank --short",),
        in_ci=True,
        inputs=(
            SERVER,
            *CLIENTS,
            java_tests("agent,raft,node,client"),
            BANK,
            FIXTURES,
            MANUAL,
            files("statehouse-client/README.md"),
        ),
        summary="Runs and guards in every language and framework",
    ),
    Shard(
        "bank",
        commands=(
            "./scripts/bank --serve",
            "./scripts/bank --chat --short",
            "./scripts/bank --programs",
            "./scripts/bank --unkeyed --no-replay --short",
            "./scripts/bank --restore",
            "./scripts/bank --starter",
            "./scripts/bank --clients mixed",
            "./scripts/bank --clients mixed --programs --short",
            "./scripts/bank --mutant all",
        ),
        tools=("git",),
        inputs=(SERVER, *CLIENTS, BANK, files("compatibility/last-release")),
        summary="The bank test in all its modes",
    ),
    Shard(
        "archive",
        (
            "statehouse-*/*{Archive,Eras,Standby}*.java",
            "statehouse-raft/*{Backup,Restore,Rebuild,Salvage}*.java",
            "cluster-tests/*/ErasedBytesCase.java",
        ),
        in_ci=True,
        inputs=(SERVER, HARNESS, *PYTHON_SCRIPTS, java_tests("statemachine,raft,node,client")),
        summary="The archive, backup, restore and erasure",
    ),
    Shard(
        "storage",
        (
            "statehouse-statemachine/*",
            "statehouse-raft/*/{disk/*,Divergence*,FlippedByte*,Scrubber*,RatisLog*}",
            "cluster-tests/*/simulation/*",
        ),
        in_ci=True,
        inputs=(SERVER, HARNESS, java_tests("statemachine,raft,node"), cluster_tests("simulation"), CASES),
        summary="The state machine, RocksDB and simulated crashes",
    ),
    Shard(
        "raft",
        ("statehouse-raft/*",),
        in_ci=True,
        inputs=(CORE, java_tests("statemachine,raft")),
        summary="Elections, reads, membership, snapshots and clocks",
    ),
    Shard(
        "slow",
        (
            "statehouse-node/*/{AccessMatrix,AgentRepetition,Approval,Backup,ConnectIdle,ForwardedAuthority}Test.java",
            "statehouse-node/*/{FullDisk,LeaderlessWatch,LostAnswer,NodeRetention,OidcProvider,Probes}Test.java",
            "statehouse-node/*/{BudgetRefusal,ClientSecret,NamespaceQuota,QueueDoubt,ThreadExpiry}Test.java",
            "statehouse-node/*/{Budget,CrowdedOpenNode,SignInFlows,ToolLedger,TrainingLoad,Watch}Test.java",
            "statehouse-client/*/{CommandTranscript,CommitPipe,ConflictLoop,DiskCommand,OverviewCommands}Test.java",
            "statehouse-client/*/{ClientFailover,MemberDiscovery,Replay,Statehousectl}Test.java",
            "cluster-tests/*/{AgentClient,LoopDisk,PublishedClient,ReleasedApi}Test.java",
            "integrations/*/Statehouse{ChatMemoryRepository,ChatMemoryStore,Saver}Test.java",
            "clients/typescript/test/{large,serve}.long.test.ts",
            "integrations/*/test/differential.test.ts",
            "chaos/F63",
        ),
        # The Python adapters' tests without the mark `long`. The default layer runs only the client's.
        commands=("./scripts/check-python --tests $(dirname integrations/*/pyproject.toml)",),
        in_ci=True,
        inputs=(
            SERVER,
            HARNESS,
            *CLIENTS,
            java_tests("raft,node,client"),
            cluster_tests("chaos,check,fault,release"),
            EXAMPLES,
            MANUAL,
            files("compatibility/*"),
        ),
        summary="Slower tests of the node and the adapters, the released API, and three faults under load",
    ),
    Shard(
        "upgrade",
        (
            "*/{Release,Upgrade}*.java",
            "*/test_release*.py",
            "*/test/release*.test.ts",
        ),
        tools=("git",),
        inputs=(SERVER, HARNESS, *CLIENTS, cluster_tests("cases,release"), MANUAL, files("compatibility/*")),
        summary="Data, clients and bindings of earlier releases",
    ),
    Shard(
        "security",
        ("*/src/test/java/*/security/*", "proto/*/tls/*"),
        inputs=(SERVER, HARNESS, java_tests("raft,node,client"), cluster_tests("security"), files("proto/src/test/*")),
        summary="TLS, tokens and access rights",
    ),
    Shard(
        "node",
        ("statehouse-{agent,node}/*",),
        tools=("promtool",),
        inputs=(SERVER, SHIPPED_FILES, java_tests("agent,raft,node"), files("docs/monitoring.md")),
        summary="Forwarding, streams, metrics and local mode",
    ),
    Shard(
        "java-client",
        ("statehouse-client/*", "integrations/*.java"),
        commands=(
            "./mvnw -B -q -Dquick -Dboot3 -pl integrations/spring-boot-starter -am package"
            " -Dtest='io/statehouse/spring/*Test' -Dsurefire.failIfNoSpecifiedTests=false -Dtests.layer='any()|none()'",
        ),
        inputs=(SERVER, JAVA_ADAPTERS, java_tests("raft,node,client"), CASES),
        summary="The Java client, the command line and the Java adapters",
    ),
    Shard(
        "sign-in",
        ("cluster-tests/*/browser/Keycloak*",),
        tools=("chromium",),
        inputs=(*_BROWSER, files("docs/security.md")),
        summary="The Keycloak setup",
    ),
    Shard(
        "browser",
        ("cluster-tests/*/browser/*",),
        tools=("chromium", "nginx"),
        inputs=(*_BROWSER, *PYTHON_SCRIPTS, EXAMPLES, FIXTURES, files("docs/operations.md")),
        summary="The dashboard",
    ),
    Shard(
        "recovery",
        ("cluster-tests/*/cases/{Archive,Backup,Disaster,Export,Return,S3Store,Time}*",),
        tools=("s3",),
        inputs=(SERVER, HARNESS, cluster_tests("bench,cases,chaos,check"), MANUAL),
        summary="Disaster recovery with real processes and S3",
    ),
    Shard(
        "operations",
        ("cluster-tests/*/cases/{Audit,Commands,FullDisk,Observing,Operations,Practise,SecureCluster}*",),
        inputs=(SERVER, HARNESS, SHIPPED_FILES, cluster_tests("cases"), MANUAL),
        summary="The manual's `console` blocks",
    ),
    Shard(
        "packaging",
        (
            "cluster-tests/*/{scripts,release}/*",
            "cluster-tests/*/cases/{Examples,FrameworkVersions,JavaProjects,Payables,Quickstart}*",
            "clients/*install*",
        ),
        tools=("chromium",),
        inputs=(EVERYTHING,),
        summary="Scripts, packages and examples",
    ),
    Shard(
        "kubernetes",
        commands=("./scripts/kubernetes --chart", "./scripts/kubernetes"),
        tools=("git", "kubernetes", "shellcheck"),
        has_own_workflow=True,
        inputs=(
            SERVER,
            PYTHON,
            SHIPPED_FILES,
            cluster_tests("kubernetes"),
            code("cluster-tests/kubernetes/*", "packaging/{helm/*,RepackJars.java}", "scripts/{kubernetes,package}"),
            files("Dockerfile", ".dockerignore", "docs/{configuration,kubernetes,monitoring,operations}.md"),
        ),
        summary="The Helm chart, with `kind` or the sandbox",
    ),
    Shard(
        "site",
        commands=("shellcheck --external-sources scripts/site", "./scripts/site --guides", "./scripts/site --test"),
        tools=("chromium", "shellcheck"),
        inputs=(EVERYTHING,),
        summary="The guides' programs and the site",
    ),
    Shard(
        "lint",
        ("cluster-tests/*/architecture/*",),
        commands=("./scripts/test --lint",),
        inputs=(files("*.java", "*.proto", "*.patch", "scripts/test"),),
        summary="Architecture rules, and static checks of test code",
    ),
    Shard(
        "faults",
        ("cluster-tests/*/{bench,check,fault}/*",),
        inputs=(
            SERVER,
            HARNESS,
            java_tests("statemachine,raft,node,client"),
            cluster_tests("bench,check,fault,mutant,simulation"),
            CASES,
        ),
        summary="Damaged disks, the fault injectors and the checkers",
    ),
    Shard(
        "api",
        ("cluster-tests/*/cluster/{cases/*,conformance/*,InProcess*,Mcp*,Session*}",),
        inputs=(SERVER, HARNESS, java_tests("raft,node"), cluster_tests("bench,cases,conformance")),
        summary="Failover, large values and MCP",
    ),
    Shard(
        "python-failover",
        ("clients/python/*/test_failover.py",),
        inputs=(SERVER, PYTHON),
        summary="The Python client while leaders are killed",
    ),
    Shard(
        "python-client",
        ("clients/python/*",),
        inputs=(SERVER, PYTHON, PYTHON_ADAPTERS, TYPESCRIPT, CASES, EXAMPLES, MANUAL),
        tools=("old_python",),
        summary="The rest of the Python client",
    ),
    Shard(
        "langgraph",
        ("integrations/langgraph/*",),
        tools=("chromium", "git", "postgresql"),
        inputs=(
            SERVER,
            DASHBOARD,
            PYTHON,
            CASES,
            EXAMPLES,
            FIXTURES,
            MANUAL,
            code("integrations/langgraph/*", "cluster-tests/soak/*", "scripts/soak"),
            files("README.md"),
        ),
        summary="The Python LangGraph adapter and a short soak test",
    ),
    Shard(
        "python-adapters",
        ("integrations/*.py",),
        inputs=(SERVER, PYTHON, PYTHON_ADAPTERS, CASES, FIXTURES, MANUAL),
        summary="The other Python adapters",
    ),
    Shard(
        "typescript",
        ("{clients,integrations}/*.test.{ts,js}",),
        commands=("./examples/nextjs/run test",),
        tools=("chromium",),
        inputs=(
            SERVER,
            TYPESCRIPT,
            TYPESCRIPT_ADAPTERS,
            CASES,
            FIXTURES,
            MANUAL,
            code("examples/nextjs/*"),
            files("README.md"),
        ),
        summary="The TypeScript client and adapters",
    ),
    Shard("chaos-1", ("chaos/F{0,1}*",), inputs=_CHAOS, summary=_CHAOS_PART),
    Shard("chaos-2", ("chaos/F{2,33,35}*",), inputs=_CHAOS, summary=_CHAOS_PART),
    Shard("chaos-3", ("chaos/F{3,40,42,43}*",), inputs=_CHAOS, summary=_CHAOS_PART),
    Shard("chaos-4", ("chaos/F{4,5}*",), inputs=_CHAOS, summary=_CHAOS_PART),
    Shard("chaos-5", ("chaos/*",), inputs=_CHAOS, summary=_CHAOS_PART),
)
