"""Records a model call of the main loop while its chunks pass to the caller."""

from collections.abc import AsyncGenerator, Callable, Generator, Iterable
from contextlib import aclosing, closing
from typing import Any, Generic, TypeVar

from .._common.messages import ModelReply
from .._core.model import ModelCall, described
from .._costs.meter import Metering

T = TypeVar("T")


class ModelStream(Generic[T]):
    """One streamed call.

    A resumed run must follow an overtaken worker's response if that is recorded first. It therefore holds back the chunks
    from the first one that `has_call` until its own response is recorded.
    """

    def __init__(
        self,
        call: ModelCall,
        describe: Callable[[list[T]], ModelReply],
        restore: Callable[[Any], Iterable[T]],
        has_call: Callable[[T], bool],
    ) -> None:
        self._call, self._describe, self._restore, self._has_call = call, describe, restore, has_call
        self._metering = Metering(call.meter)
        self._seen: list[T] = []
        self._held: list[T] = []

    def run(self, chunks: Generator[T]) -> Generator[T]:
        """Passes on a stream that has not started, or yields the chunks that `restore` makes of a recorded response."""
        if (native := self._call._begin()) is None:
            try:
                with closing(chunks):
                    while True:
                        self._metering.abort.check()
                        with self._metering.active():
                            chunk = next(chunks)
                        if self._passes(chunk):
                            yield chunk
            except StopIteration:
                native = self._call._finish(described(self._describe, self._seen))
            except BaseException as error:
                self._call._fail(error)
                raise
        yield from self._rest(native)

    async def arun(self, chunks: AsyncGenerator[T]) -> AsyncGenerator[T]:
        """Async version of `run`."""
        if (native := await self._call.abegin()) is None:
            try:
                async with aclosing(chunks):
                    while True:
                        with self._metering.active():
                            async with self._metering.abort.applying():
                                chunk = await anext(chunks)
                        if self._passes(chunk):
                            yield chunk
            except StopAsyncIteration:
                native = await self._call.afinish(described(self._describe, self._seen))
            except BaseException as error:
                await self._call.afail(error)
                raise
        for chunk in self._rest(native):
            yield chunk

    def _passes(self, chunk: T) -> bool:
        self._seen.append(chunk)
        is_resumed = not self._call._rerun and self._call._run.info.attempt > 1
        if self._held or (is_resumed and self._has_call(chunk)):
            self._held.append(chunk)
        return not self._held

    def _rest(self, native: Any) -> Iterable[T]:
        return self._held if native is None else self._restore(native)
