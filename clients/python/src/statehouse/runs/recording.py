"""A recorded conversation, with the values that its steps read."""

import json
import os
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal

from .._placing import MAIN
from ..aio.client import AsyncClient
from ..exceptions import Compacted, NotFound
from ..sync.client import Client
from ..values import EPOCH, Entry
from ._clients import blocking_client
from ._journal import is_run_event
from ._masker import Masker
from .masking import mask_secrets
from .messages import Json
from .rerun import Rerun

_FORMAT = "statehouse-recording"


@dataclass(frozen=True)
class Recording:
    """The events of a session, and the values that each event's step read, indexed by the event's key."""

    session_id: str
    events: list[Json]
    state: dict[str, list[Json]]
    is_from_file: bool = False

    @classmethod
    def fetch(
        cls, db: Client | AsyncClient, session_id: str, *, mask: Callable[[Any], Any] = mask_secrets
    ) -> "Recording":
        """Fetches the recording of a session. This call blocks.

        `mask` is applied to the values that the steps read. Values that retention has removed are left out.
        """
        events: list[Json] = []
        state: dict[str, list[Json]] = {}
        with blocking_client(db) as client:
            for event in client.sessions.events(session_id):
                if not is_run_event(event.payload):
                    continue
                time = event.time.isoformat()
                events.append({"sequence": event.sequence, "type": event.type, "time": time, "payload": event.payload})
                for read in event.payload.get("reads", ()):
                    if entry := entry_of(client, read):
                        place = {name: read[name] for name in ("namespace", "agent", "key", "version")}
                        value = {
                            "commit_ts": entry.commit_ts,
                            "exists": entry.exists,
                            "value": Masker(mask)(entry.value),
                        }
                        state.setdefault(event.payload["key"].partition("/reads/")[0], []).append(place | value)
        return cls(session_id, events, state)

    @classmethod
    def load(cls, path: str | os.PathLike[str]) -> "Recording":
        """Reads a file that `save` wrote."""
        content = json.loads(Path(path).read_text(encoding="utf-8"))
        if not isinstance(content, dict) or (content.get("format"), content.get("v")) != (_FORMAT, 1):
            raise ValueError(f"{path} is not a Statehouse recording of version 1")
        return cls(content["session_id"], content["events"], content["state"], is_from_file=True)

    def save(self, path: str | os.PathLike[str]) -> None:
        """Writes the recording as JSON. The file contains the conversation and the values read."""
        content = {"format": _FORMAT, "v": 1, "session_id": self.session_id, "events": self.events, "state": self.state}
        text = json.dumps(content, indent=1, ensure_ascii=False)
        Path(path).write_text(text + "\n", encoding="utf-8", errors="backslashreplace")

    def rerun(self, *, live: Iterable[str] = (), state: Literal["recorded", "current"] = "recorded") -> Rerun:
        """Returns a context in which agents get their model responses and tool results from this recording.

        The tools named in `live` really run, unless they are guarded. Each step reads and writes a temporary timeline,
        which holds the state at the time of the recording, or the current state if `state` is "current". A rerun that
        reads no state needs no server.
        """
        if isinstance(live, str):
            raise TypeError(f"live is {live!r}; it must be a collection of tool names")
        if state not in ("recorded", "current"):
            raise ValueError(f"state is {state!r}; it must be 'recorded' or 'current'")
        seeds = self.state if self.is_from_file else None
        return Rerun(self.session_id, self.events, frozenset(live), seeds, state == "current")


def entry_of(db: Client, read: Json) -> Entry | None:
    """Returns the key version that an event lists in `reads`, or None if it is no longer stored."""
    if read["version"] == 0:
        return Entry(read["key"], None, 0, 0, EPOCH, False)
    view = db.with_options(namespace=read["namespace"], timeline=read.get("timeline", MAIN))
    with suppress(Compacted, NotFound):
        return view.get(read["agent"], read["key"], version=read["version"])
    return None
