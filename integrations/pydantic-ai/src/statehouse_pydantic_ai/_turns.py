"""A turn of a stored conversation, which is loaded and saved while its run owns the session."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from contextvars import ContextVar
from dataclasses import replace
from typing import Any

from pydantic_ai import AgentRunResult, Conversation, ModelResponse, capture_run_messages
from pydantic_ai.agent import AbstractAgent
from pydantic_ai.conversation_store import ConversationConflict, ConversationStore
from statehouse.runs import RunCancelled
from statehouse.runs.binding import Json, RunScope

from ._conversion import neutral
from ._start import input_of

_OPENED: ContextVar[RunScope | None] = ContextVar("statehouse_opened_scope", default=None)


async def run_turn(
    scope: RunScope, agent: AbstractAgent[Any, Any], prompt: Any, store: ConversationStore, options: Json
) -> AgentRunResult[Any]:
    async with scope:
        await scope.aacquire([*filter(None, [input_of(prompt, [])])])
        conversation = await store.load(scope.session_id) or Conversation(conversation_id=scope.session_id)
        token = _OPENED.set(scope)
        try:
            async with saving_if_cancelled(store, conversation):
                result: AgentRunResult[Any] = await agent.run(prompt, conversation=conversation, **options)
        finally:
            _OPENED.reset(token)
        if neutral(result.all_messages()) != neutral(conversation.messages):
            await store.save(result)
        return result


def take_opened_scope() -> RunScope | None:
    """Returns the scope that `run_turn` has opened for the calling agent, and hides it from subagents."""
    scope = _OPENED.get()
    _OPENED.set(None)
    return scope


@asynccontextmanager
async def saving_if_cancelled(store: ConversationStore | None, conversation: Conversation) -> AsyncIterator[None]:
    """Saves the steps of a run that is stopped or cancelled, so that the next turn sees what was done."""
    with capture_run_messages() as messages:
        try:
            yield
        except RunCancelled:
            if store and messages:
                # No call of an aborted response has run, and Pydantic AI accepts no result for one.
                last = messages[-1]
                is_aborted = isinstance(last, ModelResponse) and last.state != "complete"
                kept = messages[:-1] if is_aborted else [*messages]
                steps = replace(conversation, messages=kept, deferred_tool_requests=None, new_message_index=None)
                # The next turn does not wait for a worker that has lost its lease.
                with suppress(ConversationConflict):
                    await store.save(steps)
            raise
