"""The packages work where they are installed, away from the checkout: from a wheel and from a git URL."""

import os
import re
import subprocess
import tarfile
import venv
from pathlib import Path
from zipfile import ZipFile

import pytest
from nodes import ROOT
from test_readme import examples

pytestmark = pytest.mark.long
PACKAGES = [
    "clients/python",
    *sorted(str(made.parent.relative_to(ROOT)) for made in ROOT.glob("integrations/*/pyproject.toml")),
]


def run(*command: str | Path, directory: Path) -> str:
    environment = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
    done = subprocess.run(
        [str(word) for word in command], cwd=directory, env=environment, capture_output=True, text=True
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


@pytest.fixture(scope="module")
def packed(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Where the wheels and the sources of all packages are."""
    made = tmp_path_factory.mktemp("packed")
    run(ROOT / "scripts" / "package", "--python", made, directory=made)
    return made


@pytest.mark.parametrize("way", ["wheel", "git"])
def test_the_first_example_runs_where_the_package_is_installed(
    way: str, packed: Path, address: str, namespace: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("STATEHOUSE_NAMESPACE", namespace)
    venv.create(tmp_path / "venv", with_pip=True)
    python = tmp_path / "venv" / "bin" / "python"
    wheel = next(packed.glob("statehouse_client-*.whl"))
    source = wheel if way == "wheel" else f"git+file://{ROOT}#subdirectory=clients/python"
    run(python, "-m", "pip", "install", "--quiet", source, directory=tmp_path)
    (tmp_path / "example.py").write_text(examples()[0].replace("localhost:50051", address))
    assert run(python, "example.py", directory=tmp_path) == "book a flight is version 1\n"
    ctl = tmp_path / "venv" / "bin" / "statehousectl"
    assert '"budget": 400' in run(ctl, "--address", address, "get", "ada", "plan", directory=tmp_path)


@pytest.mark.parametrize("package", PACKAGES)
def test_a_package_is_whole_as_a_wheel_and_as_sources(package: str, packed: Path) -> None:
    name = re.search(r'^name = "(.*)"', (ROOT / package / "pyproject.toml").read_text(), re.MULTILINE)
    assert name is not None
    [wheel] = packed.glob(f"{name[1].replace('-', '_')}-*.whl")
    [sources] = packed.glob(f"{name[1].replace('-', '_')}-*.tar.gz")
    with ZipFile(wheel) as opened, tarfile.open(sources) as unpacked:
        in_wheel, in_sources = opened.namelist(), unpacked.getnames()
    source = ROOT / package / "src"
    written = [
        str(file.relative_to(source)) for file in source.rglob("*") if file.suffix in (".py", ".typed", ".binpb")
    ]
    assert set(written) <= set(in_wheel)
    assert {"LICENSE", "NOTICE"} <= {file.rpartition("/")[2] for file in in_wheel}
    root = sources.name.removesuffix(".tar.gz")
    assert {f"{root}/{file}" for file in ("pyproject.toml", "README.md", *(f"src/{one}" for one in written))} <= set(
        in_sources
    )
