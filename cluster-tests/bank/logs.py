"""The four logs that one seed leaves. The checkers read nothing else."""

import json
import time
from dataclasses import dataclass, field, fields
from pathlib import Path
from typing import Any

Record = dict[str, Any]


class Log(list[Record]):
    """Records in the order in which they happened. Each has a `type`, and a monotonic time `at`."""

    def add(self, type: str, **members: Any) -> None:
        """Appends a record with the current time."""
        self.append({"type": type, "at": time.monotonic(), **members})

    def of(self, type: str) -> list[Record]:
        """Returns the records of one type."""
        return [record for record in self if record["type"] == type]


@dataclass(frozen=True)
class Logs:
    """The logs of the bank, the model server and the driver, and the store's content after the last conversation."""

    bank: Log = field(default_factory=Log)
    model: Log = field(default_factory=Log)
    driver: Log = field(default_factory=Log)
    store: Log = field(default_factory=Log)

    @classmethod
    def load(cls, directory: Path) -> "Logs":
        """Reads the files that `save` wrote."""
        texts = [(directory / f"{one.name}.jsonl").read_text() for one in fields(cls)]
        return cls(*(Log(map(json.loads, text.splitlines())) for text in texts))

    def save(self, directory: Path) -> None:
        """Writes each log as a file of JSON lines."""
        for name, log in vars(self).items():
            (directory / f"{name}.jsonl").write_text("".join(f"{json.dumps(record)}\n" for record in log))
