"""Makes each outermost invocation of an attached graph a run. Every invocation passes through `stream` or `astream`.

An attached graph overrides these two methods. `install` wraps those of `Pregel` in order to see its subgraphs and subagents,
since LangGraph has no hook that knows the graph and precedes its first node. A graph outside runs behaves as before.
"""

import copy
from asyncio import CancelledError
from collections.abc import AsyncIterator, Callable, Iterator, Mapping
from contextlib import AbstractContextManager, aclosing, closing, contextmanager, nullcontext
from functools import partial, wraps
from typing import Any, TypeVar
from uuid import uuid4

from langchain_core.runnables import RunnableConfig
from langgraph._internal._config import ensure_config, merge_configs
from langgraph._internal._constants import CONFIG_KEY_DURABILITY
from langgraph.checkpoint.base import BaseCheckpointSaver
from langgraph.pregel import Pregel

from statehouse.runs import current_run
from statehouse.runs.binding import (
    Json,
    RunScope,
    current_rerun,
    current_scope,
    enclosing_session,
    guarded_session,
)

from .configs import completed
from .context import running_task
from .entries import ENTRY, Entry, Graph, declared_entry
from .inputs import messages_in
from .invocations import Invocation
from .plans import arun, run
from .steps import FRAME, INVOCATION, AttachedCall, Frame
from .tool_calls import ToolRouting

G = TypeVar("G", bound=Graph)

Enter = Callable[[], AbstractContextManager[None]]


class Driver:
    """Decides which graphs start runs, and which recorders their tools pass."""

    def entry_of(self, graph: Graph) -> Entry | None:
        return declared_entry(graph)

    def invocation_of(self, graph: Graph) -> type[Invocation] | None:
        return Invocation if declared_entry(graph) else None

    def routing(self) -> ToolRouting:
        return ToolRouting()


_driver = Driver()


def drive_with(driver: Driver) -> None:
    """Replaces the driver of all graphs in this process."""
    global _driver
    _driver = driver


def attached(graph: G, entry: Entry) -> G:
    """Returns a copy of a graph that starts its runs itself. Its class extends the graph's, so it fits wherever that does."""
    members = {ENTRY: entry, "__module__": __name__}
    if declared_entry(graph) is None:
        members |= _wrapped(type(graph), is_for_attached=True)
    clone = copy.copy(graph)
    clone.__class__ = type(type(graph).__name__, (type(graph),), members)
    return clone


def install() -> None:
    """Wraps the two methods of all graphs that are not attached. Call it once."""
    for name, method in _wrapped(Pregel, is_for_attached=False).items():
        setattr(Pregel, name, method)


def _wrapped(kind: type[Graph], is_for_attached: bool) -> Json:
    def wrap(original: Any, around: Any) -> Any:
        @wraps(original)
        def method(self: Graph, input: Any, config: RunnableConfig | None = None, **options: Any) -> Any:
            if declared_entry(self) and not is_for_attached:
                return original(self, input, config, **options)
            return around(original, self, input, config, options)

        return method

    return {"stream": wrap(kind.stream, _stream), "astream": wrap(kind.astream, _astream)}


def _stream(original: Any, graph: Graph, input: Any, config: RunnableConfig | None, options: Json) -> Iterator[Any]:
    routing = _driver.routing()
    own, enter = _place(graph, input, config, options, routing)
    failure = None
    try:
        if own:
            run(own.begin())
            input, config = own.input, own.config
        with enter():
            graph, config = routing.applied_to(graph), _without_waits(graph, config)
        with closing(original(graph, input, config, **options)) as chunks:
            while True:
                with enter():
                    chunk = next(chunks, chunks)
                if chunk is chunks:
                    break
                if own is None or own.delivers(chunk):
                    yield chunk
        if own:
            run(own.note_interrupts())
            own.defer_replies(_drain)
            yield from own.withheld
            run(own.check_end())
    except BaseException as error:
        if not (own and own.is_expected(error)):
            failure = error
            raise
    finally:
        if own:
            run(own.end(failure, isinstance(failure, GeneratorExit)))


