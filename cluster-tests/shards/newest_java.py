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
    "spring-ai": ("org/springframework/ai/spring-ai-bom",),
    "langchain4j": ("dev/langchain4j/langchain4j-core", "dev/langchain4j/langchain4j"),
    "langgraph4j": ("org/bsc/langgraph4j/langgraph4j-core",),
}
"""The artifacts whose version is the property `NAME.version` in each adapter's POM."""


def newest_release(*metadata: str) -> str:
    """Returns the highest version that every `maven-metadata.xml` lists, without milestones and release candidates."""
    listed: list[set[str]] = [set(re.findall(r"<version>(\d+(?:\.\d+)*)</version>", one)) for one in metadata]
    return max(set.intersection(*listed), key=lambda version: [int(part) for part in version.split(".")])


def _repository() -> str:
    """Returns the repository from which the Maven wrapper downloads Maven."""
    wrapper = (ROOT / ".mvn/wrapper/maven-wrapper.properties").read_text()
    return os.environ.get("MVNW_REPOURL") or re.findall(r"distributionUrl=(.*)/org/apache/maven/", wrapper)[0]


def _metadata(artifact: str) -> str:
    with urlopen(f"{_repository()}/{artifact}/maven-metadata.xml", timeout=TIMEOUT_SECONDS) as response:
        text: str = response.read().decode()
    return text


def main() -> int:
    versions = []
    for name, artifacts in FRAMEWORKS.items():
        metadata = [_metadata(artifact) for artifact in artifacts]
        version = newest_release(*metadata)
        # A mirror may have only some artifacts of the newest release.
        for artifact, one in zip(artifacts, metadata, strict=True):
            if (newer := newest_release(one)) != version:
                print(f"Not tested: {artifact} {newer}, because the repository lacks the rest of that release.")
        versions.append(f"-D{name}.version={version}")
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
