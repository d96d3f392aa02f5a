"""Makes each outermost invocation of a graph a run.

LangGraph has no hook that knows the graph and precedes the loading of its checkpoint, and middleware hooks for the start and
the end would add nodes. So `install` wraps `Pregel.stream` and `Pregel.astream`, through which every invocation passes. A
graph in which no recorder takes part behaves as before.
"""

import copy
from collections.abc import AsyncIterator, Callable, Generator, Iterator, Mapping
from concurrent.futures import Future
from contextlib import AbstractContextManager, aclosing, closing, contextmanager, nullcontext
from contextvars import ContextVar
from functools import wraps
from typing import Any, Literal
from uuid import UUID
from weakref import ref

from langchain_core.messages import HumanMessage, convert_to_messages
from langchain_core.runnables import RunnableConfig
from langchain_core.tracers.context import register_configure_hook
from langgraph._internal._config import ensure_config, merge_configs
from langgraph._internal._constants import CONFIG_KEY_CHECKPOINTER, CONFIG_KEY_DURABILITY
from langgraph.callbacks import GraphCallbackHandler, GraphInterruptEvent
from langgraph.checkpoint.base import BaseCheckpointSaver, CheckpointTuple
from langgraph.errors import EmptyInputError
from langgraph.pregel import Pregel
from langgraph.types import Command, StateSnapshot

from statehouse.runs import RunSuperseded
from statehouse.runs.binding import Json, RunScope, current_rerun, enclosing_session, text_part, to_json

from .._common.fence import FENCE, Fence
from ..saver import StatehouseSaver
from .barrier import INPUT_STORED, signaling
from .conversion import decode, neutral
from .discovery import recorder_of
from .serve import is_agent, lost_input
from .tool_calls import Backstop, Graph, with_enclosing_guards

Entry = Callable[[], AbstractContextManager[None]]

_RUN = "statehouse_run"
"""The checkpoint metadata that names the run, if that was known before the graph started."""

_INVOCATION = "__statehouse_invocation"
"""The configuration through which a graph finds its run in a thread that lacks the caller's context."""

_BACKSTOP: ContextVar[Backstop | None] = ContextVar("statehouse_backstop", default=None)


class _Interrupts(GraphCallbackHandler):
    """Tells a scope that its own graph has stopped at an interrupt."""

    run_inline = True

    def __init__(self, scope: RunScope) -> None:
        self._scope = scope
        self._root: UUID | None = None

    def on_chain_start(self, serialized: Any, inputs: Any, *, run_id: UUID, **details: Any) -> None:
        self._root = self._root or run_id

    def on_interrupt(self, event: GraphInterruptEvent) -> None:
        if event.run_id == self._root:
            self._scope.interrupt()


