"""Caches the journals of an agent's sessions, and retries their buffered writes while the cluster is unreachable."""

import logging
import threading
import time
from collections import OrderedDict
from collections.abc import Mapping
from contextlib import suppress
from weakref import WeakValueDictionary

from ...exceptions import Refused, StatehouseError
from ...sync.client import Client
from .journal import Journal

_log = logging.getLogger("statehouse.runs")

CACHED_SESSIONS_MAX = 256
CACHED_BYTES_MAX = 128 << 20
BUFFER_BYTES_MAX = 32 << 20
RETRY_SECONDS = 5.0


class Journals:
    """The recently used sessions of one agent, and the background thread that retries their buffered writes."""

    def __init__(self, db: Client, agent: str, labels: Mapping[str, str], is_strict: bool) -> None:
        self.db: Client = db
        self.agent: str = agent
        self.is_strict: bool = is_strict
        self.labels: dict[str, str] = {**labels, "agent": agent}
        self._cached: OrderedDict[str, Journal] = OrderedDict()
        self._behind: dict[Journal, None] = {}
        """The journals with buffered writes, in order. A session can have two: a running call keeps an evicted one."""
        self._buffered = 0
        self._retrying: threading.Thread | None = None
        self.is_down: bool = False
        """Whether the last attempt failed. Runs do not wait for the cluster then, unless a guard or a budget needs it."""
        self.shares_from: float = 0.0
        """The monotonic time before which no compound request is sent, because a node did not know them."""
        self._shared: WeakValueDictionary[str, Journal] = WeakValueDictionary()
        """The journals whose outbox a checkpointer shares. A second one for the session could overtake it."""
        self._lock = threading.RLock()

    def share(self, session_id: str) -> Journal:
        """Returns a session's journal, which is not replaced for as long as it is in use."""
        with self._lock:
            journal = self._shared[session_id] = self.get(session_id)
            return journal

    def get(self, session_id: str) -> Journal:
        with self._lock:
            journal = (
                self._cached.pop(session_id, None)
                or self._shared.get(session_id)
                or next((one for one in reversed(self._behind) if one.id == session_id), None)
                or Journal(self, session_id)
            )
            self._evict_logs(CACHED_BYTES_MAX - journal.log.size)
            self._cached[session_id] = journal
            if len(self._cached) > CACHED_SESSIONS_MAX:
                self._cached.popitem(last=False)
            return journal

    def _evict_logs(self, bytes_max: int) -> None:
        """Drops the least recently used logs, which can be read again."""
        excess = sum(journal.log.size for journal in self._cached.values()) - bytes_max
        for journal in list(self._cached.values()):
            if excess <= 0:
                return
            if journal.log.size and journal not in self._behind:
                excess -= journal.log.size
                del self._cached[journal.id]

    def defer(self, journal: Journal, size: int) -> bool:
        """Schedules a retry for a journal whose buffer grew by `size` bytes. Returns False if the buffers are full."""
        with self._lock:
            self._behind[journal] = None
            self._buffered += size
            self.is_down = True
            if not (self._retrying and self._retrying.is_alive()):
                _log.warning("Statehouse is unreachable; buffering the events of %s", self.agent)
                self._retrying = threading.Thread(target=self._retry, name="statehouse-runs-retry", daemon=True)
                self._retrying.start()
            return self._buffered <= BUFFER_BYTES_MAX

    def release(self, size: int) -> None:
        with self._lock:
            self._buffered -= size

    def flush(self) -> None:
        """Writes all buffered events, or raises the error that prevents it."""
        while True:
            with self._lock:
                journal = next(iter(self._behind), None)
                if journal is None:
                    self._retrying, self.is_down = None, False
                    return
            if not journal.is_empty:
                # A run must not wait for the journal's lock while this call times out.
                with suppress(Refused):
                    self.db.health()
            with journal.lock:
                journal.flush()
                with self._lock:
                    self._behind.pop(journal, None)

    def _retry(self) -> None:
        while self._retrying is threading.current_thread() and not self.db._calls.connections.is_closed:
            time.sleep(RETRY_SECONDS)
            with suppress(StatehouseError):
                self.flush()
