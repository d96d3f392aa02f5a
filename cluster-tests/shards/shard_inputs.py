"""Determines which files can affect the result of a shard.

Every file is an input unless a rule here excludes it. The rules read the source of the shard's tests and of the test code
that they use, so a test that starts to use a fixture or a manual page also starts to depend on it.
"""

import re
from collections import defaultdict
from functools import cached_property

from shard_table import Shard
from shard_tree import CHAOS_PREFIX, CHAOS_TEST, Tree, select, stem

_JAVA_TEST_CODE = ("*/src/test/java/*.java", "cluster-tests/src/main/java/*.java")
_CLIENT_TESTS = ("{clients,integrations}/*/test_*.py", "{clients,integrations}/*.test.{ts,js}")
_CLIENT_TEST_CODE = ("{clients,integrations}/*/{test,tests}/*", "integrations/testing/*")
_LANGUAGES = {
    "*.py": re.compile(r"check-python|\.py\b"),
    "*.{ts,js}": re.compile(r'check-typescript|testing(/|" / ")runs'),
}
"""Maps the files of each client language to the text with which other code can run that language's test helpers."""
_CLIENTS = ("{clients,examples,integrations,packaging}/*", "cluster-tests/{soak,src/test/python}/*")
_DEVELOPER_SCRIPTS = "scripts/{bank,bench,chaos,compose-test,dev,mutants,nightly,package,set-version,simulate,soak}"
_KUBERNETES = ("cluster-tests/{,*/}kubernetes/*", "scripts/kubernetes", "packaging/helm/*")
_SITE = ("cluster-tests/src/test/python/manual/*", "scripts/site", "packaging/site/*")
"""Only the shard `site` runs them, and it depends on every file."""
_NEVER_READ = ("{.ci,.github,cluster-tests/shards}/*", "scripts/test")
"""They select and start tests. The fingerprint covers the resulting commands instead."""

_JAVADOC = re.compile(r"^ */\*\*.*?\*/", re.MULTILINE | re.DOTALL)
_READS_MANUAL = re.compile(r'resolve\("docs"\)|/docs/?"|/ "docs"(?! / ")|copy_manual')
_READS_CLIENTS = re.compile(r'check-python|check-typescript|"(\.\./)*(clients|examples|integrations|packaging)[/"]')


