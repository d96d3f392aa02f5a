"""The examples of an adapter's page in the manual."""

import re
from pathlib import Path
from typing import Any

_EXAMPLE = re.compile(r"^```python\n(.*?)^```$", re.MULTILINE | re.DOTALL)
_ROOT = Path(__file__).resolve().parents[2]


def run(page: str, address: str) -> dict[str, Any]:
    """Runs a page's examples in order against this node, and returns the names they define."""
    names: dict[str, Any] = {"__name__": "readme"}
    for example in _EXAMPLE.findall((_ROOT / page).read_text()):
        shared = example.replace('statehouse.local("./state")', f'statehouse.Client("{address}")')
        exec(compile(shared, page, "exec"), names)
    names["db"].close()
    return names
