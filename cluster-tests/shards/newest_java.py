"""Runs the tests of the Java adapters against the newest release of each framework, without changing a POM."""

import os
import re
import subprocess
import sys
from pathlib import Path
from urllib.request import urlopen

from shard_steps import MAVEN

ROOT = Path(__file__).resolve().parents[2]
TIMEOUT_SECONDS = 60
FRAMEWORKS = {
    "spring-ai": "org/springframework/ai/spring-ai-bom",
    "langchain4j": "dev/langchain4j/langchain4j-core",
    "langgraph4j": "org/bsc/langgraph4j/langgraph4j-core",
}
"""The artifact of each adapter's framework. The adapter's POM has the property `NAME.version`."""


def newest_release(metadata: str) -> str:
    """Returns the highest version in a `maven-metadata.xml`, leaving out milestones and release candidates."""
    releases: list[str] = re.findall(r"<version>(\d+(?:\.\d+)*)</version>", metadata)
    return max(releases, key=lambda version: [int(part) for part in version.split(".")])


def _repository() -> str:
    """Returns the repository from which the Maven wrapper downloads Maven."""
    wrapper = (ROOT / ".mvn/wrapper/maven-wrapper.properties").read_text()
    return os.environ.get("MVNW_REPOURL") or re.findall(r"distributionUrl=(.*)/org/apache/maven/", wrapper)[0]


def main() -> int:
    versions = []
    for name, artifact in FRAMEWORKS.items():
        with urlopen(f"{_repository()}/{artifact}/maven-metadata.xml", timeout=TIMEOUT_SECONDS) as response:
            versions.append(f"-D{name}.version={newest_release(response.read().decode())}")
    print(*versions, flush=True)
    folders = [f"integrations/{name}" for name in FRAMEWORKS]
    # --also-make would otherwise run the tests of the server too.
    sources = (file for folder in folders for file in (ROOT / folder).glob("src/test/java/**/*Test.java"))
    packages = sorted({file.parent.as_posix().partition("/src/test/java/")[2] for file in sources})
    tests = (
        f"-Dtest={','.join(f'{package}/*Test' for package in packages)}",
        "-Dtests.layer=any() | none()",
        "-Dsurefire.failIfNoSpecifiedTests=false",
    )
    projects = (f"--projects={','.join(folders)}", "--also-make", "--fail-at-end")
    return subprocess.run([*MAVEN, "-Dquick", *projects, *versions, *tests, "package"], cwd=ROOT).returncode


if __name__ == "__main__":
    sys.exit(main())
