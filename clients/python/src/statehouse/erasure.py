"""The targets and receipts of erasure. See `Client.erasures`."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from typing import Literal

Shared = Literal["refuse", "keep", "erase"]
"""The treatment of sessions that other users share: fail before erasing anything, skip them, or erase them whole."""

Progress = Callable[[int, int], object]
"""Receives the number of sessions erased so far, and the total."""


@dataclass(frozen=True)
class Target:
    """Data to erase, within one namespace. Create one with a static method; all of these cover every timeline."""

    kind: str
    agent_id: str = ""
    name: str = ""
    version: int = 0
    timeline_id: int = 0
    commit_ts: int = 0

    @staticmethod
    def whole_namespace() -> "Target":
        """Everything in the namespace, including the records that keep tools from running again."""
        return Target("NAMESPACE")

    @staticmethod
    def agent(agent: str) -> "Target":
        """All keys of an agent."""
        return Target("AGENT", agent)

    @staticmethod
    def prefix(agent: str, prefix: str) -> "Target":
        """An agent's keys with a prefix, which must not be empty."""
        return Target("PREFIX", agent, prefix)

    @staticmethod
    def key(agent: str, key: str) -> "Target":
        """All versions of a key."""
        return Target("KEY", agent, key)

    @staticmethod
    def past(agent: str, key: str) -> "Target":
        """All versions of a key except its current one on main."""
        return Target("PAST", agent, key)

    @staticmethod
    def session(id: str) -> "Target":
        """An event session, with its tool results, approvals and pauses."""
        return Target("SESSION", name=id)

    @staticmethod
    def tool_call(key: str) -> "Target":
        """The result, key and holder of a tool call. The hash of the key stays, so the tool does not run again."""
        return Target("TOOL_CALL", name=key)

    @staticmethod
    def approval(id: str) -> "Target":
        """An approval request, with its arguments and its decision."""
        return Target("APPROVAL", name=id)

    @staticmethod
    def index(agent: str) -> "Target":
        """The entries of an index that were written in the same commits as the erasure's other targets.

        Each key of the index must belong to only one conversation.
        """
        return Target("INDEX", agent)

    @staticmethod
    def label(label: str) -> "Target":
        """The budgets, spending, totals and lifted hold of `NAME=VALUE`. Needs `names`. `erase_label` adds its sessions."""
        return Target("LABEL", name=label)


@dataclass(frozen=True)
class Match:
    """A version in which `find` found a text."""

    agent: str
    key: str
    version: int
    commit_ts: int
    timeline_id: int
    """The number of the timeline on which the version was written; 0 is main."""
    place: str
    """One of `value`; `name` for the key; `agent` for the agent id; `label` for the commit's labels or trace id;
    `actor`; or `protected` for data that erasure keeps, such as a lease or a budget.

    With "label" and "actor", the version's value may be unrelated to the text. Only an erasure with names removes the
    actor.
    """

    @property
    def target(self) -> Target:
        """The target that erases this version and its commit's labels, or the whole key or agent if its name matched.

        Raises `ValueError` if the place is `protected`.
        """
        if self.place == "protected":
            raise ValueError(f"the text in {self.agent} {self.key} is protected and cannot be erased; skip this match")
        if self.place == "agent":
            return Target.agent(self.agent)
        if self.place == "name":
            return Target.key(self.agent, self.key)
        return Target("VERSION", self.agent, self.key, self.version, self.timeline_id, self.commit_ts)


@dataclass(frozen=True)
class Preview:
    """An estimate of what an erasure would remove."""

    versions: int
    commits: int
    legacy_commits: int
    """The number of affected commits made before feature level 11.

    Their hashes stay on disk, so someone with the disk can confirm a guess of an erased value.
    """
    timelines: int
    readers: tuple[int, ...]
    """Up to 100 other commits that recorded a read of the data, and so may hold copies."""
    is_complete: bool
    """False if counting stopped at its limit, so that the numbers are lower bounds."""


@dataclass(frozen=True)
class Disk:
    """The state of one member's disk after an erasure."""

    node_id: str
    clean_at: datetime | None
    is_removed: bool
    """Whether the member has left the cluster."""
    waiting_for: str


@dataclass(frozen=True)
class Erasure:
    """The receipt of an erasure. It holds no agent or key names."""

    number: int
    namespace: str
    reason: str
    actor: str
    names: bool
    requested: datetime
    finished_ts: int
    """The commit at which the erasure finished, after which no API returns the data; 0 while the erasure is running."""
    versions: int
    commits: int
    """The number of rewritten commits; 0 in a finished erasure means that nothing matched or was left."""
    legacy_commits: int
    """The number of affected commits made before feature level 11.

    Their hashes stay on disk, so someone with the disk can confirm a guess of an erased value.
    """
    shared_parts: int
    """The number of times that a part of a large value was kept because a value that is not erased shares it."""
    members: tuple[Disk, ...]
    is_clean: bool
    """Whether the erasure has finished and all members have removed the bytes from their disks."""
    archive: Literal["none", "pending", "recorded", "expired"]
    """The state of the erasure in the continuous backup. It does not affect `is_clean`, and may be a minute old.

    `none`: the responding node has no archive. `pending`: a restore would bring the data back. `recorded`: every
    restore erases the data, but the archive still holds its bytes. `expired`: the objects that held it have expired.
    """


@dataclass(frozen=True)
class LabeledSession:
    """A session that has a label, or has a run with it."""

    id: str
    runs: int
    """The number of its runs that have the label, or inherit it from the session."""
    is_shared: bool
    """Whether the session or one of its runs has another value for the label, such as another user."""
    is_running: bool
    """Whether a live worker owns one of its runs."""
    is_kept: bool
    """Whether it was not erased because it is shared or its owner is unknown."""
    is_owner_unknown: bool = False
    """Whether its conversation is stored and its labels are gone, so that it may or may not have the label."""


@dataclass(frozen=True)
class LabelErasure:
    """The sessions that have a label, and the receipts of their erasure. Unlike a receipt, it names the sessions."""

    sessions: tuple[LabeledSession, ...]
    is_held: bool
    """Whether a hold on the label is set. It stays until it is lifted and the erasure is repeated."""
    receipts: tuple[Erasure, ...] = ()
    """The receipts for the sessions and the label, oldest first; empty in a preview."""
