"""A recorded conversation, with the values that its steps read."""

import json
import os
from collections.abc import Callable, Collection, Iterable
from contextlib import suppress
from dataclasses import dataclass, field
from decimal import Decimal
from pathlib import Path
from typing import Any, Literal, Unpack

from ...aio.client import AsyncClient
from ...exceptions import NotFound
from ...review import RunFilter
from ...sync.client import Client
from .._common.clients import blocking_client
from .._common.info import RunInfo, RunOptions
from .._common.masker import Masker
from .._common.masking import mask_secrets
from .._common.messages import Json
from .._core.control import list_runs
from .._events.journal import is_run_event
from .._events.reads import entry_of
from .allowance import Allowance, Money
from .hooks import install_hooks
from .ignore import Ignore, Ignored
from .live import LiveRerun
from .rerun import Rerun, RerunSetup

_FORMAT = "statehouse-recording"
_FOUND_MAX = 10_000


class RerunMode:
    """The validated options of `Recording.rerun`."""

    def __init__(self, model: str, live: Iterable[str], state: str, ignore: Ignored) -> None:
        if model not in ("recorded", "live"):
            raise ValueError(f"model is {model!r}; it must be 'recorded' or 'live', which calls the agent's own model")
        if isinstance(live, str):
            raise TypeError(f"live is {live!r}; it must be a collection of tool names")
        if state not in ("recorded", "current"):
            raise ValueError(f"state is {state!r}; it must be 'recorded' or 'current'")
        self.is_live: bool = model == "live"
        self.live: frozenset[str] = frozenset(live)
        self.is_current: bool = state == "current"
        self.ignore: Ignore = Ignore(ignore)


@dataclass(frozen=True)
class Recording:
    """The events of a session, and the values that each event's step read, indexed by the event's key."""

    session_id: str
    events: list[Json]
    state: dict[str, list[Json]]
    is_from_file: bool = False
    runs: dict[str, RunOptions] = field(default_factory=dict)
    """The labels and the context of each run, by its id."""
    cost_usd: Decimal | None = None
    stopped_runs: list[str] = field(default_factory=list)
    """The ids of the runs that a stop has ended."""

    @classmethod
    def find(
        cls, db: Client | AsyncClient, *, mask: Callable[[Any], Any] = mask_secrets, **filters: "Unpack[RunFilter]"
    ) -> "list[Recording]":
        """Fetches each conversation that has a run matching the filters of `db.runs.find`. This call blocks.

        `limit` counts conversations. Without it, more than 10,000 matches raise `ValueError`.
        """
        limit, sessions, found = filters.pop("limit", None), dict[str, None](), []
        if limit is not None and not (isinstance(limit, int) and limit > 0):
            raise ValueError(f"limit is {limit!r}; it must be a positive integer")
        with blocking_client(db) as client:
            for run in client.runs.find(**filters):
                sessions[run.session_id] = None
                if len(sessions) == limit:
                    break
                if limit is None and len(sessions) > _FOUND_MAX:
                    raise ValueError(f"more than {_FOUND_MAX:,} conversations match; narrow the filters, or pass limit")
            for session_id in sessions:
                # The session may have been removed since the search.
                with suppress(NotFound):
                    found.append(cls.fetch(client, session_id, mask=mask))
        return found

    @classmethod
    def fetch(
        cls, db: Client | AsyncClient, session_id: str, *, mask: Callable[[Any], Any] = mask_secrets
    ) -> "Recording":
        """Fetches the recording of a session. This call blocks.

        `mask` is applied to the values that the steps read. Values that retention has removed are left out.
        """
        events: list[Json] = []
        cost = Decimal(0)
        state: dict[str, list[Json]] = {}
        with blocking_client(db) as client:
            for event in client.sessions.events(session_id):
                if not is_run_event(event.payload) or event.type == "score":
                    continue
                cost += event.cost_usd or 0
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
            has_runs = any("run" in one["payload"] for one in events)
            runs = list_runs(client, {"session_id": session_id}) if has_runs else []
        options = {run.id: _options_of(run) for run in runs}
        stopped = [run.id for run in runs if run.cancellation and run.cancellation.is_stop]
        return cls(session_id, events, state, runs=options, cost_usd=cost or None, stopped_runs=stopped)

    @classmethod
    def load(cls, path: str | os.PathLike[str]) -> "Recording":
        """Reads a file that `save` wrote."""
        content = json.loads(Path(path).read_text(encoding="utf-8"))
        if not isinstance(content, dict) or (content.get("format"), content.get("v")) != (_FORMAT, 1):
            raise ValueError(f"{path} is not a Statehouse recording of version 1")
        runs, cost = content.get("runs", {}), Decimal(str(content.get("cost_usd") or 0)) or None
        return cls(
            content["session_id"],
            content["events"],
            content["state"],
            True,
            runs,
            cost,
            content.get("stopped_runs", []),
        )

    def save(self, path: str | os.PathLike[str]) -> None:
        """Writes the recording as JSON. The file contains the conversation and the values read."""
        content = {"format": _FORMAT, "v": 1, "session_id": self.session_id, "events": self.events, "state": self.state}
        more = {"runs": self.runs, "cost_usd": float(self.cost_usd) if self.cost_usd else None}
        stops = {"stopped_runs": self.stopped_runs} if self.stopped_runs else {}
        text = json.dumps(content | more | stops, indent=1, ensure_ascii=False)
        Path(path).write_text(text + "\n", encoding="utf-8", errors="backslashreplace")

    def rerun(
        self,
        *,
        model: Literal["recorded", "live"] = "recorded",
        live: Iterable[str] = (),
        state: Literal["recorded", "current"] = "recorded",
        ignore: Ignored = (),
        max_cost: Money | None = None,
    ) -> Rerun:
        """Returns a context in which agents get their tool results from this recording. Guarded tools never run.

        Args:
            model: With `"recorded"`, the default, the model's responses are replayed, and the first difference raises
                `Diverged`. With `"live"`, the agent's model is called, and the result lists the differences.
            live: The unguarded tools and hosted MCP servers that really run. Name your read-only tools, so that a
                reworded query does not end the case, and a subagent's tool to test that subagent.
            state: The client and `StatehouseStore` use temporary timelines, with the `"recorded"` state (default) or
                the `"current"` one. A rerun that reads no state needs no server.
            ignore: The parts that are not compared: `"instructions"`, `"model"`, `"tools"`, `"settings"`, `"dates"`, an
                argument such as `"refund.reason"`, or the matches of a compiled regular expression. With
                `"interrupts"`, the application's own interrupts do not get their recorded answers.
            max_cost: The amount in USD after which a live rerun stops with `SpendingLimitReached`. Calls in flight can
                exceed it, and a response without a price stops the remaining calls.
        """
        # Programs written for 0.2 may import their agent inside an offline rerun.
        install_hooks(is_required=model == "live")
        return self._rerun(RerunMode(model, live, state, ignore), Allowance(max_cost))

    def _rerun(self, mode: RerunMode, allowance: Allowance, guarded: Collection[str] = ()) -> Rerun:
        seeds = self.state if self.is_from_file else None
        setup = RerunSetup(mode.ignore, self.runs, self.cost_usd, guarded, self.stopped_runs)
        given = (self.session_id, self.events, mode.live, seeds, mode.is_current, setup)
        return LiveRerun(*given, allowance) if mode.is_live else Rerun(*given)


def _options_of(run: RunInfo) -> RunOptions:
    return {"labels": run.labels} if run.context is None else {"labels": run.labels, "context": run.context}