class _Invocation:
    """One outermost invocation. `input` and `config` are what the graph gets."""

    def __init__(self, graph: Graph, input: Any, config: RunnableConfig | None, merged: Mapping[str, Any]) -> None:
        self._graph, self._recorder, self._merged = graph, recorder_of(graph), merged
        self._mode, self.input = _mode_of(input), input
        options = merged.get("statehouse")
        self.scope = RunScope(
            str(merged["thread_id"]), self._recorder, mode=self._mode, options=options, supersede="session"
        )
        self.config = merge_configs(config, {"callbacks": [_Interrupts(self.scope)]})
        self._configure({_INVOCATION: ref(self)})
        saver = merged.get(CONFIG_KEY_CHECKPOINTER, graph.checkpointer)
        self._saver = saver if isinstance(saver, BaseCheckpointSaver) else None
        self._thread: RunnableConfig = {"configurable": {"thread_id": self.scope.session_id, "checkpoint_ns": ""}}
        self._stored: Future[BaseException | None] | None = None
        self._fence = Fence(self.scope.session_id)
        if self._recorder:
            self._configure({FENCE: self._fence})
        if isinstance(input, dict) and input.keys() - {"messages"}:
            self.scope.origin["state"] = True
        if self.scope.served and not self._saver:
            self.input = lost_input(graph, self.scope.served, with_history=True)

    def begin(self) -> None:
        if self._is_eager:
            self.scope.acquire(self._messages())
            self._mark()
            if self._may_have_rival and isinstance(self._saver, StatehouseSaver):
                self._saver._take_over(self._fence)
        if self._saver and self._is_repeated:
            own = list(self._saver.list(self._thread, filter={_RUN: self.scope.info.id}, limit=1))
            self._continue(own, list(self._saver.list(self._thread, filter={"source": "input"}, limit=1)))
        elif self._may_be_lost:
            self._restore_input(self._graph.get_state(self._state_config))

    async def abegin(self) -> None:
        if self._is_eager:
            await self.scope.aacquire(self._messages())
            self._mark()
            if self._may_have_rival and isinstance(self._saver, StatehouseSaver):
                await self._saver._atake_over(self._fence)
        if self._saver and self._is_repeated:
            own = [one async for one in self._saver.alist(self._thread, filter={_RUN: self.scope.info.id}, limit=1)]
            self._continue(
                own, [one async for one in self._saver.alist(self._thread, filter={"source": "input"}, limit=1)]
            )
        elif self._may_be_lost:
            self._restore_input(await self._graph.aget_state(self._state_config))

    def watch_input(self, options: Json) -> None:
        self.scope.note_context(options.get("context"))
        durability = options.get("durability") or self._merged.get(CONFIG_KEY_DURABILITY, "async")
        # LangGraph stores no input for an invocation that repeats the `run_id` in its metadata, as its server does.
        is_stored = (
            durability != "exit" and options.get("checkpoint_during") is not False and not self._has_graph_run_id
        )
        if durability == "exit":
            self.scope.origin["unstored"] = True
        if self._recorder and self._saver and self._mode == "new" and self.input is not None and is_stored:
            self._stored = Future()
            self._configure({CONFIG_KEY_CHECKPOINTER: signaling(self._saver, self._stored)})

    @contextmanager
    def active(self) -> Iterator[None]:
        """Applies while the graph computes. The code that consumes a stream is not part of the run."""
        backstop, stored = _BACKSTOP.set(_BACKSTOP.get() or Backstop()), INPUT_STORED.set(self._stored)
        try:
            with self.scope.active():
                yield
        finally:
            INPUT_STORED.reset(stored)
            _BACKSTOP.reset(backstop)

    @property
    def _is_eager(self) -> bool:
        """Whether the run must be owned before the graph reads or changes its thread."""
        if self._recorder is None or self._mode is None:
            return False
        return self._mode == "continue" or "run_id" in self.scope.options or self._recorder.on_message == "refuse"

    @property
    def _may_have_rival(self) -> bool:
        """Whether an overtaken worker may still write. Its first successor may have failed before it fenced the thread."""
        previous = self.scope.previous
        return previous in ("abandoned", "failed") or (self.scope.info.crashes > 0 and previous != "completed")

    @property
    def _has_graph_run_id(self) -> bool:
        return "run_id" in ensure_config(self._graph.config, self.config)["metadata"]

    @property
    def _is_repeated(self) -> bool:
        return self._mode == "new" and self._is_eager and self.scope.previous is not None

    @property
    def _may_be_lost(self) -> bool:
        """Whether an agent continues a run that broke off, of which its thread may have no checkpoint."""
        is_broken = is_agent(self._graph) and self.scope.previous in ("abandoned", "failed")
        return bool(
            (is_broken or self.scope.served)
            and self._saver
            and self.input is None
            and "checkpoint_id" not in self._merged
        )

    @property
    def _state_config(self) -> RunnableConfig:
        return merge_configs(self._thread, {"configurable": {CONFIG_KEY_CHECKPOINTER: self._saver}})

    def _restore_input(self, state: StateSnapshot) -> None:
        """Sends the recorded input again if the thread is still where the previous run left it."""
        served = self.scope.served
        if served and not is_agent(self._graph):
            if not state.tasks and not self._has_stored_run(state):
                self.input = lost_input(self._graph, served, with_history=False)
            return
        responses = (message for one in self.scope.responses for message in decode(one.native)["messages"])
        stored = {one.id for one in state.values.get("messages", ())}
        # Unlike `next`, `tasks` includes a step whose writes were stored just before the crash.
        if state.tasks or stored & {one.id for one in responses if one.id}:
            return
        if served:
            if (state.metadata or {}).get(_RUN) != served.info.id:
                self.input = lost_input(self._graph, served, with_history=not stored)
            return
        parts = [one["parts"] for one in self.scope.input]
        if not parts or self.scope.is_input_masked or any(len(one) != 1 or one[0]["type"] != "text" for one in parts):
            raise EmptyInputError(
                f"thread {self.scope.session_id} lacks the input of its last run; send the message again"
            )
        self.input = {"messages": [HumanMessage(one[0]["content"]) for one in parts]}

    def _has_stored_run(self, state: StateSnapshot) -> bool:
        """Whether a plain graph's last checkpoint belongs to this run. Its input precedes its first step, if it is stored."""
        served = self.scope.served
        is_input_stored = served and served.run.path.first_request and not served.origin.get("unstored")
        return bool(state.metadata and (is_input_stored or state.metadata.get(_RUN) == self.scope.info.id))

    def _messages(self) -> list[Json]:
        """Returns the input as the messages that identify the run."""
        if self._mode != "new":
            return []
        try:
            given = self.input["messages"]
            return [neutral(one) for one in convert_to_messages(given if isinstance(given, list) else [given])]
        except (KeyError, TypeError, ValueError, NotImplementedError):
            return [{"role": "user", "parts": [text_part(repr(to_json(self.input)))]}]

    def _mark(self) -> None:
        self.config = merge_configs(self.config, {"metadata": {_RUN: self.scope.info.id}})

    def _configure(self, values: dict[str, Any]) -> None:
        self.config = merge_configs(self.config, {"configurable": values})

    def _continue(self, own: list[CheckpointTuple], inputs: list[CheckpointTuple]) -> None:
        """Drops input that the thread already has. If later turns follow it, the graph only reports the run's end."""
        if not own or not self._saver:
            return
        self.input, last = None, own[0].checkpoint["id"]
        if inputs and inputs[0].checkpoint["id"] > last:
            if self.scope.previous != "completed":
                raise RunSuperseded(f"thread {self.scope.session_id} has moved past run {self.scope.info.id}")
            self._configure({"checkpoint_id": last, CONFIG_KEY_CHECKPOINTER: _read_only(self._saver)})


