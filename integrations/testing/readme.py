"""The examples of an adapter's README."""

import re
from pathlib import Path
from typing import Any

_EXAMPLE = re.compile(r"^```python\n(.*?)^```$", re.MULTILINE | re.DOTALL)


def run(test: str, address: str) -> dict[str, Any]:
    """Runs the examples in order against this node, and returns the names they define. `test` is the caller's file."""
    names: dict[str, Any] = {"__name__": "readme"}
    for example in _EXAMPLE.findall((Path(test).resolve().parent.parent / "README.md").read_text()):
        shared = example.replace('statehouse.local("./state")', f'statehouse.Client("{address}")')
        exec(compile(shared, "README.md", "exec"), names)
    names["db"].close()
    return names
