"""Ties the serve loop to the life of a process, a task or a web application."""

import asyncio
import logging
import signal
import threading
from collections.abc import AsyncIterator, Callable, Iterator, Sequence
from contextlib import asynccontextmanager, contextmanager, suppress
from typing import Any, Unpack

from .._core.scope import Membership
from .._core.served import EntryPoint
from .._core.settings import Settings
from .._events.journal import UNREACHABLE
from .attempt import ServeOptions
from .loop import ServeLoop
from .registry import Registry

_log = logging.getLogger("statehouse.runs")

_STOP_CHECK_SECONDS = 0.02
_STARTUP_SECONDS = 2.0


class Serving:
    """The methods with which a recorder resumes the runs that are approved, reconciled, handed back or abandoned.

    At shutdown, all runs that the served recorders own in this process are handed back at their next step boundary, and
    their callers get `RunHandedBack`.
    """

    agent: str
    _registry: Registry
    _get_settings: Callable[[], Settings]

    def serve(
        self, agent: Any = None, *, stop: threading.Event | None = None, **options: "Unpack[ServeOptions]"
    ) -> None:
        """Serves until `stop` is set or, in the main thread, until SIGTERM or Ctrl-C. Raises if the cluster refuses it."""
        loop, signals = ServeLoop(self._settings, self._served(agent), options, is_blocking=True), list[int]()

        async def work() -> None:
            async with self._running(loop) as task:
                while not (signals or task.done() or (stop and stop.is_set())):
                    await asyncio.sleep(_STOP_CHECK_SECONDS)

        with _on_signal(signal.SIGTERM, signals.append), _on_signal(signal.SIGINT, signals.append):
            asyncio.run(work())

    async def aserve(self, agent: Any = None, **options: "Unpack[ServeOptions]") -> None:
        """Serves until it is canceled, and then shuts down."""
        async with self._running(ServeLoop(self._settings, self._served(agent), options, is_blocking=False)) as task:
            await asyncio.wait([task])

    @asynccontextmanager
    async def serving(self, agent: Any = None, **options: "Unpack[ServeOptions]") -> AsyncIterator[None]:
        """Serves in the background, as in a FastAPI lifespan.

        A web server ends its lifespan only after its requests. So if it handles SIGTERM, the shutdown begins at that signal.
        """
        loop = ServeLoop(self._settings, self._served(agent), options, is_blocking=False)
        # A bad token fails the application's startup; an outage does not.
        with suppress(asyncio.TimeoutError, *UNREACHABLE):
            await asyncio.wait_for(loop.poll(), _STARTUP_SECONDS)
        async with self._running(loop) as task:

            def begin_shutdown(number: int) -> None:
                loop.mark(is_draining=True)
                task.get_loop().call_soon_threadsafe(task.cancel)

            task.add_done_callback(_log_failure)
            with (
                _on_signal(signal.SIGTERM, begin_shutdown, only_if_handled=True),
                _on_signal(signal.SIGINT, lambda _: loop.interrupt(), only_if_handled=True),
            ):
                yield

    @property
    def _settings(self) -> Settings:
        return self._get_settings()

    def _membership(self, session_id: str) -> Membership:
        return Membership(self, session_id)

    def _served(self, agent: Any) -> Callable[[], Sequence[EntryPoint]]:
        if agent is None:
            return self._registry.served
        entries = self._entry_points(agent)
        return lambda: entries

    def _register(self, entry: EntryPoint, target: object) -> None:
        """For bindings: declares an entry point. Raises `ValueError` if another target has its name."""
        self._registry.add(entry, target)

    def _entry_name(self, target: object) -> str | None:
        """For bindings: returns the name under which an agent was attached, if any."""
        return next((entry.name for entry in self._registry.of(target)), None)

    def _entry_points(self, agent: Any) -> list[EntryPoint]:
        """For bindings: returns the entry points through which `serve(agent)` continues runs."""
        if entries := self._registry.of(agent):
            return entries
        raise ValueError(f"the {type(agent).__name__} is not an entry point of {self.agent}; call serve() without it")

    @asynccontextmanager
    async def _running(self, loop: ServeLoop) -> AsyncIterator["asyncio.Task[None]"]:
        loop.mark(is_draining=False)
        task = asyncio.create_task(loop.dispatch())
        try:
            yield task
        finally:
            loop.mark(is_draining=True)
            task.cancel()
            try:
                await loop.drain()
            finally:
                loop.mark(is_draining=None)
        if task.done() and not task.cancelled():
            task.result()


def _log_failure(task: "asyncio.Task[None]") -> None:
    if not task.cancelled() and task.exception():
        _log.error("serve has stopped", exc_info=task.exception())


@contextmanager
def _on_signal(number: int, action: Callable[[int], None], *, only_if_handled: bool = False) -> Iterator[None]:
    """Runs an action before the application's own handler. A second signal has its usual effect."""
    previous = signal.getsignal(number)
    is_handled = callable(previous) and previous is not signal.default_int_handler
    if threading.current_thread() is not threading.main_thread() or (only_if_handled and not is_handled):
        yield
        return

    def restore() -> None:
        if signal.getsignal(number) is handle:
            signal.signal(number, previous or signal.SIG_DFL)

    def handle(number: int, frame: Any) -> None:
        restore()
        action(number)
        if callable(previous) and previous is not signal.default_int_handler:
            previous(number, frame)

    signal.signal(number, handle)
    try:
        yield
    finally:
        restore()
