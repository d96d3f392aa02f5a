"""The names under which a thread is stored.

A thread is an agent. Its keys, with the namespace of the checkpoints between the first two slashes:

    h//                      the newest checkpoint, and how many items each channel has had
    c//CHECKPOINT            a checkpoint with its small values
    a//CHECKPOINT            the parent and the seeds of a deleted checkpoint that a delta channel is still rebuilt from
    i//CHANNEL/NUMBER        an item: a larger value, or an element of a list such as a message
    w//CHECKPOINT/TASK/INDEX what a task wrote before its step was over
    deleted                  there once the thread has been deleted
"""

from dataclasses import dataclass, replace

from langchain_core.runnables import RunnableConfig

from statehouse import item_key

DELETED = "deleted"


def escape(name: str) -> str:
    """A name without a slash."""
    return name.replace("%", "%25").replace("/", "%2F")


def unescape(name: str) -> str:
    """What `escape` was given."""
    return name.replace("%2F", "/").replace("%25", "%")


def agent(thread_id: str) -> str:
    """The agent of a thread; names that begin with @ belong to the server."""
    return f"%{thread_id}" if thread_id[:1] in ("@", "%") else thread_id


def thread(agent: str) -> str:
    """The thread of an agent."""
    return agent.removeprefix("%")


@dataclass(frozen=True)
class Place:
    """A checkpoint of a thread; an empty id is none, which the first checkpoint has as its parent."""

    thread_id: str
    namespace: str
    id: str = ""

    @staticmethod
    def of(config: RunnableConfig) -> "Place":
        """Where a configuration points."""
        named = config["configurable"]
        return Place(str(named["thread_id"]), named.get("checkpoint_ns") or "", named.get("checkpoint_id") or "")

    @staticmethod
    def of_key(agent: str, key: str) -> "Place":
        """The checkpoint that has this key, or whose tasks have written it."""
        _, namespace, id, *_ = key.split("/")
        return Place(thread(agent), unescape(namespace), id)

    def at(self, id: str) -> "Place":
        """Another checkpoint beside this one."""
        return replace(self, id=id)

    @property
    def config(self) -> RunnableConfig:
        """The configuration that points here."""
        named = {"thread_id": self.thread_id, "checkpoint_ns": self.namespace, "checkpoint_id": self.id}
        return {"configurable": named}

    @property
    def agent(self) -> str:
        """Where the thread is stored."""
        return agent(self.thread_id)

    def _key(self, kind: str, *parts: str) -> str:
        return "/".join((kind, escape(self.namespace), *parts))

    @property
    def head(self) -> str:
        """The key that names the newest checkpoint."""
        return self._key("h", "")

    @property
    def checkpoint(self) -> str:
        """The key of this checkpoint."""
        return self._key("c", self.id)

    @property
    def ancestor(self) -> str:
        """The key of what delta channels need of this checkpoint once it is deleted."""
        return self._key("a", self.id)

    @property
    def writes(self) -> str:
        """What the keys of its writes begin with."""
        return self._key("w", self.id, "")

    def write(self, task_id: str, index: int) -> str:
        """The key of a write."""
        return f"{self.writes}{escape(task_id)}/{index}"

    def item(self, channel: str, number: int) -> str:
        """The key of an item."""
        return item_key(self._key("i", escape(channel)), number)
