"""A function whose every call is a run."""

import asyncio
from collections.abc import Callable
from functools import partial
from inspect import BoundArguments, isasyncgen, iscoroutine, isgenerator
from typing import Any

from ..._ids import new_id
from .._common.hints import warn_once
from .._common.info import RunNotRestorable, RunOptions
from .._common.messages import Json
from .._common.threads import in_thread
from .._core.added_labels import added_labels
from .._core.declaration import Declaration
from .._core.running_tool import running_tool
from .._core.scope import RunScope, current_scope
from .._core.served import ServedRun
from .._core.settings import StepRecorder
from .entry_call import EntryCall
from .function import Function
from .snapshot import Snapshot

_DECORATOR = "decorator"


class EntryFunction:
    """Carries out the calls of one function. A resumed run executes it again from the start."""

    def __init__(self, recorder: StepRecorder, function: Function, session: Callable[[Json], str] | None) -> None:
        self._recorder, self._function, self._session = recorder, function, session

    def call(self, bound: BoundArguments, session_id: str | None, options: RunOptions, is_decorated: bool) -> Any:
        """Returns the result, or a coroutine if the function is async."""
        function, mask = self._function, self._recorder._settings.mask
        snapshot, enclosing = function.snapshot(bound, mask), current_scope()
        inherited = {**(enclosing.info.labels if enclosing else {}), **added_labels()}
        labels = {**inherited, **options.get("labels", {})}
        # A released program's keys belong to the user of the inner run alone.
        scope = self._scope(snapshot, session_id, options | {"labels": labels} if function.is_strict else options)
        if is_decorated:
            scope.origin[_DECORATOR] = True
        call = EntryCall(function, scope, mask, inherited if scope.is_outermost else labels)
        return call.acall(snapshot.enter) if function.is_async else call.call(snapshot.enter)

    async def resume(self, served: ServedRun) -> Any:
        """Returns the result. That of a stream is the list of its chunks."""
        function = self._function
        self._require_decorator(served)
        bound = function.restored(served)
        enter = partial(function.target, *bound.args, **bound.kwargs)
        call = EntryCall(function, RunScope(served.info.session_id, self._recorder), self._recorder._settings.mask, {})
        chunks: list[Any] = []
        loop = asyncio.get_running_loop()

        async def deliver(chunk: Any) -> None:
            chunks.append(chunk)
            if served.emit:
                await served.emit(chunk)

        def drained(result: Any) -> Any:
            for chunk in result if isgenerator(result) else ():
                asyncio.run_coroutine_threadsafe(deliver(chunk), loop).result()
            return chunks if isgenerator(result) else result

        result = await (call.acall(enter) if function.is_async else in_thread(lambda: drained(call.call(enter))))
        result = await result if iscoroutine(result) and not function.is_async else result
        if not isasyncgen(result):
            return await in_thread(partial(drained, result)) if isgenerator(result) else result
        async for chunk in result:
            await deliver(chunk)
        return chunks

    def _require_decorator(self, served: ServedRun) -> None:
        is_parameter = _DECORATOR in self._function.signature.parameters
        is_supplied = not is_parameter and served.options.pop(_DECORATOR, None)
        if not served.origin.get(_DECORATOR) or is_supplied:
            return
        message = (
            f"{self._function.name} has a decorator above entry, which serve does not pass; put it below entry, "
            f"or do its work in the prepare function of serve and return {{{_DECORATOR!r}: True}}"
        )
        if self._function.is_strict:
            raise RunNotRestorable(
                f"run {served.info.id} of session {served.info.session_id} cannot be resumed: {message}"
            )
        warn_once(message)

    def _scope(self, snapshot: Snapshot, session_id: str | None, options: RunOptions) -> RunScope:
        function = self._function
        if session_id is None and self._session:
            session_id = self._session(snapshot.session_values())
        elif session_id is None:
            # Without options of its own, a function that a run calls is part of that run.
            session_id = (
                None if options.get("run_id") else _live_session()
            ) or f"{function.name}/{options.get('run_id') or new_id()}"
        if not isinstance(session_id, str) or not session_id:
            raise TypeError(f"the session of {function.name} is {session_id!r}; it must be a non-empty string")
        declared = Declaration(
            function.name,
            input=snapshot.as_passed,
            settings=snapshot.settings(),
            is_self_contained=True,
            takes_turns=True,
            accepts_result=True,
        )
        return RunScope(session_id, self._recorder, mode="new", options=options, declared=declared)


def _live_session() -> str | None:
    tool, scope = running_tool(), current_scope()
    if tool and not (tool.run and tool.run.end):
        return tool.info.session_id
    return scope.session_id if scope and not scope.is_released else None
