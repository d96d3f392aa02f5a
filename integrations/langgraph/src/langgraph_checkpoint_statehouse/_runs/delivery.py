"""Follows what a stream has delivered, in order to tell whether its consumer left before or after the final answer."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any
from uuid import UUID

from langchain_core.callbacks import BaseCallbackHandler
from langchain_core.messages import AIMessage, AIMessageChunk, BaseMessage, convert_to_messages
from langchain_core.outputs import LLMResult
from langgraph.prebuilt import ToolNode
from langgraph.types import Interrupt

from .conversion import finish_reason
from .entries import Graph


class _ChunkFormat:
    """The shape of a stream's chunks, which depends on the options of `stream`."""

    def __init__(self, graph: Graph, options: Mapping[str, Any]) -> None:
        self.modes: str | Sequence[str] = options.get("stream_mode") or graph.stream_mode
        self.is_typed, self._has_path = options.get("version") == "v2", bool(options.get("subgraphs"))

    def parse(self, chunk: Any) -> tuple[Sequence[str], str, Any]:
        """Returns a chunk's namespace, mode and data."""
        if self.is_typed:
            return chunk["ns"], chunk["type"], chunk["data"]
        if isinstance(self.modes, list):
            return (chunk[0] if self._has_path else ()), chunk[-2], chunk[-1]
        mode = self.modes if isinstance(self.modes, str) else ""
        return (chunk[0], mode, chunk[-1]) if self._has_path else ((), mode, chunk)


class Delivery:
    """The last message and the last kind of chunk that one stream has delivered."""

    def __init__(self, graph: Graph, options: Mapping[str, Any]) -> None:
        self.is_answered = False
        """Whether that message is a whole response without tool calls, from outside any tool."""
        self.has_state = False
        """Whether that chunk has the outermost graph's state, or an update of it."""
        self._graph, self._format = graph, _ChunkFormat(graph, options)
        self._plan: str | None = None
        """The id of the last streamed message that had a tool call."""
        self._history: list[BaseMessage | None] = []
        """The last message of the first state, which answers an earlier turn at most."""

    def note(self, chunk: Any) -> Any:
        """Returns the chunk, which is about to be delivered."""
        # A state may have anything under "messages".
        with suppress(AttributeError, LookupError, TypeError, ValueError, NotImplementedError):
            self._note(*self._format.parse(chunk))
        return chunk

    def interrupts_in(self, chunk: Any) -> Sequence[Interrupt] | None:
        """Returns the interrupts that a chunk reports, which are empty at a breakpoint, or None for any other chunk."""
        with suppress(AttributeError, LookupError, TypeError):
            _, mode, data = self._format.parse(chunk)
            if self._format.is_typed and chunk.get("interrupts"):
                return tuple(chunk["interrupts"])
            if mode in ("values", "updates") and isinstance(data, dict) and "__interrupt__" in data:
                return tuple(data["__interrupt__"])
        return None

    def _note(self, path: Sequence[str], mode: str, data: Any) -> None:
        self.has_state = not path and mode in ("values", "updates")
        if mode == "messages":
            self.note_message(data[0], data[1].get("langgraph_checkpoint_ns", "").split("|"))
        elif mode == "updates" and isinstance(data, dict):
            for node, update in data.items():
                self.note_message(last_message(update), [*path, node])
        elif mode == "values":
            last = last_message(data)
            self._history = self._history or [last]
            if last != self._history[0]:
                self.note_message(last, path)

    def note_message(self, message: object, path: Sequence[str]) -> None:
        if not isinstance(message, BaseMessage):
            return
        if not isinstance(message, AIMessage) or self._is_in_tool(path):
            self.is_answered = False
        elif not isinstance(message, AIMessageChunk):
            self.is_answered = not message.tool_calls
        elif message.tool_call_chunks or (message.id and message.id == self._plan):
            self._plan, self.is_answered = message.id, False
        elif message.chunk_position == "last" or finish_reason(message):
            self.is_answered = True
        elif message.content:
            self.is_answered = False

    def _is_in_tool(self, path: Sequence[str]) -> bool:
        names = [part.partition(":")[0] for part in path]
        first = self._graph.nodes.get(names[0]) if names else None
        return "tools" in names or bool(first and isinstance(first.bound, ToolNode))


class EventDelivery(BaseCallbackHandler):
    """Follows the responses that `astream_events` delivers. They reach its consumer before the graph's chunks do."""

    run_inline = True

    def __init__(self, delivery: Delivery) -> None:
        self._delivery = delivery
        self._paths: dict[UUID, list[str]] = {}

    def on_chat_model_start(self, serialized: Any, messages: Any, *, run_id: UUID, **details: Any) -> None:
        self._delivery.is_answered = False
        self._paths[run_id] = (details.get("metadata") or {}).get("langgraph_checkpoint_ns", "").split("|")

    def on_llm_end(self, response: LLMResult, *, run_id: UUID, **details: Any) -> None:
        path = self._paths.pop(run_id, [])
        for generation in (one for some in response.generations for one in some):
            self._delivery.note_message(getattr(generation, "message", None), path)


def last_message(state: Any) -> BaseMessage | None:
    given = state.get("messages") if isinstance(state, dict) else getattr(state, "messages", None)
    last = given[-1] if isinstance(given, list) and given else given
    return convert_to_messages([last])[0] if last else None
