"""The context through which `statehouse.runs` observes the client's reads and redirects its calls during a rerun."""

from collections import OrderedDict
from collections.abc import Callable, Iterable
from contextvars import ContextVar
from dataclasses import dataclass
from enum import Enum
from threading import Lock
from typing import Protocol

from .exceptions import Unsupported
from .options import Options
from .values import Entry

_WAITING_SESSIONS_MAX = 1024
_WAITING_READS_MAX = 10_000
_STEP_COMMITS_MAX = 32


class Role(Enum):
    """How a client takes part in recorded runs."""

    APPLICATION = "reads are recorded; a rerun redirects its calls"
    STORE = "reports its own reads; a rerun redirects its calls"
    HISTORY = "holds a framework's conversations; refused during a rerun"
    RECORDER = "neither observed nor redirected"


@dataclass(frozen=True)
class KeyRead:
    """A key version that a step read. `timeline` is the name of the timeline, and `timeline_id` its number."""

    namespace: str
    agent: str
    key: str
    version: int
    timeline: str
    timeline_id: int


Reads = dict[KeyRead, int]
"""The snapshot of the first read of each key version, in the order of reading."""


class Step(Protocol):
    """A tool call that is running."""

    @property
    def reads(self) -> Reads: ...

    @property
    def commits(self) -> list[str]: ...


class Forks(Protocol):
    """A rerun that is in progress."""

    def timeline(self, options: Options) -> int:
        """Returns the number of the timeline that a client with these options uses in the current step."""


STEP: ContextVar[Step | None] = ContextVar("statehouse_step", default=None)
RERUN: ContextVar[Forks | None] = ContextVar("statehouse_rerun", default=None)

_locators: list[Callable[[], str | None]] = []
_waiting: OrderedDict[str, Reads] = OrderedDict()
_lock = Lock()


def locate_session_with(locator: Callable[[], str | None]) -> None:
    """Registers a function that returns the session of the calling code, or None outside a run."""
    if locator not in _locators:
        _locators.append(locator)


def observe(namespace: str, timeline: str, timeline_id: int, entries: Iterable[tuple[str, Entry]]) -> None:
    """Adds (agent, entry) pairs to the reads of the running tool, or else of the session's next model request."""
    if RERUN.get() is not None:
        return
    step = STEP.get()
    session = None if step else _session()
    if step is None and session is None:
        return
    with _lock:
        reads = step.reads if step else _waiting.setdefault(str(session), {})
        for agent, entry in entries:
            # A graph that never calls a recorded model would otherwise collect reads without end.
            if step or len(reads) < _WAITING_READS_MAX:
                read = KeyRead(namespace, agent, entry.key, entry.version, timeline, timeline_id)
                reads.setdefault(read, entry.read_ts)
        if len(_waiting) > _WAITING_SESSIONS_MAX:
            _waiting.popitem(last=False)


def observe_commit(role: Role, id: str) -> None:
    """Attributes a transaction to the running tool, if any."""
    step = STEP.get()
    if step and role in (Role.APPLICATION, Role.STORE) and len(step.commits) < _STEP_COMMITS_MAX:
        step.commits.append(id)


def current_reads() -> Reads:
    """Returns a copy of what the calling step has read so far."""
    step = STEP.get()
    with _lock:
        return dict(step.reads if step else _waiting.get(_session() or "", {}))


def take_waiting(session: str) -> Reads:
    """Removes and returns the reads that the session made outside its tools."""
    with _lock:
        return _waiting.pop(session, {})


def fork(role: Role, options: Options) -> int | None:
    """Returns the timeline that replaces the client's own during a rerun, or None if there is none."""
    rerun = RERUN.get()
    if rerun is None or role is Role.RECORDER:
        return None
    if role is Role.HISTORY:
        raise Unsupported(
            "a rerun must not change stored conversations; give the agent an in-memory checkpointer or session",
            "UNSUPPORTED",
        )
    return rerun.timeline(options)


def _session() -> str | None:
    return next(filter(None, (locate() for locate in _locators)), None)
