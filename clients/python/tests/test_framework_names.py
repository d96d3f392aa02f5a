"""The check with which adapters report a framework that lacks a private name."""

import sys
from dataclasses import dataclass
from types import SimpleNamespace

import frameworks
import pytest

from statehouse.adapter import require_private_names


@dataclass
class Fields:
    _field: int


class Base:
    def __init__(self):
        self._assigned = 1


class Derived(Base):
    def _method(self): ...


@pytest.fixture(autouse=True)
def framework(monkeypatch):
    monkeypatch.setitem(sys.modules, "framework", SimpleNamespace(Fields=Fields, Derived=Derived, _none=None))


def test_only_missing_names_are_reported_with_the_installed_and_tested_versions():
    present = ["_none", "Fields._field", "Derived._assigned", "Derived._method"]
    require_private_names("pytest", ">=1,<2", {"framework": present})
    names = {"framework": [*present, "_gone", "Derived._gone", "Gone._field"], "json._gone.inner": ["name"]}
    with pytest.raises(ImportError) as raised:
        require_private_names("pytest", ">=1,<2", names)
    assert str(raised.value) == (
        f"pytest {pytest.__version__} lacks framework._gone, framework.Derived._gone, framework.Gone._field, "
        "json._gone.inner.name, which the Statehouse adapter needs. "
        "The adapter is tested with pytest>=1,<2; install such a version, or upgrade the adapter"
    )


def test_framework_that_is_not_installed_raises_the_usual_error():
    with pytest.raises(ModuleNotFoundError, match="No module named 'absent'"):
        require_private_names("absent", ">=1,<2", {"absent._inner": ["name"]})


def test_newest_frameworks_drop_upper_bounds_and_our_own_packages(tmp_path):
    manifest = tmp_path / "pyproject.toml"
    manifest.write_text(
        'dependencies = ["statehouse-client>=0.4.0,<1", "a>=0.28,<0.31"]\nruns = [\n  "b[c]>=1,<2",\n]\n'
    )
    assert frameworks.unbounded([manifest]) == ["a>=0.28", "b[c]>=1"]
