"""Result types of the `Statehouse` class. Unlike those of `Client`, they are mutable."""

from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from . import formatting


@dataclass
class StateResult:
    """A current or historical value of a key. `value` is None if the key has no value."""

    value: dict[str, Any] | None
    version: int
    commit_ts: int
    exists: bool
    key: str = field(default="", compare=False)


@dataclass
class Operation:
    """One write or delete of an event; a delete has no value."""

    key: str
    value: dict[str, Any] | None
    version: int


@dataclass(repr=False)
class ReplayEvent:
    """A committed transaction with its operations on one agent. Prints as one line per operation."""

    txn_id: str
    commit_ts: int
    operations: list[Operation]
    namespace: str = "default"
    agent_id: str = ""
    time: datetime | None = field(default=None, compare=False)
    """The commit time, which the printed form shows."""

    def lines(self, verbose: bool = False) -> list[str]:
        """Returns one string per operation. `verbose` adds the transaction id and the full value."""
        texts = []
        seconds = self.commit_ts if self.time is None else int(self.time.timestamp())
        for index, one in enumerate(self.operations):
            kind = "delete" if one.value is None else "write"
            arguments = (seconds, self.agent_id, kind, one.key, one.version)
            if verbose:
                texts.append(formatting.format_event_verbose(*arguments, self.txn_id, index, one.value, self.namespace))
            else:
                texts.append(formatting.format_event_pretty(*arguments, one.value, self.namespace))
        return texts

    def __repr__(self) -> str:
        return "\n".join(self.lines()) or f"<ReplayEvent txn_id={self.txn_id}>"

    def to_dict(self) -> dict[str, Any]:
        """Returns the event as a JSON-serializable dict."""
        return {
            "txn_id": self.txn_id,
            "commit_ts": self.commit_ts,
            "namespace": self.namespace,
            "agent_id": self.agent_id,
            "operations": [{"key": one.key, "value": one.value, "version": one.version} for one in self.operations],
        }
