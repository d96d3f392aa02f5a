"""Reads from a recording what a rerun is compared with: its turns, tool calls and answers."""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass

from .._common.digest import canonical
from .._common.info import RunOptions
from .._common.messages import Json, text_of
from .._events.log import Log, RunEvent, step_of
from .report import Action

WAITS = ("approval_requested", "tool_outcome_unknown")


@dataclass(frozen=True)
class Turn:
    """The user's input to one run. `options` has the run's labels and masked context, for the binding's per-run options."""

    text: str
    messages: Sequence[Json]
    options: RunOptions


class Baseline:
    """The path that a conversation finally took. `users` are its user messages, and `abandoned` the responses off it."""

    def __init__(self, log: Log, users: Sequence[RunEvent], abandoned: Collection[str]) -> None:
        self._log, self._abandoned = log, abandoned
        runs: dict[str, list[RunEvent]] = {}
        for one in users:
            inputs = runs.setdefault(one.run or step_of(one.key), [])
            # Later user messages of a run come from the agent's own code.
            if not inputs or step_of(inputs[0].key) == step_of(one.key):
                inputs.append(one)
        self.turns = list(runs.values())
        self.calls: list[RunEvent] = []
        dropped: set[str] = set()
        for call in (one for one in log.events.values() if one.type == "tool_called"):
            plan = log.plan_of(step_of(call.key), call.payload["call_id"])
            if (plan and plan.key in abandoned) or call.lane[1] in dropped:
                dropped.add(step_of(call.key))
            else:
                self.calls.append(call)

    def actions(self, guarded: Collection[str]) -> list[Action]:
        actions = []
        for call in self.calls:
            name, result = call.payload["name"], self._log.events.get(f"{step_of(call.key)}/result")
            content = result.result.content if result else None
            actions.append(Action(name, call.payload["arguments"], self.turn_of(call), name in guarded, content))
        return actions

    def answers(self) -> list[str | None]:
        last = {
            self.turn_of(one): one.payload["message"]
            for one in self._log.events.values()
            if one.type == "llm_response"
            and not (one.lane[1] or one.key in self._abandoned or one.payload.get("duplicate"))
        }
        tools = {one.payload["name"] for one in self.calls}
        return [answer_of(last.get(turn), tools) for turn in range(max(len(self.turns), 1))]

    def inside(self, call: int) -> list[int]:
        """Returns the positions of the calls that subagents made inside a call."""
        steps, found = {step_of(self.calls[call].key)}, []
        for at, one in enumerate(self.calls):
            if one.lane[1] in steps:
                steps.add(step_of(one.key))
                found.append(at)
        return found

    def turn_of(self, event: RunEvent) -> int:
        begun = [turn[0] for turn in self.turns if turn[0].position <= event.position]
        return next((at for at, one in enumerate(begun) if one.run and one.run == event.run), max(len(begun) - 1, 0))


def guarded_tools(events: Iterable[Json]) -> set[str]:
    """Returns the names of the tools that had a guard when the events were recorded."""
    names, steps = {}, set()
    for event in events:
        step = step_of(event["payload"]["key"])
        if event["type"] == "tool_called":
            names[step] = event["payload"]["name"]
        elif event["type"] in WAITS or "ledger" in event["payload"]:
            steps.add(step)
    return {name for step, name in names.items() if step in steps}


def calls_of(message: Json) -> list[Json]:
    return [part for part in message["parts"] if part["type"] == "tool_call"]


def answer_of(response: Json | None, tools: Collection[str]) -> str | None:
    """Returns the answer in a turn's last response. A call to something other than a tool is structured output."""
    if response is None:
        return None
    calls = calls_of(response)
    outputs = (canonical(one["arguments"]) for one in calls if one["name"] not in tools)
    return next(outputs, None) if calls else text_of(response)
