"""A support agent whose turns are recorded, budgeted and guarded: two model calls and one refund each."""

import base64
import random
import uuid
from collections.abc import Sequence
from decimal import Decimal
from typing import Any

from langchain.agents import create_agent
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage, BaseMessage, HumanMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langchain_core.runnables import RunnableConfig
from langchain_core.tools import tool
from langgraph_checkpoint_statehouse import StatehouseSaver
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse import Client
from statehouse.runs import Guard

RUNS, THREADS = "desk", "langgraph"
"""The namespaces of the recorded runs and of the checkpoints."""

TURNS = 4
"""Per conversation."""

REGULAR = "regular"
"""The user who returns every day."""

MESSAGE_BYTES = 500


class Desk:
    """Holds conversations. Ids and texts are random, so that compression cannot hide them."""

    def __init__(self, db: Client, seed: int) -> None:
        self.turns = 0
        self._db = db.with_options(namespace=RUNS)
        self._random = random.Random(f"{seed}/desk")
        self._threads: list[str] = []
        self._saver = StatehouseSaver(self._db, namespace=THREADS)
        self._db.budgets.set("agent:support", "day", money="1000000")
        self._house = StatehouseMiddleware(
            self._db,
            "support",
            reserve="0.05",
            price=lambda *_: Decimal("0.01"),
            guards={"refund": Guard(key=lambda arguments: arguments["order"])},
        )
        self._agent = create_agent(_Model(), [refund], middleware=[self._house], checkpointer=self._saver)

    def converse(self, user: str) -> None:
        """Holds one conversation. Each user adds daily totals, which are live data that never expires."""
        thread = str(uuid.UUID(bytes=self._random.randbytes(16), version=4))
        self._threads.append(thread)
        config: RunnableConfig = {"configurable": {"thread_id": thread, "statehouse": {"labels": {"user": user}}}}
        for _ in range(TURNS):
            question = base64.b32encode(self._random.randbytes(MESSAGE_BYTES * 5 // 8)).decode()
            result = self._agent.invoke({"messages": [HumanMessage(question)]}, config)["messages"][-2]
            if not result.text.startswith("refunded"):
                raise AssertionError(f"the refund in {thread} did not run: {result.text}")
            self.turns += 1
        self._house.flush()

    def new_user(self) -> str:
        """Returns an unused user id."""
        return f"u-{self._random.randrange(10**9)}"

    def converse_and_erase(self) -> None:
        """Holds a conversation with a new user, and erases that user."""
        self.converse(user := self.new_user())
        self._threads.pop()
        self._saver.forget_user(user, reason="soak test")

    def await_clean_disks(self) -> None:
        """Waits until every member has removed the erased users from its disk."""
        for namespace in (RUNS, THREADS):
            erasures = self._db.with_options(namespace=namespace).erasures
            receipt = erasures.wait_clean(erasures.list()[-1].number)
            if not receipt.is_clean:
                raise TimeoutError(f"the disk cleanup did not finish: {receipt}")

    def delete_all(self) -> None:
        """Deletes every conversation, as an application must where idle ones do not expire."""
        for thread in self._threads:
            self._saver.delete_thread(thread)
            self._db.sessions.delete(thread, purge=True)
        self._threads.clear()

    def is_empty(self) -> bool:
        """Returns whether no session and no thread remains."""
        return not any(self._db.sessions.list()) and not any(self._saver.list(None, limit=1))


@tool
def refund(order: str) -> str:
    """Sends money back."""
    return f"refunded {order}"


class _Model(BaseChatModel):
    """Plans a refund for each question, and then answers."""

    @property
    def _llm_type(self) -> str:
        return "scripted"

    def bind_tools(self, tools: Sequence[Any], **options: Any) -> "_Model":
        return self

    def _generate(self, messages: list[BaseMessage], *arguments: Any, **options: Any) -> ChatResult:
        if isinstance(question := messages[-1], HumanMessage):
            call = {"id": f"call_{question.text[:24]}", "name": "refund", "args": {"order": f"0{question.text[24:35]}"}}
            reply = AIMessage("", tool_calls=[call])
        else:
            reply = AIMessage(messages[-3].text[::-1])
        reply.usage_metadata = {"input_tokens": 1000, "output_tokens": 100, "total_tokens": 1100}
        return ChatResult(generations=[ChatGeneration(message=reply)])
