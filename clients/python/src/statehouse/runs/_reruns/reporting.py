"""Shows the progress of a batch of reruns, and stores its report."""

import logging
import sys
import threading
from collections import Counter
from dataclasses import replace
from decimal import Decimal
from typing import Any

from ...aio.client import AsyncClient
from ...exceptions import StatehouseError
from ...sync.client import Client
from .._common.clients import blocking_client
from .._common.digest import canonical, to_json
from .._common.messages import Json
from .recording import Recording
from .report import RerunResult

_log = logging.getLogger("statehouse.runs")

_BAR_WIDTH = 24
_CASE_BYTES_MAX = 500_000
_LENGTH_MAX = 16_384


class Reporter:
    """Counts results. `header` has the members of the stored header that never change."""

    def __init__(self, header: Json, store: Client | AsyncClient | None, has_bar: bool) -> None:
        self._header, self._has_bar = header, has_bar
        self._db = None if store is None else blocking_client(store)
        self._counts: Counter[str] = Counter()
        self._cost = Decimal(0)
        self._lock = threading.Lock()

    def start(self) -> None:
        """Raises if the report cannot be stored, before any money is spent."""
        self._save({})
        self._draw()

    def add(self, number: int, recording: Recording, result: RerunResult) -> None:
        entry = {"number": number, "session_id": recording.session_id, "result": stored_form(result)}
        keys = [one["payload"]["key"] for one in recording.events[:1]]
        with self._lock:
            self._counts[result.status] += 1
            self._cost += result.now.cost_usd or 0
            self._draw()
            try:
                if not self._save({"entry": entry | {"event_key": keys[0]}} if keys else {}):
                    _log.warning("the rerun of %s was not stored: the namespace lacks that session", result.session_id)
            except StatehouseError as error:
                _log.warning("the rerun of %s was not stored: %s", result.session_id, error)

    def close(self) -> None:
        with self._lock:
            if self._has_bar:
                print(file=sys.stderr)
            if self._db:
                self._db.close()
            self._db, self._has_bar = None, False

    def _save(self, more: Json) -> bool:
        report = self._header | {"counts": dict(self._counts), "cost_usd": self._cost}
        return self._db is None or bool(self._db.execute("reruns.save", {"report": report} | more)["is_stored"])

    def _draw(self) -> None:
        if self._has_bar:
            done, total = self._counts.total(), self._header["conversations"] * self._header["repeats"]
            bar = ("#" * (_BAR_WIDTH * done // total)).ljust(_BAR_WIDTH, "-")
            counts = "".join(f", {count} {status}" for status, count in self._counts.items())
            print(f"\r[{bar}] {done}/{total}{counts}, ${self._cost:.2f}", end="", file=sys.stderr, flush=True)


def stored_form(result: RerunResult) -> Json:
    """Returns a result as the dashboard reads it, with texts and lists cut until it fits into one value."""
    form: Json = to_json(replace(result, error=None), float) | {"findings": result.findings}
    del form["session_id"], form["error"]
    length = _LENGTH_MAX
    while len(canonical(form := _cut(form, length)).encode(errors="replace")) > _CASE_BYTES_MAX and length > 16:
        length //= 2
    return form


def _cut(value: Any, length: int) -> Any:
    if isinstance(value, dict):
        return {name: _cut(part, length) for name, part in list(value.items())[:length]}
    if isinstance(value, list):
        return [_cut(part, length) for part in value[:length]]
    return f"{value[:length]}…" if isinstance(value, str) and len(value) > length else value