def _mode_of(input: Any) -> Literal["new", "continue"] | None:
    if isinstance(input, Command):
        return None if input.resume is None else "continue"
    return "continue" if input is None else "new"


def _read_only(saver: BaseCheckpointSaver[Any]) -> BaseCheckpointSaver[Any]:
    def ignore(config: RunnableConfig, *arguments: Any, **named: Any) -> RunnableConfig:
        return config

    async def aignore(config: RunnableConfig, *arguments: Any, **named: Any) -> RunnableConfig:
        return config

    view = copy.copy(saver)
    vars(view).update(put=ignore, put_writes=ignore, aput=aignore, aput_writes=aignore)
    return view


def _place(graph: Graph, input: Any, config: RunnableConfig | None) -> _Invocation | Entry:
    """Returns an outermost invocation, or else the context in which the graph joins its caller's run, if it has one."""
    if enclosing_session():
        return nullcontext
    merged = ensure_config(graph.config, config)["configurable"]
    if merged.get("thread_id") is None or not RunScope(str(merged["thread_id"])).is_outermost:
        return _with_backstop if current_rerun() else nullcontext
    caller: _Invocation | None = merged[_INVOCATION]() if _INVOCATION in merged else None
    if caller and not caller.scope.is_released and caller.scope.session_id == str(merged["thread_id"]):
        return caller.active
    return _Invocation(graph, input, config, merged)


@contextmanager
def _with_backstop() -> Iterator[None]:
    token = _BACKSTOP.set(_BACKSTOP.get() or Backstop())
    try:
        yield
    finally:
        _BACKSTOP.reset(token)


def _inside(enter: Entry, chunks: Generator[Any, None, None]) -> Iterator[Any]:
    with closing(chunks):
        while True:
            with enter():
                chunk = next(chunks, chunks)
            if chunk is chunks:
                return
            yield chunk


def _stream(original: Any, graph: Graph, input: Any, config: RunnableConfig | None, options: Json) -> Iterator[Any]:
    run = _place(graph, input, config)
    if not isinstance(run, _Invocation):
        with run():
            graph = with_enclosing_guards(graph)
        yield from _inside(run, original(graph, input, config, **options))
        return
    try:
        run.begin()
        run.watch_input(options)
        yield from _inside(run.active, original(graph, run.input, run.config, **options))
    except BaseException as error:
        run.scope.release(error)
        raise
    run.scope.release()


async def _astream(
    original: Any, graph: Graph, input: Any, config: RunnableConfig | None, options: Json
) -> AsyncIterator[Any]:
    run, failure = _place(graph, input, config), None
    try:
        if isinstance(run, _Invocation):
            await run.abegin()
            run.watch_input(options)
            enter: Entry = run.active
            input, config = run.input, run.config
        else:
            enter = run
            with enter():
                graph = with_enclosing_guards(graph)
        async with aclosing(original(graph, input, config, **options)) as chunks:
            while True:
                with enter():
                    chunk = await anext(chunks, chunks)
                if chunk is chunks:
                    return
                yield chunk
    except BaseException as error:
        failure = error
        raise
    finally:
        if isinstance(run, _Invocation):
            await run.scope.arelease(failure)


def install() -> None:
    """Wraps the two methods. Call it once."""
    original, async_original = Pregel.stream, Pregel.astream

    @wraps(original)
    def stream(self: Graph, input: Any, config: RunnableConfig | None = None, **options: Any) -> Iterator[Any]:
        return _stream(original, self, input, config, options)

    @wraps(async_original)
    def astream(self: Graph, input: Any, config: RunnableConfig | None = None, **options: Any) -> AsyncIterator[Any]:
        return _astream(async_original, self, input, config, options)

    Pregel.stream, Pregel.astream = stream, astream  # type: ignore[method-assign]
    register_configure_hook(_BACKSTOP, inheritable=False)