async def _astream(
    original: Any, graph: Graph, input: Any, config: RunnableConfig | None, options: Json
) -> AsyncIterator[Any]:
    routing = _driver.routing()
    own, enter = _place(graph, input, config, options, routing)
    failure = None
    try:
        if own:
            await arun(own.begin())
            input, config = own.input, own.config
        with enter():
            graph, config = routing.applied_to(graph), _without_waits(graph, config)
        async with aclosing(original(graph, input, config, **options)) as chunks:
            while True:
                with enter():
                    chunk = await anext(chunks, chunks)
                if chunk is chunks:
                    break
                if own is None or own.delivers(chunk):
                    with own.yielding() if own else nullcontext():
                        yield chunk
        if own:
            await arun(own.note_interrupts())
            own.defer_replies(_adrain)
            for chunk in own.withheld:
                yield chunk
            await arun(own.check_end())
    except BaseException as error:
        if not (own and own.is_expected(error)):
            failure = error
            raise
    finally:
        if own:
            await arun(own.end(failure, isinstance(failure, GeneratorExit | CancelledError)))


def _without_waits(graph: Graph, config: RunnableConfig | None) -> RunnableConfig | None:
    """LangGraph fails if a subgraph that stores no checkpoints inherits the synchronous durability of its run."""
    if graph.checkpointer is False and current_scope():
        return merge_configs(completed(graph, config), {"configurable": {CONFIG_KEY_DURABILITY: "async"}})
    return config


def _drain(graph: Graph, input: Any, config: RunnableConfig, options: Json) -> None:
    for _ in graph.stream(input, config, **options):
        pass


async def _adrain(graph: Graph, input: Any, config: RunnableConfig, options: Json) -> None:
    async for _ in graph.astream(input, config, **options):
        pass


def _place(
    graph: Graph, input: Any, config: RunnableConfig | None, options: Json, routing: ToolRouting
) -> tuple[Invocation | None, Enter]:
    """Returns the invocation if it is an outermost one, and the context in which the graph computes."""
    entry, caller_session = declared_entry(graph), enclosing_session()
    joined = partial(
        _joined, routing, AttachedCall(entry.recorder, messages_in(input)) if entry else None, running_task()
    )
    if caller_session and not _is_own_run(graph, config, caller_session):
        return None, joined
    merged = ensure_config(graph.config, config)["configurable"]
    if merged.get("thread_id") is None and entry and not (graph.checkpointer or current_scope()):
        merged["thread_id"] = f"{entry.name}/{_run_id(merged) or uuid4()}"
        config = merge_configs(completed(graph, config), {"configurable": {"thread_id": merged["thread_id"]}})
    if merged.get("thread_id") is None:
        return None, joined
    session_id = str(merged["thread_id"])
    if not RunScope(session_id, options={"run_id": _run_id(merged)}).is_outermost:
        return None, joined
    caller: Invocation | None = merged[INVOCATION]() if INVOCATION in merged else None
    if caller and not caller.scope.is_released and caller.scope.session_id == session_id:
        return None, partial(joined, caller.active)
    if (kind := _driver.invocation_of(graph)) is None:
        return None, joined
    own = kind(graph, input, config, options, merged, is_detached=caller_session is not None)
    return own, partial(_outermost, routing, own)


def _is_own_run(graph: Graph, config: RunnableConfig | None, caller_session: str) -> bool:
    """Whether a graph inside a tool declares a run, as a background job does: it has its own stored thread and run id."""
    given = {**(graph.config or {}).get("configurable", {}), **(config or {}).get("configurable", {})}
    run_id, scope = _run_id(given), current_scope()
    if run_id is None or current_rerun() or str(given.get("thread_id", caller_session)) == caller_session:
        return False
    is_inherited = run_id in (current_run().id, scope and scope.options.get("run_id"))
    return not is_inherited and isinstance(graph.checkpointer, BaseCheckpointSaver) and bool(_driver.entry_of(graph))


def _run_id(configurable: Mapping[str, Any]) -> Any:
    options = configurable.get("statehouse")
    return options.get("run_id") if isinstance(options, Mapping) else None


@contextmanager
def _outermost(routing: ToolRouting, own: Invocation) -> Iterator[None]:
    with own.active(), routing.backstop():
        yield


@contextmanager
def _joined(
    routing: ToolRouting, own: AttachedCall | None, task: Mapping[str, int], enter_caller: Enter = nullcontext
) -> Iterator[None]:
    """Applies to a graph that is part of its caller's run, or of none."""
    with enter_caller():
        outer, scope = FRAME.get() or Frame(), current_scope()
        if own and scope:
            scope.adopt(own.recorder)
        token = FRAME.set(Frame(outer.invocation, own or (outer.attached if scope else None), {**outer.tasks, **task}))
        try:
            with routing.backstop() if own or guarded_session() or current_rerun() else nullcontext():
                yield
        finally:
            FRAME.reset(token)
