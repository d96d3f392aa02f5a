"""A model server that speaks OpenAI's chat completions, follows the scenario's plans and keeps a bill."""

import json
import re
import time
from collections.abc import Iterator, Mapping
from itertools import count

from .jobs import Job
from .logs import Log, Record
from .loopback import Request, Response
from .scenario import Call, Ticket
from .terms import email_of

_TICKET = re.compile(r"\((ticket-\d+)\)")
_ACCOUNT = re.compile(r"account-of-[\w-]+\.")
_HAND_OFF = "transfer_to_support"


class Model:
    """Derives each response from the request alone. Like a real model, it gives every call a new id."""

    def __init__(self, tickets: Mapping[str, Ticket], jobs: Mapping[str, Job], log: Log, replays: bool) -> None:
        self._tickets, self._jobs, self._log = tickets, jobs, log
        self._serials = count(1)
        self._remark = None if replays else f"Using sk-bank{0:024}."

    def handle(self, request: Request) -> Response:
        """Returns the ticket's next step, or an answer that quotes the results of the turn's calls."""
        messages = request.body["messages"]
        if problem := _unpaired_call(messages):
            self._log.add("rejected", job=request.job, problem=problem)
            return 400, {"error": {"message": problem, "type": "invalid_request_error"}}
        ticket, turn = self._current_turn(messages)
        plans = [message["tool_calls"] for message in turn if message.get("tool_calls")]
        done = sum(calls[0]["function"]["name"] != _HAND_OFF for calls in plans)
        schemas = {tool["function"]["name"]: tool["function"]["parameters"] for tool in request.body["tools"]}
        steps = ((Call(_HAND_OFF),),) if _HAND_OFF in schemas else ticket.steps[done:]
        serial = next(self._serials)
        message: Record = {"role": "assistant", "content": None}
        if steps:
            message["content"] = self._remark
            message["tool_calls"] = [
                {
                    "index": index,
                    "id": f"call_{serial}_{index}",
                    "type": "function",
                    "function": _function(call, schemas),
                }
                for index, call in enumerate(steps[0])
            ]
        else:
            orders = {
                one["id"]: json.loads(one["function"]["arguments"]).get("order") for some in plans for one in some
            }
            results = [
                f"{orders.get(message['tool_call_id']) or 'other'}: {_text(message)}"
                for message in turn
                if message["role"] == "tool"
            ]
            message["content"] = f"Answer {serial}: {' | '.join(results)}"
        text = json.dumps(messages)
        usage = {"prompt_tokens": len(text) // 4, "completion_tokens": len(json.dumps(message)) // 4}
        seen = {"accounts": sorted(set(_ACCOUNT.findall(text))), "history": list(_history(messages))}
        self._log.add("response", job=request.job, ticket=ticket.id, message=message, usage=usage, **seen)
        if job := self._jobs.get(request.job):
            job.planned_at = time.monotonic()
        return 200, _completion(serial, message, usage, bool(request.body.get("stream")))

    def _current_turn(self, messages: list[Record]) -> tuple[Ticket, list[Record]]:
        """A prompt that is repeated before it has been answered continues its turn."""
        id, start = "", 0
        for index, message in reversed(list(enumerate(messages))):
            if message["role"] == "user":
                found = _TICKET.findall(_text(message))[-1]
                if id not in ("", found):
                    break
                id, start = found, index
            elif id and message["role"] == "assistant" and not message.get("tool_calls"):
                break
        return self._tickets[id], messages[start:]


def _history(messages: list[Record]) -> Iterator[str]:
    """Yields the ticket of each prompt, and "answer" for each answer."""
    for message in messages:
        if message["role"] == "user":
            yield from _TICKET.findall(_text(message))
        elif message["role"] == "assistant" and _text(message).startswith("Answer "):
            yield "answer"


def _unpaired_call(messages: list[Record]) -> str | None:
    """Applies the providers' rule that each tool call is directly followed by exactly one result."""
    waiting: set[str] = set()
    for message in messages:
        if message["role"] == "tool":
            if message["tool_call_id"] not in waiting:
                return f"the result for {message['tool_call_id']} follows no such call"
            waiting.remove(message["tool_call_id"])
        elif waiting:
            break
        else:
            waiting = {call["id"] for call in message.get("tool_calls") or ()}
    return f"no result follows the calls {', '.join(sorted(waiting))}" if waiting else None


def _function(call: Call, schemas: Mapping[str, Record]) -> Record:
    name = call.tool
    arguments: Record = {}
    if call.task and name == "escalate" and "task" in schemas:
        name, arguments = "task", {"description": call.task.text, "subagent_type": "general-purpose"}
    elif call.task:
        arguments = {"input" if "input" in schemas[name]["properties"] else "task": call.task.text}
    elif call.order:
        arguments = {"order": call.order, "amount": call.amount, "email": email_of(call.order)}
        if call.names_currency and "currency" in schemas[name]["properties"]:
            arguments["currency"] = "USD"
    return {"name": name, "arguments": json.dumps(arguments)}


def _text(message: Record) -> str:
    content = message.get("content") or ""
    return content if isinstance(content, str) else " ".join(part.get("text", "") for part in content)


def _completion(serial: int, message: Record, usage: Mapping[str, int], is_stream: bool) -> Record | list[Record]:
    head = {"id": f"chat_{serial}", "created": 1, "model": "gpt-4o", "object": "chat.completion"}
    end = {"index": 0, "finish_reason": "tool_calls" if "tool_calls" in message else "stop"}
    bill = {"usage": {**usage, "total_tokens": sum(usage.values())}}
    if not is_stream:
        return {**head, **bill, "choices": [{**end, "message": message}]}
    head["object"] = "chat.completion.chunk"
    return [
        {**head, "choices": [{"index": 0, "delta": message}]},
        {**head, "choices": [{**end, "delta": {}}]},
        {**head, **bill, "choices": []},
    ]
