"""Writes the events of sessions, and buffers them while the cluster is unreachable."""

import logging
import threading
import time
from collections import OrderedDict, deque
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from .. import _json
from .._ambient import Reads
from .._ids import new_id
from .._placing import MAIN
from ..exceptions import NotFound, OutcomeUnknown, Refused, StatehouseError, Unavailable
from ..sync import _large
from ..sync.client import Client
from ._log import Event, Log, new_event
from .messages import Json

_log = logging.getLogger("statehouse.runs")

UNREACHABLE = (Unavailable, OutcomeUnknown)

CACHED_SESSIONS_MAX = 256
CACHED_BYTES_MAX = 128 << 20
BUFFER_BYTES_MAX = 32 << 20
RETRY_SECONDS = 5.0
_READS_PER_COMMIT = 900
"""A commit's read set holds 1,000 entries; the rest is for the event's causes."""
_CAUSES_MAX = 100
_INLINE_BYTES_MAX = 512 << 10


@dataclass
class Write:
    """The content of one commit: events, and optionally the agent method with which they are recorded."""

    events: Sequence[Event]
    method: str | None = None
    params: Json = field(default_factory=dict)
    reads: Sequence[Json] = ()
    pause: Json | None = None
    unpause: Sequence[str] = ()
    size: int = 0
    """The bytes that it takes in the outage buffer."""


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
        self._lock = threading.Lock()

    def get(self, session_id: str) -> "Journal":
        with self._lock:
            journal = (
                self._cached.pop(session_id, None)
                or next((one for one in reversed(self._behind) if one.id == session_id), None)
                or Journal(self, session_id)
            )
            self._evict_logs(CACHED_BYTES_MAX - journal.log.size)
            self._cached[session_id] = journal
            if len(self._cached) > CACHED_SESSIONS_MAX:
                self._cached.popitem(last=False)
            return journal

    def _evict_logs(self, bytes_max: int) -> None:
        """Drops the least recently used logs, which can be read again. `returned` cannot, so it stays."""
        excess = sum(journal.log.size for journal in self._cached.values()) - bytes_max
        for journal in list(self._cached.values()):
            if excess <= 0:
                return
            if journal.log.size and journal not in self._behind:
                excess -= journal.log.size
                self._cached[journal.id] = unloaded = Journal(self, journal.id)
                unloaded.returned = journal.returned

    def defer(self, journal: "Journal", size: int) -> bool:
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


