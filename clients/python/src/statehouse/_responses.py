"""The contract's messages as the values that callers see.

What a key holds is given beside its message: one that is too large for it was fetched apart.
"""

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import Any, cast

from . import _verdict
from .operators import Quota, Retention, Token, Verification
from .values import (
    EPOCH,
    Activity,
    ActivitySpan,
    Change,
    ClusterStatus,
    Commit,
    Deleted,
    Entry,
    Event,
    ExplainedRead,
    Fate,
    KeyDiff,
    KeyVersion,
    LaterRead,
    Member,
    Read,
    Revert,
    Timeline,
    TimelineChange,
)


def time(millis: int) -> datetime:
    """A wall time of the contract. Exact, as a float of seconds would not be."""
    return EPOCH + timedelta(milliseconds=millis)


def entry(key: str, response: Any, value: Any) -> Entry:
    """What a read of one key answers."""
    when = time(response.wall_time_ms)
    return Entry(key, value, response.version, response.commit_ts, when, response.exists, response.read_ts)


def scanned(one: Any, read_ts: int, value: Any) -> Entry:
    """One entry of a scan."""
    return Entry(one.key, value, one.version, one.commit_ts, time(one.wall_time_ms), True, read_ts)


def commit(id: str, response: Any) -> Commit:
    """What a commit answers."""
    return _commit(id, response, response.replayed)


def _commit(id: str, response: Any, replayed: bool) -> Commit:
    deleted = tuple(Deleted(one.namespace, one.agent_id, one.key, one.version) for one in response.deleted)
    return Commit(id, response.commit_ts, time(response.wall_time_ms), tuple(response.versions), replayed, deleted)


def repeated(kind: Any, fate: Any, changed_keys: Sequence[str]) -> Any:
    """What a write was answered, as a message of this kind, from its outcome."""
    fields = {field.name: value for field, value in fate.ListFields()}
    fields |= {"changed_keys": changed_keys, "replayed": True}
    return kind(**{name: value for name, value in fields.items() if name in kind.DESCRIPTOR.fields_by_name})


def fate(id: str, response: Any) -> Fate:
    """The outcome of a transaction id."""
    names = response.DESCRIPTOR.fields_by_name["status"].enum_type.values_by_number
    known = names.get(response.status)
    status = known.name.removeprefix("TRANSACTION_STATUS_").lower() if known else "unknown"
    return Fate(
        id,
        cast(Any, status),
        _commit(id, response, True) if status == "committed" else None,
        _verdict.of_error(response.refusal).refusal() if status == "refused" else None,
    )


def _origin(message: Any) -> dict[str, Any]:
    origin = message.origin
    labels = {label.name: label.value for label in origin.labels}
    return {"actor": origin.actor, "trace_id": origin.trace_id, "labels": labels}


def event(message: Any, values: Sequence[Any]) -> Event:
    """A committed transaction, with what each operation wrote."""
    operations = tuple(
        Change(
            one.namespace or message.namespace,
            one.agent_id or message.agent_id,
            one.key,
            value,
            one.version,
            not one.HasField("json") and not one.erased,
            one.expired,
            one.erased,
            time(one.expires_ms) if one.expires_ms else None,
        )
        for one, value in zip(message.operations, values, strict=True)
    )
    reads = tuple(Read(one.namespace, one.agent_id, one.key, one.version) for one in message.read_set)
    when = time(message.wall_time_ms)
    where = (message.namespace, message.agent_id)
    return Event(message.txn_id, message.commit_ts, when, operations, *where, reads=reads, **_origin(message))


def key_version(one: Any, value: Any) -> KeyVersion:
    """A version of a key."""
    when = time(one.wall_time_ms)
    return KeyVersion(one.version, value, one.exists, one.commit_ts, when, one.txn_id, **_origin(one))


def key_diff(one: Any, patch: list[dict[str, Any]] | None) -> KeyDiff:
    """A key that differs."""
    return KeyDiff(one.key, one.version_before, one.version_after, patch)


def revert(id: str, response: Any) -> Revert:
    """What a revert answers."""
    return Revert(id, response.commit_ts, time(response.wall_time_ms), tuple(response.changed_keys), response.replayed)


def explained(one: Any, value: Any) -> ExplainedRead:
    """Something that a transaction had read."""
    ref = one.ref
    return ExplainedRead(
        ref.agent_id, ref.key, ref.version, value, one.exists, ref.namespace, one.txn_id, one.commit_ts, one.erased
    )


def later(one: Any) -> LaterRead:
    """Converts a later reader of a transaction's write."""
    ref = one.ref
    labels = {label.name: label.value for label in one.labels}
    return LaterRead(one.txn_id, one.commit_ts, ref.agent_id, ref.key, ref.version, ref.namespace, labels)


def activity(response: Any) -> Activity:
    """When something was committed, and how much."""
    spans = tuple(
        ActivitySpan(
            one.index,
            one.commits,
            one.is_estimate,
            one.first_commit_ts,
            time(one.first_time_ms),
            one.last_commit_ts,
            time(one.last_time_ms),
        )
        for one in response.spans
    )
    return Activity(
        spans, time(response.start_time_ms), time(response.end_time_ms), response.floor_ts, response.read_ts
    )


def timeline(one: Any) -> Timeline:
    """A branch of a namespace."""
    ends = time(one.ends_time_ms) if one.ends_time_ms else None
    made = (one.created_ts, time(one.created_time_ms))
    return Timeline(one.name, one.parent_name, one.fork_ts, *made, ends, not one.without_effects)


def timeline_change(one: Any) -> TimelineChange:
    """A key that differs on a timeline and its parent."""
    versions = (one.version, one.parent_version)
    return TimelineChange(one.agent_id, one.key, *versions, one.deleted, one.appended, one.conflict)


def _role(message: Any) -> str:
    known = message.DESCRIPTOR.fields_by_name["role"].enum_type.values_by_number.get(message.role)
    return known.name.rpartition("_")[2].lower() if known else "unspecified"


def cluster(response: Any) -> ClusterStatus:
    """The cluster as one node sees it."""
    members = tuple(
        Member(one.node_id, _role(one), one.api_address, one.lag_entries if one.HasField("lag_entries") else None)
        for one in response.members
    )
    return ClusterStatus(
        response.cluster_id,
        response.node_id,
        _role(response),
        response.leader_id,
        response.term,
        response.applied_commit_ts,
        response.version,
        members,
    )


def token(one: Any) -> Token:
    """What is known of an access token."""
    expires = time(one.expires_time_ms) if one.expires_time_ms else None
    grants = tuple(f"{_role(grant)}:{grant.namespace}" for grant in one.grants)
    return Token(one.name, grants, one.created_by, time(one.created_time_ms), expires)


def quota(response: Any) -> Quota:
    """The quota of a namespace."""
    limits = response.quota
    return Quota(
        limits.bytes_max,
        limits.agents_max,
        limits.operations_per_second_max,
        response.bytes,
        response.agents,
        response.is_counted,
    )


def retention(response: Any) -> Retention:
    """What a namespace keeps."""
    policy = response.policy
    age = timedelta(milliseconds=policy.max_age_ms)
    return Retention(age, policy.max_commits, policy.keep_versions, response.floor_ts)


def verification(message: Any) -> Verification:
    """The verdict on a store."""
    verdict = message.verdict
    hashes = (verdict.chain_hash.hex(), verdict.digest.hex())
    return Verification(verdict.intact, message.verified_ts, verdict.first_bad_ts, verdict.reason, *hashes)
