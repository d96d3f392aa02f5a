"""Generates statehouse.sync from statehouse.aio by text substitution.

Each has its own handwritten `_io.py`.
"""

import re
import subprocess
import sys
import tempfile
from pathlib import Path

SOURCE = Path(__file__).resolve().parent.parent / "src" / "statehouse" / "aio"
TARGET = SOURCE.parent / "sync"
SETTINGS = SOURCE.parents[2] / "pyproject.toml"

WORDS = (
    (r"\basync (def|with|for)\b", r"\1"),
    (r"\bawait ", ""),
    (r"\bAwaitable\[(\w+)\]", r"\1"),
    (r"\bAwaitable, |, Awaitable\b", ""),
    (r"\bAsync(?=[A-Z])", ""),
    (r"\b__a(enter|exit|next|iter)__\b", r"__\1__"),
    (r"\bStopAsync", "Stop"),
    (r"\basynccontextmanager\b", "contextmanager"),
    (r"\bThe client for asyncio\. The one for threads, `statehouse.Client`, is made from this file\.", "The client."),
    (r"\bThe client for asyncio\b", "The client for threads"),
)


def made() -> dict[str, str]:
    """Returns the generated files of the sync package, by name."""
    with tempfile.TemporaryDirectory() as directory:
        for source in SOURCE.glob("*.py"):
            if source.name != "_io.py":
                text = source.read_text()
                for pattern, replacement in WORDS:
                    text = re.sub(pattern, replacement, text)
                head = f"# Made from aio/{source.name} by tools/make_sync.py; change that one.\n"
                (Path(directory) / source.name).write_text(head + text)
        for action in (["check", "--select=I", "--fix"], ["format"]):
            ruff = [sys.executable, "-m", "ruff", *action, "--quiet", f"--config={SETTINGS}", directory]
            subprocess.run(ruff, check=True)
        return {file.name: file.read_text() for file in sorted(Path(directory).glob("*.py"))}


if __name__ == "__main__":
    for name, text in made().items():
        (TARGET / name).write_text(text)
