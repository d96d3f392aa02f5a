"""Erasure API."""

import time
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Sequence
from dataclasses import asdict, replace
from datetime import UTC, datetime, timedelta
from typing import Any, Literal

from .. import _wire
from .._ids import new_id
from .._placing import MAIN
from ..erasure import Disk, Erasure, LabeledSession, LabelErasure, Match, Preview, Progress, Shared, Target
from ._calls import AsyncCalls
from ._io import pause

_POLL_SECONDS = 0.25
_SESSIONS_PER_ERASURE = 25
_ARCHIVE_STATES: dict[int, Literal["none", "pending", "recorded", "expired"]] = {0: "none", 2: "recorded", 3: "expired"}
"""By the number of `ErasureReceipt.Archive`. Any other state counts as pending."""
_SESSION_ID_BYTES_MAX = 1016
"""An agent id has at most 1,024 bytes, and that of a session has a prefix of 8. A longer id has no session."""


class AsyncErasures:
    """Erases data from all history, on all timelines, and from the members' disks. Needs the operator role."""

    def __init__(self, calls: AsyncCalls) -> None:
        self._calls = calls.view(timeline=MAIN)
        self._namespace = calls.options.namespace

    async def preview(self, *targets: Target) -> Preview:
        """Counts what an erasure would remove."""
        found = await self._send(_wire.PREVIEW_ERASURE, targets=[asdict(target) for target in targets])
        counts = (found.versions, found.commits, found.legacy_commits, found.timelines)
        return Preview(*counts, tuple(found.reader_ts), found.complete)

    async def erase(self, *targets: Target, reason: str, names: bool = False) -> Erasure:
        """Erases values and labels, and waits until no API returns them. This cannot be undone.

        `reason` is kept in the receipt and the audit log, so it must not identify the person whose data is erased.
        `names` also erases the names of the keys and agents; a key that is reused starts at version 1. The cluster's
        members remove the bytes from their disks later; see `wait_clean`. After `OutcomeUnknown`, calling again is
        safe.
        """
        return (await self._erase_in_parts(targets, reason, names))[-1]

    async def forget(
        self, conversation_id: str, targets: Iterable[Target], *, reason: str, runs_namespace: str | None = None
    ) -> Sequence[Erasure]:
        """Forgets a conversation, and returns one receipt per namespace. Adapters call this with the keys that they use.

        Erases the targets, including their key and agent names. Also erases the event session that has the
        conversation's id, with its tool results and approvals. If the conversation's runs are recorded in another
        namespace, `runs_namespace` names it.
        """
        has_session = 0 < len(conversation_id.encode(errors="replace")) <= _SESSION_ID_BYTES_MAX
        session = [Target.session(conversation_id)] if has_session else []
        receipts = [await self.erase(*targets, *session, reason=reason, names=True)]
        if session and runs_namespace not in (None, self._namespace):
            runs = AsyncErasures(self._calls.view(namespace=runs_namespace))
            if (await runs.preview(*session)).commits:
                receipts.append(await runs.erase(*session, reason=reason, names=True))
        return receipts

    async def preview_label(self, label: str) -> LabelErasure:
        """Returns the sessions that `erase_label` would erase for a label such as `user=u-42`. Changes nothing."""
        return await self._find_label(label, "")

    async def erase_label(
        self,
        label: str,
        *,
        reason: str,
        shared: Shared = "refuse",
        progress: Progress | None = None,
        before_session: Callable[[str], Awaitable[object]] | None = None,
    ) -> LabelErasure:
        """Erases the sessions with a label such as `user=u-42`, and then its budgets, spending and totals.

        This cannot be undone. It is not atomic; repeat it after any failure. Raises `Refused` before erasing anything
        if a session has a running run, or if `shared` refuses one that also has another value for the label or whose
        owner is unknown.
        `before_session` gets each session's id while a repeated call would still find it; erase other data under that
        id there.

        An adapter's conversations stay, and can then be found only by the returned ids. Its `forget_user` erases both.
        """
        found = await self._find_label(label, shared or "refuse")
        sessions = [one.id for one in found.sessions if not one.is_kept]
        receipts: list[Erasure] = []
        for start in range(0, len(sessions), _SESSIONS_PER_ERASURE):
            batch = sessions[start : start + _SESSIONS_PER_ERASURE]
            if before_session:
                for id in batch:
                    await before_session(id)
            receipts += await self._erase_in_parts(map(Target.session, batch), reason, names=True)
            if progress:
                progress(start + len(batch), len(sessions))
        receipts += await self._erase_in_parts([Target.label(label)], reason, names=True)
        return replace(found, receipts=tuple(receipts))

    async def forget_user(
        self,
        user: str,
        forget: Callable[[str], Awaitable[object]] | None = None,
        *,
        reason: str,
        runs_namespace: str | None = None,
        shared: Shared = "refuse",
        progress: Progress | None = None,
    ) -> LabelErasure:
        """Like `erase_label` for the label `user` in `runs_namespace`. Adapters pass `forget` to erase a conversation."""
        if not isinstance(user, str):
            raise TypeError(f"user has type {type(user).__name__}; pass the string in the runs' label `user`")
        runs = AsyncErasures(self._calls.view(namespace=runs_namespace or self._namespace))
        return await runs.erase_label(
            "user=" + user, reason=reason, shared=shared, progress=progress, before_session=forget
        )

    async def get(self, number: int) -> Erasure:
        """Returns the receipt of an erasure. Raises `NotFound` if the namespace has no such erasure."""
        if number < 1:
            raise ValueError(f"number is {number}; erasures are numbered from 1")
        return _erasure((await self._send(_wire.LIST_ERASURES, number=number)).receipts[0])

    async def list(self) -> Sequence[Erasure]:
        """Returns the receipts of the namespace, oldest first."""
        page = await self._send(_wire.LIST_ERASURES)
        receipts = [*page.receipts]
        while page.next:
            page = await self._send(_wire.LIST_ERASURES, after=page.next)
            receipts += page.receipts
        return [_erasure(receipt) for receipt in receipts]

    async def wait_clean(self, number: int, timeout: float = 600.0) -> Erasure:
        """Asks all members to clean their disks now, and returns the receipt once they have or after `timeout` seconds."""
        end = time.monotonic() + timeout
        while not (erasure := await self.get(number)).is_clean and time.monotonic() < end:
            await self._send(_wire.CLEAN_DISKS)
            await pause(_POLL_SECONDS)
        return erasure

    async def find(self, text: str) -> AsyncIterator[Match]:
        """Yields the key versions that contain a text, whether literally, JSON-escaped or Base64-encoded.

        The text is never logged.
        """
        page = await self._send(_wire.FIND_TEXT, text=text)
        while True:
            for one in page.matches:
                yield Match(one.agent_id, one.key, one.version, one.commit_ts, one.timeline_id, one.place)
            if page.done:
                return
            page = await self._send(_wire.FIND_TEXT, text=text, timeline_id=page.timeline_id, after_ts=page.after_ts)

    async def _erase_in_parts(self, targets: Iterable[Target], reason: str, names: bool) -> Sequence[Erasure]:
        request = {"namespace": self._namespace, "targets": [asdict(one) for one in targets], "reason": reason}
        receipts = []
        while True:
            id = new_id()
            started = await self._calls.send(_wire.ERASE, {**request, "names": names, "txn_id": id}, id)
            erasure = _erasure(started.receipt)
            while not erasure.finished_ts:
                await pause(_POLL_SECONDS)
                erasure = await self.get(erasure.number)
            receipts.append(erasure)
            if not started.more:
                return receipts

    async def _find_label(self, label: str, shared: str) -> LabelErasure:
        sessions, cursor = {}, ""
        while True:
            page = await self._send(_wire.FIND_LABEL, label=label, shared=shared, cursor=cursor)
            for one in page.sessions:
                flags = (one.shared, one.running, one.kept, one.owner_unknown)
                sessions[one.id] = LabeledSession(one.id, one.runs, *flags)
            if not (cursor := page.cursor):
                return LabelErasure(tuple(sessions.values()), page.held)

    async def _send(self, method: _wire.Method, **fields: Any) -> Any:
        return await self._calls.send(method, {"namespace": self._namespace, **fields})


def _erasure(receipt: Any) -> Erasure:
    members = tuple(
        Disk(one.node_id, _time(one.clean_ms) if one.clean_ms else None, one.removed, one.waiting_for)
        for one in receipt.members
    )
    return Erasure(
        number=receipt.number,
        namespace=receipt.namespace,
        reason=receipt.reason,
        actor=receipt.actor,
        names=receipt.names,
        requested=_time(receipt.requested_ms),
        finished_ts=receipt.finished_ts,
        versions=receipt.versions,
        commits=receipt.commits,
        legacy_commits=receipt.legacy_commits,
        shared_parts=receipt.shared_parts,
        members=members,
        is_clean=receipt.clean,
        archive=_ARCHIVE_STATES.get(receipt.archive, "pending"),
    )


def _time(millis: int) -> datetime:
    return datetime.fromtimestamp(0, UTC) + timedelta(milliseconds=millis)
