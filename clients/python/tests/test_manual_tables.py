"""Generates the manual's tables of options, settings, fixtures and packages. STATEHOUSE_REWRITE=1 rewrites them."""

import ast
import inspect
import json
import os
import re
import tomllib
from itertools import pairwise
from pathlib import Path

from statehouse import House
from statehouse.runs import Recording
from statehouse.runs._house import house
from statehouse.runs._reruns import batch
from statehouse.testing import plugin

ROOT = Path(__file__).resolve().parents[3]


def assert_current(page, source, header, rows):
    file, marker = ROOT / "docs" / page, f"<!-- generated from {source} -->\n"
    head, found, rest = file.read_text().partition(marker)
    assert found
    lines = [f"| {' | '.join(header)} |", "|---" * len(header) + "|", *(f"| {' | '.join(row)} |" for row in rows)]
    current = f"{head}{marker}\n{'\n'.join(lines)}\n\n{rest[rest.index('<!-- /generated') :]}"
    if os.getenv("STATEHOUSE_REWRITE"):
        file.write_text(current)
    assert file.read_text() == current, "run this test with STATEHOUSE_REWRITE=1"


def cell(text):
    return " ".join(text.split()).removesuffix(".")


def documented_parameters(function):
    """Returns the entries under `Args`."""
    entries = inspect.getdoc(function).partition("\nArgs:")[2]
    return dict(re.findall(r"^ {4}(\w+): (.*(?:\n {8}.*)*)", entries, re.MULTILINE))


def documented_fields(module, name):
    """Returns the docstrings that follow the fields of a class."""
    (body,) = (one.body for one in ast.parse(inspect.getsource(module)).body if getattr(one, "name", "") == name)
    return {
        field.target.id: doc.value.value
        for field, doc in pairwise(body)
        if isinstance(field, ast.AnnAssign) and isinstance(doc, ast.Expr)
    }


def option_rows(options):
    return [(f"`{name}`", cell(text)) for name, text in options.items()]


def test_guard_options():
    named = documented_parameters(House.guard)
    del named["options"]
    options = {"key": named["key"]} | documented_fields(house, "HouseGuardOptions") | named
    keywords = {name for name, one in inspect.signature(House.guard).parameters.items() if one.kind is one.KEYWORD_ONLY}
    assert options.keys() == keywords | house.HouseGuardOptions.__optional_keys__
    assert_current("arguments.md", "House.guard", ("option", "meaning"), option_rows(options))


def test_rerun_options():
    options = documented_parameters(Recording.rerun) | documented_fields(batch, "BatchOptions")
    assert options.keys() == batch.BatchOptions.__optional_keys__
    assert_current("reruns.md", "BatchOptions", ("option", "meaning"), option_rows(options))


def test_pytest_fixtures():
    functions = (one for one in ast.parse(inspect.getsource(plugin)).body if isinstance(one, ast.FunctionDef))
    fixtures = {one.name: ast.get_docstring(one) for one in functions if one.name.startswith("statehouse_")}
    assert_current("clients/python.md", "plugin.py", ("fixture", "provides"), option_rows(fixtures))


def test_spring_settings():
    source = "spring-configuration-metadata.json"
    metadata = json.loads((ROOT / "integrations/spring-boot-starter/src/main/resources/META-INF" / source).read_text())
    rows = [
        (f"`{one['name']}`", json.dumps(one.get("defaultValue", "")).strip('"'), cell(one["description"]))
        for one in metadata["properties"]
    ]
    assert_current("frameworks/spring-boot.md", source, ("property", "default", "meaning"), rows)


def requirements(folder):
    """Returns what a package needs besides the client, or None for a Java module."""

    def listed(names):
        return ", ".join(f"`{name}`" for name in names if not name.startswith("statehouse-"))

    if (folder / "package.json").exists():
        package = json.loads((folder / "package.json").read_text())
        peers = (f"{name}@{versions}" for name, versions in package["peerDependencies"].items())
        return f"Node `{package['engines']['node']}`, {listed(peers)}"
    if (folder / "pyproject.toml").exists():
        project = tomllib.loads((folder / "pyproject.toml").read_text())["project"]
        extras = (f"; for `[{name}]`, {listed(one)}" for name, one in project.get("optional-dependencies", {}).items())
        return f"Python `{project['requires-python']}`, {listed(project['dependencies'])}{''.join(extras)}"
    return None


def test_package_versions():
    folders = sorted((ROOT / "integrations").iterdir())
    rows = [(f"[{one.name}]({one.name}.md)", needs) for one in folders if (needs := requirements(one))]
    assert_current("frameworks/adapters.md", "the packages' manifests", ("folder", "requires"), rows)
