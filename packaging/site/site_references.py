"""Generates the API references of the three clients."""

import json
import os
import subprocess
from pathlib import Path

from site_pages import ROOT

_PYTHON_MODULES = (
    "statehouse",
    "statehouse.runs",
    "statehouse.sync",
    "statehouse.aio",
    "statehouse.testing",
    "statehouse.testing.reruns",
)


def python_pages() -> dict[str, str]:
    """Returns the index of all references and the pages that mkdocstrings fills, by their paths."""
    modules = ", ".join(f"[`{module}`](python/{module}.md)" for module in _PYTHON_MODULES)
    index = (
        "# API references\n\nThese are generated from the clients' sources.\n\n"
        f"- Python: {modules}\n- [TypeScript](typescript/index.html)\n- [Java](java/index.html)\n"
    )
    return {"api/index.md": index} | {f"api/python/{one}.md": f"# {one}\n\n::: {one}\n" for one in _PYTHON_MODULES}


def write_typescript(folder: Path) -> None:
    package = ROOT / "clients/typescript"
    exports = json.loads((package / "package.json").read_text())["exports"].values()
    entries = [f"src/{Path(one['import']['default']).stem}.ts" for one in exports if isinstance(one, dict)]
    # TypeDoc runs an older compiler than the one that checks the client.
    options = "--skipErrorChecking --disableSources --excludeInternal --excludeExternals --readme none --logLevel Error"
    subprocess.run(["typedoc", *options.split(), "--out", str(folder), *entries], cwd=package, check=True)


def write_java(folder: Path) -> None:
    folders = (Path(os.environ["STATEHOUSE_DIST"]) / "lib", ROOT / "target/site-work/tools/jars")
    jars = os.pathsep.join(str(jar) for one in folders for jar in one.glob("*.jar"))
    options = "-quiet -notimestamp -Xdoclint:none -encoding UTF-8 -sourcepath . -subpackages io.statehouse.client"
    javadoc = f"{os.environ['JAVA_HOME']}/bin/javadoc"
    sources = ROOT / "statehouse-client/src/main/java"
    subprocess.run([javadoc, *options.split(), "-classpath", jars, "-d", str(folder)], cwd=sources, check=True)
