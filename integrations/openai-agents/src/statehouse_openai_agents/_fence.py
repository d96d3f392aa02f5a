"""Keeps a worker that has lost its run from writing to the run's session.

Each write is preceded by a check that the worker still owns the run. A worker can freeze between the two, so a
`StatehouseSession` also makes the commit conditional on a key that each new owner writes before it reads the history.
"""

from contextvars import ContextVar
from functools import partial, wraps
from inspect import isawaitable
from typing import Any, cast

from agents import Session
from statehouse.runs.binding import RunScope, offload

WRITE_FENCE: ContextVar[Fence | None] = ContextVar("statehouse_write_fence", default=None)
"""The fence of the session write in progress."""

_WRITES = ("add_items", "pop_item", "clear_session", "run_compaction")


class Fence:
    """One invocation's right to write its run's session and state."""

    def __init__(self, scope: RunScope) -> None:
        self._scope = scope

    def protect(self, session: Session) -> Session:
        """Returns a view of the session whose writes raise `RunLost` once the run is lost."""
        return cast(Session, _FencedSession(session, self))

    async def check(self, *, is_required: bool = False) -> None:
        """See `RunScope.require_turn`."""
        await offload(partial(self._scope.require_turn, is_required=is_required))


async def take_over(session: Session | None) -> None:
    """Invalidates the writes that are in flight from earlier owners, if the session supports that."""
    if invalidate := getattr(session, "_invalidate_fenced_writes", None):
        await invalidate()


class _FencedSession:
    """Forwards everything to a session. The SDK inspects a session's class, optional members and signatures."""

    def __init__(self, inner: Session, fence: Fence) -> None:
        self.__inner, self.__fence = inner, fence

    @property  # type: ignore[misc]
    def __class__(self) -> type:
        return type(self.__inner)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_FencedSession"):
            raise AttributeError(name)
        member = getattr(self.__inner, name)
        if name not in _WRITES:
            return member

        @wraps(member)
        async def write(*args: Any, **kwargs: Any) -> Any:
            # A `StatehouseSession` checks after it has read the key on which its commit depends.
            if not hasattr(self.__inner, "_invalidate_fenced_writes"):
                await self.__fence.check()
            token = WRITE_FENCE.set(self.__fence)
            try:
                result = member(*args, **kwargs)
                return await result if isawaitable(result) else result
            finally:
                WRITE_FENCE.reset(token)

        return write
