"""One call of an entry function, whose run lasts until its result ends.

A stream is executed in parts, between which its reader has control. Only the parts belong to the run:

    for word in answer("Hi"):   # next() enters the run, executes `answer` up to its yield, and leaves the run
        print(word)             # outside the run: its labels do not apply here
                                # the last next() releases the run; closing the stream early fails it
"""

import asyncio
from collections.abc import AsyncGenerator, AsyncIterator, Callable, Coroutine, Generator, Iterator, Mapping
from contextlib import asynccontextmanager, contextmanager, suppress
from inspect import isasyncgen, isasyncgenfunction, iscoroutine, iscoroutinefunction, isgenerator, unwrap
from typing import Any

from .._common.masker import Masker
from .._core.added_labels import adding_labels
from .._core.scope import RunScope
from .._guards.guard import PauseSignal, RunPaused, detached_pause
from .entry_result import EntryResult
from .function import Function
from .lazy import is_lazy_iterator, is_unstarted

_END = object()


class EntryCall:
    """Executes the function inside its scope, and releases that. `labels` are added to those of the run."""

    def __init__(self, function: Function, scope: RunScope, mask: Masker, labels: Mapping[str, str]) -> None:
        self._function, self._scope, self._labels = function, scope, labels
        self._result = EntryResult(function, mask, scope)
        scope.is_function = True

    def call(self, enter: Callable[[], Any]) -> Any:
        """Calls a function that is not a coroutine function. It may return a coroutine or a stream all the same."""
        with self._part():
            # Waiting for the run's turn here would block the event loop that the turn before it needs.
            if not _is_async_behind(self._function.target):
                self._scope.acquire()
            stored = self._scope.stored_result
            result = None if stored else enter()
            if not (stored or iscoroutine(result) or isasyncgen(result)):
                self._scope.acquire()
        if stored := self._scope.stored_result:
            repeated = self._result.repeated(stored)
            return _returning(repeated) if stored.get("is_awaited") else repeated
        if iscoroutine(result):
            self._result.note_awaited()
            return self._await(result)
        if (stream := self._relay(result)) is not None:
            return stream
        with self._part():
            self._end(result)
            self._scope.require_results()
        self._scope.release()
        return result

    async def acall(self, enter: Callable[[], Coroutine[Any, Any, Any]]) -> Any:
        async with self._apart():
            await self._scope.aacquire()
            stored = self._scope.stored_result
            result = None if stored else await enter()
        if stored:
            return self._result.repeated(stored)
        if (stream := self._relay(result)) is not None:
            return stream
        async with self._apart():
            self._end(result)
            await self._scope.arequire_results()
        await self._scope.arelease()
        return result

    async def _await(self, coroutine: Coroutine[Any, Any, Any]) -> Any:
        try:
            return await self.acall(lambda: coroutine)
        finally:
            coroutine.close()

    def _relay(self, result: Any) -> Any:
        """Returns a stream that reads the result inside the run, or None if the result is complete."""
        if not (isasyncgen(result) or is_lazy_iterator(result)):
            return None
        self._result.note_stream(result)
        return self._astream(result) if isasyncgen(result) else self._stream(result)

    def _stream(self, source: Iterator[Any]) -> Generator[Any]:
        while True:
            with self._part():
                if (chunk := next(source, _END)) is _END:
                    self._close()
                    self._scope.require_results()
                    break
                self._result.add(chunk)
            try:
                if (yield chunk) is not None:
                    raise TypeError(
                        f"{self._function.name} is an entry function, so a resumed run would lack a sent value"
                    )
            except BaseException:
                with self._part():
                    if isgenerator(source):
                        source.close()
                    raise
        self._scope.release()

    async def _astream(self, source: AsyncGenerator[Any, Any]) -> AsyncGenerator[Any]:
        async with self._apart():
            await self._scope.aacquire()
        if stored := self._scope.stored_result:
            await source.aclose()
            async for chunk in self._result.repeated(stored):
                yield chunk
            return
        while True:
            async with self._apart():
                if (chunk := await anext(source, _END)) is _END:
                    self._close()
                    await self._scope.arequire_results()
                    break
                self._result.add(chunk)
            try:
                yield chunk
            except BaseException:
                async with self._apart():
                    await source.aclose()
                    raise
        await self._scope.arelease()

    def _end(self, result: Any) -> None:
        if any(map(is_unstarted, _members(result))):
            self._function.refuse_or_warn(
                f"{self._function.name} returned a {type(result).__name__} with a generator or a coroutine that would be "
                "executed outside its run; make the generator the entry function, and wrap its stream in the caller"
            )
        if self._scope.is_outermost:
            self._result.add(result)
        self._close()

    def _close(self) -> None:
        """Keeps a function that has swallowed its pause or its stop from returning a result."""
        if self._scope.stop:
            raise self._scope.stop
        if pauses := self._scope.pauses:
            raise PauseSignal(pauses[0])
        self._result.close()

    @contextmanager
    def _part(self) -> Iterator[None]:
        """Encloses code that belongs to the run, and releases the run if that raises."""
        with self._scope.active(), adding_labels(self._labels):
            try:
                with self._failing_if_never_ready():
                    yield
            except BaseException as error:
                self._scope.release(error)
                self._scope.raise_if_paused(error)
                raise

    @asynccontextmanager
    async def _apart(self) -> AsyncIterator[None]:
        with self._scope.active(), adding_labels(self._labels):
            try:
                with self._failing_if_never_ready():
                    yield
            except BaseException as error:
                await self._scope.arelease(error)
                self._scope.raise_if_paused(error)
                raise

    @contextmanager
    def _failing_if_never_ready(self) -> Iterator[None]:
        scope = self._scope
        try:
            yield
        except RunPaused as paused:
            is_foreign = scope.is_outermost and paused.pause.session != scope.session_id
            if is_foreign and not (scope.pauses or detached_pause(paused)):
                raise RuntimeError(
                    f"{paused}; retry this run afterwards, or give both runs the same session"
                ) from paused
            raise


def _is_async_behind(target: Callable[..., Any]) -> bool:
    """Whether a call on an event loop reaches an async function, possibly through plain decorators."""
    with suppress(RuntimeError):
        asyncio.get_running_loop()
        return iscoroutinefunction(unwrap(target)) or isasyncgenfunction(unwrap(target))
    return False


def _members(result: Any) -> list[Any]:
    """Returns what a response object or a container holds."""
    if type(result) in (tuple, list):
        return list(result)
    members = result if type(result) is dict else getattr(result, "__dict__", None)
    return list(members.values()) if isinstance(members, dict) else []


async def _returning(value: Any) -> Any:
    return value
