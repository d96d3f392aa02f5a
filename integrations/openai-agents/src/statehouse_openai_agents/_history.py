"""Reads from a conversation's items how far its last turn got."""

from collections.abc import Sequence
from typing import Any

Item = Any
"""An input item as a session stores it."""


def split_last_turn(items: Sequence[Item]) -> tuple[list[Item], list[Item]]:
    """Returns the items up to and including the user's last message, and those after it."""
    end = max((at + 1 for at, item in enumerate(items) if item.get("role") == "user"), default=0)
    return list(items[:end]), list(items[end:])


def unanswered(items: Sequence[Item]) -> list[Item]:
    """Returns the function calls that have no output. Some providers use the same call id in every response."""
    calls: dict[str, Item] = {}
    for item in items:
        if item.get("type") == "function_call" and not item.get("async"):
            calls[item["call_id"]] = item
        elif item.get("type") == "function_call_output":
            calls.pop(item["call_id"], None)
    return list(calls.values())


def is_answered(items: Sequence[Item]) -> bool:
    """Returns whether the last turn has ended with the model's answer."""
    turn = split_last_turn(items)[1]
    return bool(turn) and turn[-1].get("role") == "assistant" and not unanswered(turn)


def unfinished_step(items: Sequence[Item]) -> int:
    """Returns how many items at the end belong to a response that still lacks the output of a call."""
    turn = split_last_turn(items)[1]
    calls = unanswered(turn)
    if not calls:
        return 0
    start = next(at for at, item in enumerate(turn) if item is calls[0])
    while start and not turn[start - 1].get("type", "").endswith("_output"):
        start -= 1
    return len(turn) - start


def partial_step(items: Sequence[Item], response: Sequence[Item]) -> list[Item]:
    """Returns the last step if it has some but not all calls of this response, and otherwise nothing.

    When a call raises, the SDK stores the calls that succeeded without the others, so the step looks complete.
    """

    def calls_in(some: Sequence[Item]) -> set[tuple[str, str, str]]:
        return {(one["call_id"], one["name"], one["arguments"]) for one in some if one.get("type") == "function_call"}

    turn, planned = split_last_turn(items)[1], calls_in(response)
    start = len(turn) - trailing_outputs(turn, {call_id for call_id, _, _ in planned})
    if start == len(turn):
        return []
    while start and not turn[start - 1].get("type", "").endswith("_output"):
        start -= 1
    stored = calls_in(turn[start:])
    return turn[start:] if stored and stored < planned else []


def preamble(items: Sequence[Item], response: Sequence[Item]) -> list[Item]:
    """Returns the last step if it has only the types and ids of items that precede this response's first call."""
    turn = split_last_turn(items)[1]
    step = turn[max((at + 1 for at, one in enumerate(turn) if one.get("type", "").endswith("_output")), default=0) :]
    first_call = next((at for at, one in enumerate(response) if one["type"] == "function_call"), 0)
    # The SDK may omit ids from a session.
    is_prefix = len(step) <= first_call and all(
        stored.get("type") == one["type"] and stored.get("id") in (None, one.get("id"))
        for stored, one in zip(step, response, strict=False)
    )
    return step if is_prefix else []


def trailing_outputs(items: Sequence[Item], call_ids: set[str | None]) -> int:
    """Returns how many items at the end are outputs of these calls."""
    count = 0
    for item in reversed(items):
        if item.get("type") != "function_call_output" or item["call_id"] not in call_ids:
            break
        count += 1
    return count
