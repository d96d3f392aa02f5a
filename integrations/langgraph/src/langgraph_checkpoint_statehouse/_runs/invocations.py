"""One outermost invocation of an attached graph, which is an attempt at a run."""

import copy
import time
from asyncio import CancelledError
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import Future
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from hashlib import sha256
from typing import Any, Literal
from weakref import ref

from langchain_core.messages import HumanMessage
from langchain_core.runnables import RunnableConfig
from langgraph._internal._config import ensure_config, merge_configs
from langgraph._internal._constants import CONFIG_KEY_CHECKPOINTER, CONFIG_KEY_DURABILITY, TASKS
from langgraph.checkpoint.base import BaseCheckpointSaver
from langgraph.errors import EmptyInputError, GraphDrained
from langgraph.runtime import RunControl
from langgraph.types import Command, Interrupt, StateSnapshot

from statehouse.runs import GuardError, RunStopped, RunSuperseded
from statehouse.runs._base import BaseRecorder
from statehouse.runs._common.hints import warn_once
from statehouse.runs.binding import (
    Answer,
    Declaration,
    Json,
    RunScope,
    arecord_replies,
    current_rerun,
    offload,
    record_replies,
    recorded_replies,
)

from .._common.deferral import Deferral
from .._common.fence import FENCE, Fence
from ..saver import StatehouseSaver
from .barrier import INPUT_STORED, signaling
from .chat_models import require_installed
from .configs import completed
from .conversion import Mask, decode
from .delivery import Delivery, EventDelivery
from .entries import Entry, Graph, declared_entry, ends_with_answer, is_agent
from .hosted import SERVED, server_of
from .inputs import (
    bound_input,
    identifying_messages,
    latest_messages,
    lost_input,
    messages_in,
    storable_input,
)
from .interrupts import Ending, addressed, continuations, replies_of
from .plans import Call, Plan, Thread
from .raised_pauses import RAISED, RaisedPauses
from .settings import CONTEXT, INPUT, Request, note_change, stored_settings
from .steps import FRAME, INVOCATION, AttachedCall, Frame
from .task_results import TaskResults
from .tool_calls import raise_interrupt, repeat_interrupt
from .used_answers import without_used_answer

RUN = "statehouse_run"
"""The checkpoint metadata that names the run, if that was known before the graph started."""


