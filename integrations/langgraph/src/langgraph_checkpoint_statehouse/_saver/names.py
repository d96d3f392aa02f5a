"""The key layout of a thread.

Each thread is one agent. The checkpoint namespace appears between the first two slashes of its keys:

    h//                      the head: the latest checkpoint, the keys to load for it, and the last item number of each channel
    c//CHECKPOINT            the record of a checkpoint, with its small values
    a//CHECKPOINT            the parent and seeds of a deleted checkpoint that a delta channel is still rebuilt from
    i//CHANNEL/NUMBER        an item: a large value, or one element of a list, such as a message
    w//CHECKPOINT/TASK/INDEX a pending write
    t//TRANSCRIPT            the item numbers of a transcript's entries
    deleted                  written when the thread is deleted
    taken                    written when a worker takes over an abandoned run; see `_fence`
    0/statehouse-thread/…    the thread marker; see `marker`

`_index` describes the keys that list checkpoints across threads.
"""

from dataclasses import dataclass

from langchain_core.runnables import RunnableConfig

from statehouse import item_key
from statehouse.adapter import THREAD_MARKERS

from .._common.escaping import escape, unescape

ADAPTER = "langgraph"
MARKER = THREAD_MARKERS + ADAPTER
DELETED = "deleted"
TAKEN = "taken"
FOLLOW = "keys"
"""The field of a head that lists the keys of its checkpoint, so that a node returns them with the head. It is optional."""
PREFIXES = ("h/", "c/", "a/", "i/", "w/", "t/")


def agent(thread_id: str) -> str:
    """Returns the agent of a thread. The server reserves names that start with @ and rejects the empty name."""
    return f"%{thread_id}" if thread_id[:1] in ("@", "%", "") else thread_id


def thread(agent: str) -> str:
    """Reverses `agent`."""
    return agent.removeprefix("%")


def item_of(key: str) -> tuple[str, int]:
    """Returns the channel and number of an item's key."""
    _, _, channel, number = key.split("/")
    return unescape(channel), int(number)


@dataclass(frozen=True)
class Place:
    """The address of a checkpoint. An empty id means no checkpoint, as in the parent of the first one."""

    thread_id: str
    namespace: str
    id: str = ""

    @staticmethod
    def of(config: RunnableConfig) -> Place:
        """Returns the place that a config points to."""
        named = config["configurable"]
        return Place(str(named["thread_id"]), named.get("checkpoint_ns") or "", str(named.get("checkpoint_id") or ""))

    @staticmethod
    def of_key(agent: str, key: str) -> Place:
        """Returns the checkpoint that a head, record, ancestor or write key belongs to."""
        kind, namespace, rest = key.split("/", 2)
        return Place(thread(agent), unescape(namespace), rest.rsplit("/", 2)[0] if kind == "w" else rest)

    def at(self, id: str) -> Place:
        """Returns another checkpoint of the same thread and namespace."""
        return Place(self.thread_id, self.namespace, id)

    @property
    def config(self) -> RunnableConfig:
        """The config that points here."""
        named = {"thread_id": self.thread_id, "checkpoint_ns": self.namespace, "checkpoint_id": self.id}
        return {"configurable": named}

    @property
    def agent(self) -> str:
        """The agent that stores the thread."""
        return agent(self.thread_id)

    def _key(self, kind: str, rest: str) -> str:
        return f"{kind}/{self.namespace and escape(self.namespace)}/{rest}"

    @property
    def head(self) -> str:
        """The key of the namespace's head."""
        return self._key("h", "")

    @property
    def checkpoint(self) -> str:
        """The key of this checkpoint's record; with an empty id, the prefix of all records in the namespace."""
        return self._key("c", self.id)

    @property
    def ancestor(self) -> str:
        """The key of what delta channels need from this checkpoint after it is deleted."""
        return self._key("a", self.id)

    @property
    def writes(self) -> str:
        """The prefix of this checkpoint's pending writes."""
        return self._key("w", f"{self.id}/")

    @property
    def all_writes(self) -> str:
        """The prefix of all pending writes in the namespace."""
        return self._key("w", "")

    def write(self, task_id: str, index: int) -> str:
        """Returns the key of a pending write."""
        return f"{self.writes}{escape(task_id)}/{index}"

    def item(self, channel: str, number: int) -> str:
        """Returns the key of an item."""
        return item_key(self._key("i", escape(channel)), number)

    def transcript(self, transcript_id: str) -> str:
        """Returns the key of a transcript."""
        return self._key("t", escape(transcript_id))
