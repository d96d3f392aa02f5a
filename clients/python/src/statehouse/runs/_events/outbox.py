"""The handle through which a checkpointer shares the outbox of a run's session."""

import threading
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress

from ... import _parts, _requests
from ..._placing import MAIN
from ...changes import Condition, Operation
from ...exceptions import StatehouseError
from ...sync.client import Client
from ...values import Read
from .._common.threads import holding
from .journal import Journal
from .write import Chain, Checkpoint

_BACKLOG_MAX = 48
"""Beyond this many items, a checkpointer waits. They still fit one compound request with the next step."""


class Outbox:
    """Lets the checkpoints, responses and results of one invocation wait for the next request that someone waits for.

    They are stored in the order in which they were posted, so no checkpoint is durable before a response that it contains.
    The binding drains the outbox before it reads the conversation. The run's release closes it.
    """

    def __init__(self, journal: Journal, db: Client) -> None:
        self.journal: Journal | None = journal
        """None once it is closed."""
        self.chain: Chain = Chain()
        self._options = db.options
        self._is_open = True
        self._lock = threading.Lock()

    @staticmethod
    def can_share(recorder: Client, checkpointer: Client) -> bool:
        """Whether one request of the recorder's client can do what the checkpointer's own would."""
        ours, theirs = recorder.options, checkpointer.options
        return (
            (ours.addresses, ours.token) == (theirs.addresses, theirs.token)
            and ours.timeline == theirs.timeline == MAIN
            # With tokens, a shared commit names its caller.
            and not (theirs.actor and theirs.token)
        )

    @property
    def accepts(self) -> bool:
        """Whether more may be posted. Otherwise the caller drains it and writes as usual."""
        journal, chain = self.journal, self.chain
        is_usable = self._is_open and not (chain.failure or chain.is_diverged)
        return bool(is_usable and journal and journal.can_post and journal.backlog < _BACKLOG_MAX)

    @property
    def is_idle(self) -> bool:
        """Whether `drain` would do nothing."""
        journal = self.journal
        return journal is None or not journal.backlog

    def transaction(
        self, operations: Iterable[Operation], require: Iterable[Condition], reads: Iterable[Read] = ()
    ) -> _requests.Fields | None:
        """Encodes a transaction of the checkpointer for `post`. Returns None if it is too large."""
        home = self._options.namespace
        encoded = [_requests.operation(home, one) for one in operations]
        fields = _requests.transaction(home, encoded, require, None, reads, {"actor": self._options.actor})
        return fields if _parts.is_small(fields) else None

    def post(
        self,
        transaction: _requests.Fields,
        redo: Callable[[], object],
        committed: Callable[[int, Sequence[int]], None] = lambda *_: None,
    ) -> bool:
        """Adds a transaction without blocking; see `Checkpoint`. Returns False if the run is ending."""
        with self._lock:
            if self._is_open and self.journal:
                self.journal.post_checkpoint(Checkpoint(self.chain, transaction, committed, redo))
            return self._is_open

    def drain(self) -> None:
        """Sends what has been posted. Afterward, each checkpoint is either durable or has set the chain's failure."""
        if (journal := self.journal) and journal.backlog:
            with holding(journal.lock), suppress(StatehouseError, RuntimeError, ValueError):
                journal.send_posted()

    def seal(self) -> None:
        """Refuses further posts, so that the run's release is the last item."""
        with self._lock:
            self._is_open = False

    def close(self) -> None:
        self.seal()
        self.drain()
        self.journal = None
