"""Ends a run's model calls when the run is stopped."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass, field


class StopSignal:
    """The stop of one attempt. Any thread may set it."""

    def __init__(self) -> None:
        self.is_set: bool = False
        self.listeners: set[Callable[[], None]] = set()

    def set(self) -> None:
        self.is_set = True
        for listener in self.listeners.copy():
            listener()


@dataclass(frozen=True)
class Abort:
    """Applies a stop to one model call. The default never aborts."""

    signal: StopSignal = field(default_factory=StopSignal)
    error: Callable[[], Exception] = RuntimeError
    """Returns the exception that ends the call."""
    settle: Callable[[], Awaitable[None]] | None = None
    """Waits until that exception may reach the framework."""

    def check(self) -> None:
        """Raises if the run is stopped. Blocking code calls this between chunks."""
        if self.signal.is_set:
            raise self.error()

    @asynccontextmanager
    async def applying(self) -> AsyncIterator[None]:
        """Cancels the block at a stop, as `asyncio.timeout` does, and raises the stop. The block must not yield."""
        if not self.signal.is_set:
            with _Cancellation(self.signal) as cancellation:
                yield
            if not cancellation.is_requested:
                return
        if self.settle:
            await self.settle()
        raise self.error()


class _Cancellation:
    """Cancels the current task at a signal, and absorbs that cancellation unless another has joined it."""

    def __init__(self, signal: StopSignal) -> None:
        task = asyncio.current_task()
        assert task is not None
        self.is_requested = False
        self._signal, self._task, self._is_open = signal, task, True
        self._earlier = task.cancelling()

    def __enter__(self) -> "_Cancellation":
        self._signal.listeners.add(self._schedule)
        if self._signal.is_set:
            self._schedule()
        return self

    def __exit__(self, kind: object, error: BaseException | None, trace: object) -> bool:
        self._is_open = False
        self._signal.listeners.discard(self._schedule)
        is_own = self.is_requested and self._task.uncancel() <= self._earlier
        return is_own and isinstance(error, asyncio.CancelledError)

    def _schedule(self) -> None:
        # The loop may have closed.
        with suppress(RuntimeError):
            self._task.get_loop().call_soon_threadsafe(self._cancel)

    def _cancel(self) -> None:
        if self._is_open and not self.is_requested:
            self.is_requested = True
            self._task.cancel()
