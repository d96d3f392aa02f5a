"""Keeps a plain loop from executing a tool call that the token limit has cut off."""

import threading
from collections.abc import Callable, Sequence
from typing import Any

from .._common.digest import digest
from .._common.messages import Json, ModelReply


class LoopPlans:
    """The tool calls that wrapped clients have returned to one entry function, in all of its conversations."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._truncated: dict[object, Sequence[Json]] = {}
        """The requests whose plan is truncated and has not been replaced."""
        self._complete: set[str] = set()

    def begin(self, messages: Sequence[Json]) -> Callable[[ModelReply], None]:
        """Returns the function that takes a request's response. Its plan replaces those whose conversation it continues."""
        with self._lock:
            continued = [key for key, one in self._truncated.items() if messages[: len(one)] == one]

        def note(reply: ModelReply) -> None:
            calls = [one for one in reply.message["parts"] if one["type"] == "tool_call"]
            with self._lock:
                if calls and reply.is_truncated:
                    self._truncated[object()] = messages
                elif calls:
                    self._complete.update(digest([one["name"], one["arguments"]]) for one in calls)
                    for key in continued:
                        self._truncated.pop(key, None)

        return note

    def may_be_truncated(self, name: str, arguments: Any) -> bool:
        """A loop may repair or convert arguments, so only a complete plan with the same ones removes the doubt."""
        with self._lock:
            return bool(self._truncated) and digest([name, arguments]) not in self._complete