class Journal:
    """One session's log and its unsent writes. Callers hold `lock`."""

    def __init__(self, owner: Journals, session_id: str) -> None:
        self.id: str = session_id
        self.lock: threading.RLock = threading.RLock()
        self.log: Log = Log()
        self.is_loaded: bool = False
        self.returned: dict[str, bool] = {}
        """The responses that this process has returned to the agent, and whether they came from the log."""
        self.digests: dict[bytes, str] = {}
        """The digests of masked messages, by a cheaper hash of the originals."""
        self._owner, self._db = owner, owner.db
        self._outbox: deque[Write] = deque()
        self._count = 0
        self._dropped = 0

    @property
    def is_empty(self) -> bool:
        return not self._outbox and not self._dropped

    def catch_up(self, is_required: bool = False) -> None:
        """Reads the events of other workers. Unless that is required, a failure leaves the log as it is."""
        is_required = is_required or self._owner.is_strict
        if self._owner.is_down and not is_required:
            return
        try:
            self.flush()
            self._read()
        except StatehouseError as error:
            if is_required:
                raise
            if isinstance(error, UNREACHABLE):
                self._owner.defer(self, 0)

    def append(self, write: Write) -> None:
        """Records a write now, or later if the cluster is unreachable. A refusal of its method is ignored."""
        for event in write.events:
            self.log.add(event)
        self._outbox.append(write)
        if self._owner.is_strict or write.method or not self._owner.is_down:
            try:
                self.flush()
                return
            except UNREACHABLE:
                if self._owner.is_strict:
                    self._defer(write)
                    raise
        self._defer(write)

    def commit(self, write: Write) -> Json:
        """Calls the write's method and returns its response, which has `recorded` only if the events were written."""
        self.flush()
        response = self._send(write)
        self._owner.is_down = False
        with suppress(*UNREACHABLE):
            # The method has taken effect, so its caller must get the response.
            self._fold(write, response.get("recorded"))
        return response

    def flush(self) -> None:
        """Sends the buffered writes in order."""
        while self._outbox:
            write = self._outbox[0]
            try:
                recorded = self._deliver(write)
            except Refused as refusal:
                self._drop(f"the cluster refused them: {refusal}")
                if self._owner.is_strict:
                    raise
                continue
            self._outbox.popleft()
            self._owner.release(write.size)
            self._fold(write, recorded)
        if self._dropped:
            gap = Write([new_event("gap", f"gap/{new_id()}", (self._owner.agent, None), {"dropped": self._dropped})])
            with suppress(Refused):
                self._send(gap)
            self._dropped = 0

    def attach_reads(self, write: Write, event: Event, reads: Reads) -> None:
        """Makes `reads` the read set of an event. Those beyond the limit of a commit are recorded separately."""
        sources = list(reads)
        for number, start in enumerate(range(0, len(sources), _READS_PER_COMMIT)):
            chunk = sources[start : start + _READS_PER_COMMIT]
            listed = [
                {"namespace": one.namespace, "agent": one.agent, "key": one.key, "version": one.version}
                | ({} if one.timeline == MAIN else {"timeline": one.timeline})
                for one in chunk
            ]
            read_set = [
                {"namespace": one.namespace, "agent_id": one.agent, "key": one.key, "version": one.version}
                | {"timeline": one.timeline_id}
                for one in chunk
            ]
            if number == 0:
                event.payload |= {"reads": listed, "as_of": min(filter(None, reads.values()), default=0)}
                write.reads = read_set
            else:
                extra = new_event("state_read", f"{event.key}/reads/{number}", event.lane, {"reads": listed})
                self.append(Write([extra], reads=read_set))
                event.after = [*event.after, extra.key]

    def _defer(self, write: Write) -> None:
        write.size = sum(len(_json.encode(event.payload)) for event in write.events)
        if not self._owner.defer(self, write.size):
            self._drop("the outage buffer is full")

    def _drop(self, reason: str) -> None:
        """Drops all unsent events, since later ones refer to earlier ones. Their methods are still called."""
        count = sum(len(write.events) for write in self._outbox)
        _log.error("dropped %d events of session %s: %s", count, self.id, reason)
        self._dropped += count
        self._owner.release(sum(write.size for write in self._outbox))
        self._outbox = deque(Write((), write.method, write.params) for write in self._outbox if write.method)
        self._reset()

    def _reset(self) -> None:
        self.log, self._count, self.is_loaded = Log(), 0, False

    def _deliver(self, write: Write) -> Json | None:
        """Sends a write. If the whole is refused, sends its parts separately."""
        if write.method:
            if write.events:
                with suppress(Refused):
                    if recorded := self._send(write).get("recorded"):
                        return dict(recorded)
                    write.method = None
            if write.method:
                try:
                    self._db.execute(write.method, write.params)
                except Refused as refusal:
                    _log.warning("%s was refused in session %s: %s", write.method, self.id, refusal)
            write.method = None
        if not write.events:
            return None
        try:
            return dict(self._send(write)["recorded"])
        except Refused as refusal:
            if not write.reads:
                raise
            _log.warning("recording a step of session %s without its read set: %s", self.id, refusal)
            write.reads = ()
            return self._deliver(write)

    def _send(self, write: Write) -> Json:
        call = new_id()
        events, room = [], _INLINE_BYTES_MAX
        for event in write.events:
            text = _json.encode(event.payload, "the event")
            content: Json = {"payload": event.payload}
            if len(text) > room:
                content = {"payload_parts": _large.upload_payload(self._db._calls, call, text)}
            else:
                room -= len(text)
            causes = (self.log.events[key].sequence for key in event.after if key in self.log.events)
            after = sorted(set(filter(None, causes)))[-_CAUSES_MAX:]
            events.append({"key": event.key, "type": event.type, "metadata": event.metadata, "after": after} | content)
        record: Json = {"session_id": self.id, "events": events, "create": {"labels": self._owner.labels}}
        optional: dict[str, Any] = {"reads": list(write.reads), "pause": write.pause, "unpause": list(write.unpause)}
        record |= {name: value for name, value in optional.items() if value}
        if write.method is None:
            return {"recorded": self._db.execute("events.record", record, id=call)}
        return dict(self._db.execute(write.method, write.params | {"record": record}, id=call))

    def _fold(self, write: Write, recorded: Json | None) -> None:
        """Notes where the events were stored, and reads those that another worker stored before them."""
        if recorded is None:
            return
        expected = self._count + len(write.events)
        if None in recorded["sequences"] or recorded["event_count"] < expected:
            # Another worker stored its own version of an event, or the session was erased.
            self._reset()
        else:
            for event, sequence in zip(write.events, recorded["sequences"], strict=True):
                event.sequence = sequence
            if recorded["event_count"] == expected:
                self._count, self.is_loaded = expected, True
                for event in write.events:
                    self.log.add(event)
                return
        self._read()

    def _read(self) -> None:
        try:
            for stored in self._db.sessions.events(self.id, start=self._count + 1):
                if is_run_event(stored.payload):
                    self.log.add(Event(stored.type, stored.payload, sequence=stored.sequence))
                self._count = stored.sequence
        except NotFound:
            self._reset()
        self.is_loaded = True
        for write in self._outbox:
            for event in write.events:
                self.log.add(event)


def is_run_event(payload: Any) -> bool:
    """Whether a run recorded the event. Applications may append their own to the same session."""
    return isinstance(payload, dict) and payload.get("v") == 1 and "key" in payload and "agent" in payload