class Inputs:
    """Computes the input files of shards in one working tree."""

    def __init__(self, tree: Tree) -> None:
        self._tree = tree
        self._references: dict[str, set[str]] = {}

    def of(self, shard: Shard, tests: list[str]) -> list[str]:
        """Returns the files that the shard's result depends on."""
        files = self._tree.files
        if shard.reads_everything:
            return files
        roots = {CHAOS_TEST if test.startswith(CHAOS_PREFIX) else test for test in tests}
        roots.update(script for script in select(files, "scripts/*") if any(script in one for one in shard.commands))
        if "scripts/kubernetes" in roots:
            roots.update(select(files, *_KUBERNETES))
        runs_clients = bool(shard.commands) or any(not root.endswith(".java") for root in roots)
        modules = {self._module(root) for root in roots if root.endswith(".java")}
        # JUnit loads extensions from service files, and Logback loads appenders from its configuration.
        roots.update(select(files, *(f"{module}/src/test/resources/{{META-INF/*,logback*}}" for module in modules)))
        helpers = set(select(files, *_CLIENT_TEST_CODE)) - self._optional
        for language in _LANGUAGES:
            if shard.commands or select(tests, language):
                roots.update(select(helpers, language))
        used = self._closure(roots)
        text = "\n".join(self._code(file) for file in used)

        excluded = self._optional | set(select(files, *_NEVER_READ, *_KUBERNETES, *_SITE))
        reads_manual = _READS_MANUAL.search(text) is not None
        # The manual's console blocks can run any client.
        reads_clients = runs_clients or reads_manual or _READS_CLIENTS.search(text) is not None
        if not reads_clients:
            needed = self._with_dependencies(modules)
            excluded.update(file for file in select(files, *_CLIENTS) if self._module(file) == "")
            excluded.update(select(files, *(f"{module}/src/*" for module in self._modules.keys() - needed)))
            excluded.update(select(files, "cluster-tests/{soak,src/test/python}/*", "scripts/check-*"))
        for language, mention in _LANGUAGES.items():
            if not mention.search(text):
                excluded.update(select(helpers, language))
        if "scripts/bank" not in used:
            excluded.update(select(files, "cluster-tests/bank/*"))
        if "compatibility" not in text:
            excluded.update(select(files, "compatibility/*"))
        for page in select(files, "*.md", "docs/*"):
            is_shipped = re.search(r"/src/(main|dist)/", page) or (reads_manual and page.startswith("docs/"))
            # The README of a Maven module or of the scripts is in no package, so a test has to name its path.
            is_internal = re.fullmatch(r"(cluster-tests|proto|scripts|statehouse-\w+)/README\.md", page)
            if not is_shipped and (page if is_internal else page.rpartition("/")[2]) not in text:
                excluded.add(page)
        return [file for file in files if file in used or file not in excluded]

    @cached_property
    def _optional(self) -> set[str]:
        """Files that matter only if a test refers to them."""
        return set(select(self._tree.files, *_JAVA_TEST_CODE, *_CLIENT_TESTS, _DEVELOPER_SCRIPTS))

    @cached_property
    def _optional_by_name(self) -> dict[str, list[str]]:
        by_name = defaultdict(list)
        for file in self._optional:
            by_name[stem(file)].append(file)
        return by_name

    def _closure(self, roots: set[str]) -> set[str]:
        used: set[str] = set()
        pending = set(roots)
        while pending:
            used |= pending
            pending = {target for file in pending for target in self._referenced_by(file)} - used
        return used

    def _referenced_by(self, file: str) -> set[str]:
        if file not in self._references:
            code = self._code(file)
            words = {*re.findall(r"\w+", code), *re.findall(r"\w+-\w+", code), *re.findall(r"[\w.-]+\.test\b", code)}
            self._references[file] = {
                target
                for word in words & self._optional_by_name.keys()
                for target in self._optional_by_name[word]
                if _refers_to(file, code, target)
            }
        return self._references[file]

    def _code(self, file: str) -> str:
        text = self._tree.text(file)
        if file.startswith("scripts/"):
            return re.sub(r"(?m)^ *#.*", "", text)
        return _JAVADOC.sub("", text) if file.endswith(".java") else text

    @cached_property
    def _modules(self) -> dict[str, set[str]]:
        """Maps the folder of each Maven module to the folders of the modules that it depends on."""
        folders = re.findall(r"<module>(.*?)</module>", self._tree.text("pom.xml"))
        artifacts = {
            folder: re.findall(r"<artifactId>(.*?)<", self._tree.text(f"{folder}/pom.xml").partition("</parent>")[2])
            for folder in folders
        }
        return {folder: {other for other in folders if artifacts[other][0] in artifacts[folder]} for folder in folders}

    def _module(self, file: str) -> str:
        folder = file.removesuffix("/pom.xml").partition("/src/")[0]
        return folder if folder in self._modules else ""

    def _with_dependencies(self, modules: set[str]) -> set[str]:
        more = modules.union(*(self._modules[module] for module in modules))
        return modules if more == modules else self._with_dependencies(more)


def _refers_to(file: str, code: str, target: str) -> bool:
    """Returns whether code that contains the target's simple name can mean the target."""
    if target.endswith(".java"):
        package = _package(target)
        return _package(file) == package or any(f"{package}.{name}" in code for name in (stem(target), "*"))
    if target.startswith("scripts/"):
        name = re.escape(stem(target))
        return re.search(rf'scripts(/|" / "|", "){name}\b|(command|script|run)\(\s*"{name}"', code) is not None
    return not file.endswith(".java")


def _package(file: str) -> str:
    return file.partition("/java/")[2].rpartition("/")[0].replace("/", ".")