class Invocation:
    """Once `begin` has been carried out, `input`, `config` and `options` are what the graph gets.

    Args:
        merged: The `configurable` of the graph, the call and the calling code.
        is_detached: Whether a tool has started it as a run of its own.
    """

    def __init__(
        self,
        graph: Graph,
        input: Any,
        config: RunnableConfig | None,
        options: Json,
        merged: Mapping[str, Any],
        is_detached: bool,
    ) -> None:
        self.input, self.config, self.options = input, config or {}, options
        self.delivery = Delivery(graph, options)
        self.is_at_breakpoint = False
        """Whether it only reports a state, and ends with `GraphDrained`."""
        self._graph, self._merged, self._mode, self._is_detached = graph, merged, _mode_of(input), is_detached
        self._session_id = str(merged["thread_id"])
        self._run_options, self._server = merged.get("statehouse"), server_of(merged)
        self._is_delegated = bool(self._server and input is None and SERVED in self.config.get("metadata", {}))
        """Whether `serve` has asked LangGraph's server for this invocation."""
        if self._is_delegated:
            self._run_options = {"run_id": self.config["metadata"][SERVED]}
        self._request = Request(graph, declared_entry(graph), self.config, options, merged)
        self._needs: list[str] = []
        self._is_named = isinstance(self._run_options, Mapping) and self._run_options.get("run_id") is not None
        saver = merged.get(CONFIG_KEY_CHECKPOINTER, graph.checkpointer)
        self._thread = Thread(graph, saver, self._session_id) if isinstance(saver, BaseCheckpointSaver) else None
        self._given = input
        self._fence = Fence(self._session_id)
        self._spoken = self._spoken_in(input)
        self._stored: Future[BaseException | None] | None = None
        self._has_events = self._has_callbacks = self._is_strict = self._is_left = False
        self._scope: RunScope | None = None
        self._given_config, self.config = self.config, completed(graph, self.config)
        self.withheld: list[Any] = []
        """The chunks with interrupts in a rerun. They come last, since the consumer may leave at one."""
        self._reported: list[Interrupt] | None = None

    @property
    def scope(self) -> RunScope:
        assert self._scope is not None
        return self._scope

    def begin(self) -> Plan[None]:
        """Owns the run, and decides with which input the graph continues it."""
        rerun = current_rerun() if self._thread else None
        self._require_checkpoints()
        if rerun and self._mode == "new":
            yield Call(rerun._deferred.give, rerun._deferred.agive, self._session_id)
        is_answer = self._is_named and self._mode == "continue"
        self._open(Answer(_answer_of(self.input), (yield from self._question())) if is_answer else None)
        if rerun and self._mode != "new":
            rerun._continue_turn(self._session_id, self.scope)
        yield from self._take_run()
        if self._is_repeated:
            yield from self._repeat()
        elif self.input is None and "checkpoint_id" not in self._merged:
            yield from self._restore_input()
            if self.input is not None and is_agent(self._graph):
                self.scope.replay_in_order()
        if self._mode != "new" and not self.is_at_breakpoint:
            yield from self._take_answer()
            self._hide_used_answer()
        if self._durability == "exit":
            self.scope.origin["unstored"] = True
        self._watch_input()
        self._share_outbox()
        self._order_checkpoints()

    @contextmanager
    def active(self) -> Iterator[None]:
        """Applies while the graph computes. The code that consumes a stream is not part of the run."""
        with self.scope.active():
            frame, stored = FRAME.set(self._frame()), INPUT_STORED.set(self._stored)
            try:
                yield
            finally:
                INPUT_STORED.reset(stored)
                FRAME.reset(frame)

    def delivers(self, chunk: Any) -> bool:
        """Notes a chunk of the graph, and returns whether the consumer gets it now."""
        self.delivery.note(chunk)
        if (interrupts := self.delivery.interrupts_in(chunk)) is None:
            return True
        if current_rerun():
            self.withheld.append(chunk)
            return False
        self._reported = [*(self._reported or ()), *interrupts]
        return True

    @contextmanager
    def yielding(self) -> Iterator[None]:
        """Notes that the consumer leaves at a chunk. An event loop that ends then closes the stream with other errors."""
        try:
            yield
        except GeneratorExit, CancelledError:
            self._is_left = self._is_strict
            raise

    def note_interrupts(self) -> Plan[None]:
        """Makes the interrupts at which the graph has stopped part of its run."""
        scope, self._reported = self.scope, None
        scope.dialog.questions = yield from self._ending.questions(self._thread)
        if scope.dialog.questions:
            scope.dialog.input = latest_messages(self._given)

    def defer_replies(self, drain: Callable[[Graph, Any, RunnableConfig, Json], object]) -> None:
        """In a rerun, leaves the recorded answers for `drain` to give, unless the caller continues the thread itself."""
        if (rerun := current_rerun()) and self._thread:
            for input in continuations(recorded_replies(self.scope, self.scope.dialog.questions)):
                config = merge_configs(self._given_config, {"configurable": {"thread_id": self._session_id}})
                config["configurable"].pop("checkpoint_id", None)
                rerun._deferred.add(self._session_id, partial(drain, self._graph, input, config, self.options))

    def is_expected(self, error: BaseException) -> bool:
        """Whether an error only ends the stream. After a recorded stop, a rerun continues with its next turn."""
        if isinstance(error, RunStopped):
            return current_rerun() is not None
        return self.is_at_breakpoint and isinstance(error, GraphDrained)

    def check_end(self) -> Plan[None]:
        """Raises if the graph has ended without a call: one that has paused after its node ended, or an approved one."""
        if self._is_strict:
            self.scope.require_no_pause()
        if self._mode == "continue" and not self.scope.served and self.scope.previous in ("ready", "failed"):
            yield Call(self.scope.require_progress, self.scope.arequire_progress)
        yield Call(self.scope.require_results, self.scope.arequire_results)

    def end(self, error: BaseException | None, is_dropped: bool) -> Plan[None]:
        """Releases the run. It has completed if the consumer has left the stream after the final answer."""
        if self._scope is None:
            return
        is_dropped = is_dropped or self._is_left
        try:
            if is_dropped and self._reported is not None:
                # The consumer has left at the interrupt, before the graph could report it.
                self._ending.note(self._reported)
                yield from self._note_late_interrupts()
            elif is_dropped and (self._has_events or self._is_left or isinstance(error, GeneratorExit)):
                with suppress(Exception):
                    error = None if (yield from self._has_delivered_all()) else error
        finally:
            deferral = self._fence.deferral
            try:
                yield Call(self.scope.release, self.scope.arelease, error)
            finally:
                if deferral:
                    deferral.close()
        if deferral and error is None and not is_dropped:
            deferral.outbox.chain.require_intact()

    @property
    def _messages(self) -> list[Json]:
        return identifying_messages(self._given) if self._mode == "new" else []

    @property
    def _entry(self) -> Entry:
        entry = declared_entry(self._graph)
        assert entry is not None
        return entry

    @property
    def _mask(self) -> Mask:
        return self._entry.recorder._settings.mask

    def _spoken_in(self, input: Any) -> list[Json]:
        return messages_in(input)

    def _frame(self) -> Frame:
        return Frame(attached=AttachedCall(self._entry.recorder, self._spoken))

    def _note_late_interrupts(self) -> Plan[None]:
        yield from self.note_interrupts()

    def _open(self, answer: Answer | None) -> None:
        if self._server and self._entry.recorder.on_message == "queue":
            raise GuardError(
                "on_message is 'queue', but LangGraph's server runs one message of a thread at a time, so a queued "
                "message would block the run that it waits for; use 'supersede' or 'refuse'"
            )
        self._open_scope(self._entry.recorder, self._declaration(self._entry.name, answer))
        self._configure({FENCE: self._fence})
        require_installed(any(one._settings.reserve for one in self._recorders()))

    def _recorders(self) -> list[BaseRecorder]:
        return [self._entry.recorder]

    def _open_scope(self, recorder: BaseRecorder | None, declared: Declaration) -> None:
        scope = self._scope = RunScope(
            self._session_id,
            recorder,
            mode=self._mode,
            options=self._run_options,
            supersede="session",
            declared=declared,
            is_detached=self._is_detached,
        )
        scope.on_pause, scope.restarts = raise_interrupt, self._thread is None
        self._is_strict = bool(recorder and recorder._settings.is_strict)
        if self._is_strict:
            raised = RaisedPauses(scope)
            scope.before_call, scope.on_call = repeat_interrupt, raised.note_call
            self._configure({RAISED: raised})
        scope.note_context(self.options.get("context"))
        if isinstance(self.input, dict) and self.input.keys() - {"messages"}:
            scope.origin["state"] = True
        scope.origin |= {name: one for name, one in (("needs", self._needs), ("server", self._server)) if one}
        self._add_callbacks()
        self._configure({INVOCATION: ref(self)})

    def _declaration(self, name: str | None, answer: Answer | None) -> Declaration:
        return Declaration(
            name,
            input=bound_input(self.input) if self._mode == "new" and self._is_named else None,
            settings=self._settings(),
            answer=answer,
            is_self_contained=True,
            takes_turns=not self._merged.get("checkpoint_id"),
        )

    def _settings(self) -> Json:
        settings, self._needs = self._request.storable(self._mask)
        if (context := self.options.get("context")) is not None:
            settings[CONTEXT] = context
        return settings | self._stored_input()

    def _stored_input(self) -> Json:
        return storable_input(self.input, self._mask) if self._mode == "new" else {}

    def _add_callbacks(self) -> None:
        given: Any = ensure_config(self._graph.config, self.config).get("callbacks")
        handlers = getattr(given, "handlers", given) or ()
        self._has_callbacks = bool(handlers)
        self._has_events = any(hasattr(one, "tap_output_aiter") for one in handlers)
        events = [EventDelivery(self.delivery)] if self._has_events else []
        self._ending = Ending(self.scope)
        self.config = merge_configs(self.config, {"callbacks": [self._ending, *events]})

    @property
    def _must_own_first(self) -> bool:
        """Whether the verdict on the run decides if the graph may change its thread."""
        return self._mode == "continue" or self._is_named or self._has_turn_rule

    @property
    def _has_turn_rule(self) -> bool:
        return self._entry.recorder.on_message != "supersede"

    def _take_run(self) -> Plan[None]:
        scope = self.scope
        self._fence.confirm = partial(_require_turn, ref(scope))
        # A served run was acquired earlier.
        lease = 0 if scope.served else self._entry.recorder._settings.lease
        self._fence.certain_until = time.monotonic() + lease / 3
        yield Call(scope.acquire, scope.aacquire, self._messages)
        self._mark(scope.info.id)
        previous, saver = scope.previous, self._thread and self._thread.saver
        # An overtaken worker may still write. Its first successor may have failed before it fenced the thread.
        may_have_rival = previous in ("abandoned", "failed") or scope.info.crashes > 0 or scope.follows_cut_off
        if may_have_rival and previous != "completed" and isinstance(saver, StatehouseSaver):
            yield Call(saver._take_over, saver._atake_over, self._fence)
        if INPUT in scope.settings.values:
            self._spoken = self._spoken or messages_in(decode(scope.settings.values[INPUT]))
        if self._mode != "new" and not scope.served and scope.previous:
            self._restore_settings()
            change = partial(note_change, scope.run, self._settings(), self._needs)
            yield Call(change, partial(offload, change))

    def _restore_settings(self) -> None:
        """Adds the run's values of `configurable` and its context, except those that the caller has given again."""
        run = self.scope.run
        # The server makes up a context for a request that has none.
        is_made_up = self._is_delegated and CONTEXT in stored_settings(run).values
        context = None if is_made_up else self.options.get("context")
        values = self._request.continuing(run, context, is_attached=declared_entry(self._graph) is not None)
        if CONTEXT in values:
            self.options["context"] = values.pop(CONTEXT)
        self._request.configurable |= values
        self._configure(values)

    @property
    def _is_repeated(self) -> bool:
        """Whether an earlier invocation has delivered this message or this answer."""
        if self.scope.served:
            return False
        if self._mode == "new":
            return self._must_own_first and self.scope.previous is not None
        return self.scope.answered is not None

    def _repeat(self) -> Plan[None]:
        """Drops input that the thread already has. If later turns follow it, the graph only reports the run's end."""
        scope, thread = self.scope, self._thread
        if thread is None or (scope.answered and scope.answered == (yield from self._question())):
            return
        own = yield from thread.latest({RUN: scope.info.id})
        if own or self._mode != "new":
            self.input = None
        if own:
            yield from self._stay_in_turn(thread, own[0])
        if self.input is None and scope.previous == "paused" and self._has_breakpoints:
            yield from self._stay_at_breakpoint(thread)

    def _stay_in_turn(self, thread: Thread, own: str) -> Plan[None]:
        """Another turn may follow `own`, the run's last checkpoint, or begin before the graph reads the thread."""
        scope = self.scope
        if scope.previous == "completed" or not (yield from thread.state(own)).tasks:
            self._configure({"checkpoint_id": own, CONFIG_KEY_CHECKPOINTER: _read_only(thread.saver)})
        elif any(one > own for one in (yield from thread.latest({"source": "input"}))):
            raise RunSuperseded(f"thread {scope.session_id} has moved past run {scope.info.id}")

    @property
    def _has_breakpoints(self) -> bool:
        given = self.options.get("interrupt_before") or self.options.get("interrupt_after")
        return bool(given or self._graph.interrupt_before_nodes or self._graph.interrupt_after_nodes)

    def _stay_at_breakpoint(self, thread: Thread) -> Plan[None]:
        """LangGraph takes an empty input as the permission to pass a breakpoint, which a repetition does not give."""
        state = yield from thread.state()
        if state.next and not state.interrupts:
            self.is_at_breakpoint, self.options["control"] = True, RunControl()
            self.options["control"].request_drain()
            self._configure({CONFIG_KEY_CHECKPOINTER: _read_only(thread.saver)})
            self.scope.interrupt()

    def _question(self) -> Plan[str]:
        """Identifies the interrupt or the breakpoint at which the thread waits; empty if there is none."""
        if self._thread is None:
            return ""
        state = yield from self._thread.state()
        places = [state.config["configurable"].get("checkpoint_id"), *sorted(one.id for one in state.interrupts)]
        return sha256(repr(places).encode()).hexdigest()[:32] if state.next else ""

    def _take_answer(self) -> Plan[None]:
        """Records an answer, and names the interrupt that it is for."""
        command = self.input if isinstance(self.input, Command) else None
        if self._thread is None or not (command or (self.input is None and self._has_breakpoints)):
            return
        state = yield from self._answered_state(self._thread)
        is_held = self.scope.previous in ("paused", "ready") and not self._has_breakpoints
        answers = addressed(command and command.resume, state.interrupts if state else (), is_held and bool(state))
        if command and command.resume is not None and None not in answers:
            # Without any answer, LangGraph would take a checkpoint id as the request for a fork.
            is_empty = not (answers or self._merged.get("checkpoint_id"))
            self.input = replace(command, resume=None if is_empty else answers)
            self.input = None if is_empty and not (command.update or command.goto) else self.input
        yield Call(record_replies, arecord_replies, self.scope, replies_of(answers, command, state, self._mask))

    def _hide_used_answer(self) -> None:
        if self._thread and any(one._settings.has_guards for one in self._recorders()):
            saver = self.config["configurable"].get(CONFIG_KEY_CHECKPOINTER, self._thread.saver)
            self._configure({CONFIG_KEY_CHECKPOINTER: without_used_answer(saver, self.scope.previous == "paused")})

    def _answered_state(self, thread: Thread) -> Plan[StateSnapshot | None]:
        return (yield from thread.state(self._merged.get("checkpoint_id")))

    def _restore_input(self) -> Plan[None]:
        """Sends the run's input again if the thread is still where the previous run left it."""
        scope, thread, served = self.scope, self._thread, self.scope.served
        is_broken = bool(served) or scope.previous in ("abandoned", "failed")
        has_input = INPUT in scope.settings.values and (is_broken or thread is None)
        own = (yield from thread.latest({RUN: scope.info.id})) if thread and (has_input or served) else []
        if thread and own and served:
            yield from self._stay_in_turn(thread, own[0])
        elif has_input:
            if not own:
                given = served.input if served else None
                self.input = decode(scope.settings.values[INPUT]) if given is None else given
        elif served and thread is None:
            self.input = lost_input(self._graph, served, with_history=True)
        elif thread and is_broken and is_agent(self._graph):
            self._restore_messages((yield from thread.state()))
        elif thread and served and not self._has_stored_run((yield from thread.state())):
            self.input = lost_input(self._graph, served, with_history=False)
        elif thread and is_broken and not served and self._is_of_earlier_run((yield from thread.state())):
            raise _missing_input(scope.session_id)

    def _restore_messages(self, state: StateSnapshot) -> None:
        scope, served = self.scope, self.scope.served
        responses = (message for one in scope.responses for message in decode(one.native)["messages"])
        stored = {one.id for one in state.values.get("messages", ())}
        # Unlike `next`, `tasks` includes a step whose writes were stored just before the crash.
        if (state.tasks and not self._is_of_earlier_run(state)) or stored & {one.id for one in responses if one.id}:
            return
        if served:
            if (state.metadata or {}).get(RUN) != served.info.id:
                self.input = lost_input(self._graph, served, with_history=not stored)
            return
        parts = [one["parts"] for one in scope.input]
        if not parts or scope.is_input_masked or any(len(one) != 1 or one[0]["type"] != "text" for one in parts):
            raise _missing_input(scope.session_id)
        self.input = {"messages": [HumanMessage(one[0]["content"]) for one in parts]}

    def _has_stored_run(self, state: StateSnapshot) -> bool:
        """Whether a plain graph's last checkpoint belongs to this run. Its input precedes its first step, if it is stored."""
        served = self.scope.served
        is_input_stored = served and served.run.path.first_request and not served.origin.get("unstored")
        is_own = state.metadata and (is_input_stored or state.metadata.get(RUN) == self.scope.info.id)
        return bool(is_own or (state.tasks and not self._is_of_earlier_run(state)))

    def _is_of_earlier_run(self, state: StateSnapshot) -> bool:
        """Whether a worker died between starting the run and storing its input, over the steps that another run left."""
        scope, served, mark = self.scope, self.scope.served, (state.metadata or {}).get(RUN)
        if mark is None or served is None:
            return mark != scope.info.id and (scope.follows_unfinished if state.tasks else scope.is_blank)
        return bool(mark != scope.info.id and not served.run.path.first_request)

    @property
    def _durability(self) -> str:
        if self.options.get("checkpoint_during") is False:
            return "exit"
        return str(self.options.get("durability") or self._merged.get(CONFIG_KEY_DURABILITY, "async"))

    def _watch_input(self) -> None:
        if not (self._thread and self._mode == "new" and self.input is not None):
            return
        # LangGraph stores no input for an invocation that repeats the `run_id` in its metadata, as its server does.
        has_graph_run_id = "run_id" in ensure_config(self._graph.config, self.config)["metadata"]
        if self._durability != "exit" and not has_graph_run_id:
            self._stored = Future()
            self._configure({CONFIG_KEY_CHECKPOINTER: signaling(self._thread.saver, self._stored)})

    def _share_outbox(self) -> None:
        """Only a saver that posts its own checkpoints can keep them behind the responses that they contain."""
        saver = self._thread.saver if self._thread else None
        # `_stored` implies new input, which is checkpointed in the background.
        if not (self._stored and isinstance(saver, StatehouseSaver) and saver.single_writer):
            return
        if self._durability == "async" and (outbox := self.scope.share_outbox(saver._db)):
            self._fence.deferral = Deferral(saver._db, self._session_id, outbox, self._has_callbacks)

    def _require_checkpoints(self) -> None:
        """After a crash, a run without checkpoints would make the arguments of its guarded calls anew."""
        guarding = [one for one in self._recorders() if one._settings.has_guards] if self._durability == "exit" else []
        if self._thread and any(one._settings.is_strict for one in guarding):
            self.options.pop("checkpoint_during", None)
            self.options["durability"] = "async"
        elif self._thread and guarding:
            warn_once(f"with durability='exit', a crash can repeat a guarded call of {guarding[0].agent}; remove it")

    def _order_checkpoints(self) -> None:
        """Makes each step wait for the checkpoint that leads to it, so that no claim rests on state that a crash loses.

        With an outbox, the saver returns as soon as the checkpoint is ahead of the step's request.
        """
        has_guards = any(one._settings.has_guards for one in self._recorders())
        if self._thread and self._durability == "async" and (has_guards or self._fence.deferral):
            self.options.pop("checkpoint_during", None)
            self.options["durability"] = "sync"
        if self._thread and self._durability == "sync" and has_guards:
            results = TaskResults()
            saver = results.watching(self.config["configurable"].get(CONFIG_KEY_CHECKPOINTER, self._thread.saver))
            self.config = merge_configs(self.config, {"callbacks": [results]})
            self._configure({CONFIG_KEY_CHECKPOINTER: saver})
            self.scope.unstored = results.unstored

    def _has_delivered_all(self) -> Plan[bool]:
        """Whether the last response or state that the stream has delivered is final."""
        delivery = self.delivery
        if delivery.is_answered and ends_with_answer(self._graph):
            return True
        if not ((delivery.is_answered or delivery.has_state) and self._thread):
            return False
        return (yield from self._has_ended(self._thread))

    def _has_ended(self, thread: Thread) -> Plan[bool]:
        if (yield from thread.state()).next:
            return False
        channels = yield from thread.pending_channels()
        return not any(name == TASKS or name in self._graph.trigger_to_nodes for name in channels)

    def _mark(self, run_id: str) -> None:
        self.config = merge_configs(self.config, {"metadata": {RUN: run_id}})

    def _configure(self, values: dict[str, Any]) -> None:
        self.config = merge_configs(self.config, {"configurable": values})


def _missing_input(thread_id: str) -> EmptyInputError:
    return EmptyInputError(f"thread {thread_id} lacks the input of its last run; send the message again")


def _require_turn(weak: ref[RunScope]) -> None:
    """The reference is weak because a configuration may outlive an invocation that its consumer has dropped."""
    if scope := weak():
        scope.require_turn()


def _mode_of(input: Any) -> Literal["new", "continue"] | None:
    if isinstance(input, Command):
        return None if input.resume is None else "continue"
    return "continue" if input is None else "new"


def _answer_of(input: Command[Any] | None) -> Any:
    return input and bound_input([input.resume, input.update, input.goto])


def _read_only(saver: BaseCheckpointSaver[Any]) -> BaseCheckpointSaver[Any]:
    def ignore(config: RunnableConfig, *arguments: Any, **named: Any) -> RunnableConfig:
        return config

    async def aignore(config: RunnableConfig, *arguments: Any, **named: Any) -> RunnableConfig:
        return config

    view = copy.copy(saver)
    vars(view).update(put=ignore, put_writes=ignore, aput=aignore, aput_writes=aignore)
    return view
