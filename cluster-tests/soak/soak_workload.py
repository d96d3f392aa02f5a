"""A mixed agent workload whose live data stays constant: each task deletes what an earlier one created."""

import base64
import operator
import random
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Annotated, TypedDict

from langchain_core.runnables import RunnableConfig
from langgraph.graph import START, StateGraph
from langgraph_checkpoint_statehouse import StatehouseSaver
from statehouse import Append, Client, DeletePrefix, Put

LIVE_TASKS = 5
"""The number of recent tasks per worker whose threads, sessions and keys exist."""

LARGE_BYTES = 1_500_000
TEXT_BYTES = 2_000
TURNS = 2


class Conversation(TypedDict):
    """The state of the LangGraph agent."""

    messages: Annotated[list[str], operator.add]


class Worker:
    """One client. It records its latencies and knows what the store must contain."""

    def __init__(self, db: Client, name: str, seed: int) -> None:
        self.latencies: defaultdict[str, list[float]] = defaultdict(list)
        self.written_bytes = 0
        self._db = db
        self._name = name
        self._random = random.Random(f"{seed}/{name}")
        self._tasks = 0
        self._expected: dict[str, str] = {}
        self._saver = StatehouseSaver(db, namespace=db.options.namespace)
        self._graph = self._agent(self._saver)

    def task(self) -> None:
        """Uses every feature once, then deletes the oldest task's data."""
        self._tasks += 1
        task = f"{self._name}-{self._tasks}"
        for _ in range(TURNS):
            with self._timed("turn"):
                self._graph({"messages": [self._text()]}, _thread(task))
        self._db.sessions.create(task)
        for _ in range(3):
            self._db.sessions.append(task, "llm_response", {"content": self._text()}, tokens_out=500)
        with self._db.leases(self._name).held(f"desk-{self._name}", wait=60) as lease:
            items = [Append(self._name, f"work/{task}/log", self._text(200)) for _ in range(5)]
            self._db.commit(*items, Put(self._name, f"cache/{task}", self._text(), ttl=3600), fence=lease)
        self._db.tools(self._name).once("charge", {"task": task}, lambda: {"paid": True})
        for slot in range(4):
            self.put(f"slot/{slot}")
        with self._timed("list"):
            list(self._db.keys(self._name, "work/"))
        if self._tasks > LIVE_TASKS:
            old = f"{self._name}-{self._tasks - LIVE_TASKS}"
            self._saver.delete_thread(old)
            self._db.sessions.delete(old, purge=True)
            self._db.commit(DeletePrefix(self._name, f"work/{old}/"))

    def put(self, key: str, size: int = TEXT_BYTES) -> None:
        """Overwrites a key and reads it back."""
        value = self._expected[key] = self._text(size)
        kind = "" if size == TEXT_BYTES else "large "
        with self._timed(f"{kind}put"):
            self._db.put(self._name, key, value)
        with self._timed(f"{kind}get"):
            stored = self._db.get(self._name, key).value
        if stored != value:
            raise AssertionError(f"{self._name} read a stale value of {key}")

    def experiment(self) -> None:
        """Writes on a timeline, merges it, deletes it, and replaces a large value."""
        name = f"try-{self._name}"
        self._db.timelines.create(name)
        self._expected["plan"] = self._text()
        self._db.with_options(timeline=name).put(self._name, "plan", self._expected["plan"])
        self._db.timelines.merge(name)
        self._db.timelines.delete(name)
        self.put("large", LARGE_BYTES)

    def check(self, db: Client) -> None:
        """Raises unless a cluster has this worker's latest values and threads."""
        for key, value in self._expected.items():
            if db.get(self._name, key).value != value:
                raise AssertionError(f"{self._name} lost the last value of {key}")
        saver = StatehouseSaver(db, namespace=db.options.namespace)
        for number in range(max(1, self._tasks - LIVE_TASKS), self._tasks + 1):
            saved = saver.get_tuple(_thread(f"{self._name}-{number}"))
            messages = len(saved.checkpoint["channel_values"]["messages"]) if saved else 0
            expected = 2 * TURNS if number > self._tasks - LIVE_TASKS else 0
            if messages != expected:
                raise AssertionError(f"thread {self._name}-{number} has {messages} messages instead of {expected}")

    def _agent(self, saver: StatehouseSaver) -> Callable[[Conversation, RunnableConfig], object]:
        def model(state: Conversation) -> Conversation:
            return {"messages": [self._text()]}

        graph = StateGraph(Conversation).add_node("model", model).add_edge(START, "model").compile(checkpointer=saver)
        return lambda state, config: graph.invoke(state, config)

    def _text(self, size: int = TEXT_BYTES) -> str:
        """Returns random text, so that compression cannot hide a value that was never freed."""
        self.written_bytes += size
        return base64.b64encode(self._random.randbytes(size * 3 // 4)).decode()

    @contextmanager
    def _timed(self, operation: str) -> Iterator[None]:
        start = time.monotonic()
        yield
        self.latencies[operation].append(1000 * (time.monotonic() - start))


def _thread(name: str) -> RunnableConfig:
    return {"configurable": {"thread_id": name}}
