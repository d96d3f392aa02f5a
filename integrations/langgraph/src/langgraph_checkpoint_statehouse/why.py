"""Explains a thread: which nodes ran in each step, what they read and what they wrote."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from langgraph.checkpoint.serde.types import TASKS

from statehouse import Event

from ._common import reads
from ._common.codec import READABLE, Codec, text
from ._common.flows import Flow
from ._saver import transcripts
from ._saver.names import DELETED, Place, agent
from ._saver.values import items, transcript_ref, whole

_SHOWN = 60


@dataclass(frozen=True)
class Step:
    """One step of a thread."""

    number: int
    """LangGraph's step number; -1 is the first input."""
    source: str
    """The origin of the checkpoint: "input", "loop" (nodes ran), "update" or "fork"."""
    nodes: tuple[str, ...]
    """The nodes that ran."""
    read: Mapping[str, Any]
    """The state before the step."""
    wrote: Mapping[str, Any]
    """The channels that the step changed. A list holds only its new elements."""
    checkpoint_id: str
    parent_id: str
    """The checkpoint that the step started from; empty for the first step."""
    time: datetime
    actor: str
    """The `actor` of the saver that stored the step, if it had one."""

    def __str__(self) -> str:
        who = ", ".join(self.nodes) or self.source
        by = f" ({self.actor})" if self.actor else ""
        return f"step {self.number}: {who}{by} read {_short(self.read)} and wrote {_short(self.wrote)}"


def _short(values: Mapping[str, Any]) -> str:
    return "; ".join(f"{name}: {_cut(_shown(value))}" for name, value in values.items()) or "nothing"


def _shown(value: Any) -> str:
    """Summarizes a value: a list by its last element, a message by its text or tool calls."""
    if isinstance(value, list) and value:
        return f"{len(value)} × … {_shown(value[-1])}" if len(value) > 1 else _shown(value[0])
    if isinstance(value, Mapping):
        return ", ".join(f"{name}={_shown(part)}" for name, part in value.items())
    if calls := getattr(value, "tool_calls", None):
        return " and ".join(f"{call['name']}({_shown(call['args'])})" for call in calls)
    return " ".join(str(getattr(value, "content", value)).split())


def _cut(line: str) -> str:
    return line if len(line) <= _SHOWN else f"{line[: _SHOWN - 1]}…"


def why(codec: Codec, thread_id: str, namespace: str) -> Flow[list[Step]]:
    """Returns the steps whose checkpoints still exist, in the order in which they were stored."""
    name = agent(thread_id)
    deleted = yield reads.get(name, DELETED, None)
    account = _Account(codec, Place(thread_id, namespace))
    for event in (yield lambda db: db.replay(name, start=deleted.commit_ts or None)):
        account.take(event)
    return list(account.steps.values())


class _Account:
    """Rebuilds the steps of a thread from its commits."""

    def __init__(self, codec: Codec, place: Place) -> None:
        self.steps: dict[str, Step] = {}
        self._codec = codec
        self._place = place
        self._held: dict[str, Any] = {}

    def take(self, event: Event) -> None:
        """Applies one commit."""
        for change in event.operations:
            if change.agent != self._place.agent:
                continue
            if change.key == DELETED:
                self.steps.clear()
            elif change.deleted:
                self.steps.pop(change.key, None)
            elif not change.erased:
                self._held[change.key] = change.value
                if change.key.startswith(self._place.checkpoint):
                    place = Place.of_key(self._place.agent, change.key)
                    self.steps[change.key] = self._step(event, place, change.value)

    def _step(self, event: Event, place: Place, record: Mapping[str, Any]) -> Step:
        parent_id = record["parent"]
        before = self._held.get(place.at(parent_id).checkpoint) if parent_id else None
        metadata = self._codec.decode(record["metadata"])
        sent = self._sent(before) if before and metadata.get("source") == "loop" else ()
        return Step(
            metadata.get("step", 0),
            metadata.get("source", ""),
            tuple(dict.fromkeys((*_triggered(record, before), *sent))),
            {channel: self._codec.decode(self._whole(channel, value)) for channel, value in _state(before).items()},
            self._written(_state(record), _state(before)),
            place.id,
            parent_id,
            event.time,
            event.actor,
        )

    def _sent(self, before: Mapping[str, Any]) -> list[str]:
        """Returns the nodes that were started with `Send`, as tool calls are. These leave no trace in `versions_seen`."""
        sends = self._codec.decode(self._whole(TASKS, before["values"].get(TASKS)))
        return [send.node for send in sends or () if hasattr(send, "node")]

    def _whole(self, channel: str, stored: Any) -> Any:
        # Items that retention has erased become None.
        if ref := transcript_ref(stored):
            numbers = items(self._held.get(self._place.transcript(ref.transcript_id)))[: ref.head]
            return [self._held.get(self._place.item(transcripts.CHANNEL, one), {}).get("value") for one in numbers]
        return whole(stored, {number: self._held.get(self._place.item(channel, number)) for number in items(stored)})

    def _written(self, after: Mapping[str, Any], before: Mapping[str, Any]) -> dict[str, Any]:
        written: dict[str, Any] = {}
        for channel, stored in after.items():
            value, old = self._whole(channel, stored), self._whole(channel, before.get(channel))
            if isinstance(value, list) and isinstance(old, list):
                known = {text(element) for element in old}
                value = [element for element in value if text(element) not in known]
                if not value and len(old) == len(self._whole(channel, stored)):
                    continue
            elif channel in before and text(value) == text(old):
                continue
            written[channel] = self._codec.decode(value)
        return written


def _is_known(name: str) -> bool:
    """Whether a node or channel is part of the user's graph, rather than LangGraph's control flow."""
    return name == "__start__" or not name.startswith(("__", "branch:"))


def _state(record: Mapping[str, Any] | None) -> dict[str, Any]:
    return {name: value for name, value in record["values"].items() if _is_known(name)} if record else {}


def _triggered(record: Mapping[str, Any], before: Mapping[str, Any] | None) -> tuple[str, ...]:
    """Returns the nodes that have seen new channel versions since the previous checkpoint."""
    seen = READABLE.decode(record["checkpoint"])["versions_seen"]
    earlier = READABLE.decode(before["checkpoint"])["versions_seen"] if before else {}
    return tuple(node for node, versions in seen.items() if versions != earlier.get(node) and _is_known(node))
