"""Assigns every test of the long layers to a shard.

A test is named by the path of its file, or by `chaos/ID` for a case of the chaos suite `pr`. It belongs to the first shard
with a matching pattern. In a pattern, `*` matches any text, including `/`, and `{a,b}` matches either alternative.
"""

from dataclasses import dataclass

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
    reads_everything: bool = False
    """Whether its tests scan or copy the source tree, so that a change to any file discards its result."""


DEFAULT = Shard("default", in_ci=True, reads_everything=True)
"""The default layer, which is every test without a `cluster`, `release` or `long` mark."""

SHARDS = (
    DEFAULT,
    Shard(
        "runs",
        (
            "*/src/test/java/*/runs/*",
            "integrations/spring-ai/*/{*Run,*Guard,KilledWorker}*.java",
            "*/test_{run,guard,released_run}*.py",
            "*/test/{run,guard}*.test.{ts,js}",
        ),
        commands=("./scripts/bank --short",),
        in_ci=True,
    ),
    Shard(
        "bank",
        commands=(
            "./scripts/bank --serve",
            "./scripts/bank --chat --short",
            "./scripts/bank --programs",
            "./scripts/bank --unkeyed --no-replay --short",
            "./scripts/bank --restore",
            "./scripts/bank --clients mixed",
            "./scripts/bank --mutant all",
        ),
        tools=("git",),
    ),
    Shard(
        "archive",
        (
            "statehouse-*/*{Archive,Eras,Standby}*.java",
            "statehouse-raft/*{Backup,Restore,Rebuild,Salvage}*.java",
            "cluster-tests/*/ErasedBytesCase.java",
        ),
        in_ci=True,
    ),
    Shard(
        "storage",
        (
            "statehouse-statemachine/*",
            "statehouse-raft/*/{disk/*,Divergence*,FlippedByte*,Scrubber*,RatisLog*}",
            "cluster-tests/*/simulation/*",
        ),
        in_ci=True,
    ),
    Shard("raft", ("statehouse-raft/*",), in_ci=True),
    Shard(
        "upgrade",
        (
            "*/{Release,Upgrade}*.java",
            "*/test_release*.py",
            "*/test/release*.test.ts",
        ),
        tools=("git",),
    ),
    Shard("security", ("*/src/test/java/*/security/*", "proto/*/tls/*")),
    Shard("node", ("statehouse-{agent,node}/*",), tools=("promtool",)),
    Shard("java-client", ("statehouse-client/*", "integrations/*.java")),
    Shard("sign-in", ("cluster-tests/*/browser/Keycloak*",), tools=("chromium",)),
    Shard("browser", ("cluster-tests/*/browser/*",), tools=("chromium", "nginx")),
    Shard(
        "recovery",
        ("cluster-tests/*/cases/{Archive,Backup,Disaster,Export,Return,S3Store,Time}*",),
        tools=("s3",),
    ),
    Shard(
        "operations",
        ("cluster-tests/*/cases/{Audit,Commands,FullDisk,Observing,Operations,Practise,SecureCluster}*",),
    ),
    Shard(
        "packaging",
        (
            "cluster-tests/*/{scripts,release}/*",
            "cluster-tests/*/cases/{Examples,FrameworkVersions,JavaProjects,Quickstart}*",
            "clients/*install*",
        ),
        tools=("chromium",),
        reads_everything=True,
    ),
    Shard(
        "kubernetes",
        commands=("./scripts/kubernetes --chart", "./scripts/kubernetes"),
        tools=("git", "kubernetes", "shellcheck"),
        has_own_workflow=True,
    ),
    Shard(
        "site",
        commands=("shellcheck --external-sources scripts/site", "./scripts/site --guides", "./scripts/site --test"),
        tools=("chromium", "shellcheck"),
        reads_everything=True,
    ),
    Shard("lint", ("cluster-tests/*/architecture/*",), commands=("./scripts/test --lint",), reads_everything=True),
    Shard("faults", ("cluster-tests/*/{bench,check,fault}/*",)),
    Shard("api", ("cluster-tests/*/cluster/{cases/*,conformance/*,InProcess*,Mcp*,Session*}",)),
    Shard("python-failover", ("clients/python/*/test_failover.py",)),
    Shard("python-client", ("clients/python/*",)),
    Shard("langgraph", ("integrations/langgraph/*",), tools=("chromium", "git", "postgresql")),
    Shard("python-adapters", ("integrations/*.py",)),
    Shard("typescript", ("{clients,integrations}/*.test.{ts,js}",), tools=("chromium",)),
    Shard("chaos-1", ("chaos/F{0,1}*",)),
    Shard("chaos-2", ("chaos/F{2,33,35}*",)),
    Shard("chaos-3", ("chaos/F{3,40,42,43}*",)),
    Shard("chaos-4", ("chaos/F{4,5}*",)),
    Shard("chaos-5", ("chaos/*",)),
)
