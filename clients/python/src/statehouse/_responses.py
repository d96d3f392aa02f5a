"""Converts response messages to the client's result types.

Values are passed separately from their messages, because large ones are fetched as parts.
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
    """Converts epoch milliseconds to a time, without the rounding errors of float seconds."""
    return EPOCH + timedelta(milliseconds=millis)


def entry(key: str, response: Any, value: Any, read_ts: int = 0) -> Entry:
    """Converts the response to a read of one key. `read_ts` is that of the batch that it belongs to, if any."""
    when = time(response.wall_time_ms)
    return Entry(key, value, response.version, response.commit_ts, when, response.exists, read_ts or response.read_ts)


def scanned(one: Any, read_ts: int, value: Any) -> Entry:
    """Converts one entry of a scan."""
    return Entry(one.key, value, one.version, one.commit_ts, time(one.wall_time_ms), True, read_ts)


def commit(id: str, response: Any) -> Commit:
    """Converts the response to a commit."""
    return _commit(id, response, response.replayed)


def _commit(id: str, response: Any, replayed: bool) -> Commit:
    deleted = tuple(Deleted(one.namespace, one.agent_id, one.key, one.version) for one in response.deleted)
    return Commit(id, response.commit_ts, time(response.wall_time_ms), tuple(response.versions), replayed, deleted)


def repeated(kind: Any, fate: Any, changed_keys: Sequence[str]) -> Any:
    """Rebuilds the response of a committed write, as a message of type `kind`, from its resolved outcome."""
    fields = {field.name: value for field, value in fate.ListFields()}
    fields |= {"changed_keys": changed_keys, "replayed": True}
    return kind(**{name: value for name, value in fields.items() if name in kind.DESCRIPTOR.fields_by_name})


def fate(id: str, response: Any) -> Fate:
    """Converts the outcome of a transaction id."""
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
    """Converts a committed transaction.

    `values` holds the value that each operation wrote.
    """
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
    """Converts a version of a key."""
    when = time(one.wall_time_ms)
    return KeyVersion(one.version, value, one.exists, one.commit_ts, when, one.txn_id, **_origin(one))


def key_diff(one: Any, patch: list[dict[str, Any]] | None) -> KeyDiff:
    """Converts one key of a diff."""
    return KeyDiff(one.key, one.version_before, one.version_after, patch)


def revert(id: str, response: Any) -> Revert:
    """Converts the response to a revert."""
    return Revert(id, response.commit_ts, time(response.wall_time_ms), tuple(response.changed_keys), response.replayed)


def explained(one: Any, value: Any) -> ExplainedRead:
    """Converts one read of an explained transaction."""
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
    """Converts a histogram of commits over time."""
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
    """Converts the description of a timeline."""
    ends = time(one.ends_time_ms) if one.ends_time_ms else None
    made = (one.created_ts, time(one.created_time_ms))
    return Timeline(one.name, one.parent_name, one.fork_ts, *made, ends, not one.without_effects)


def timeline_change(one: Any) -> TimelineChange:
    """Converts a key that differs between a timeline and its parent."""
    versions = (one.version, one.parent_version)
    return TimelineChange(one.agent_id, one.key, *versions, one.deleted, one.appended, one.conflict)


def _grant(grant: Any) -> str:
    tools = f"({','.join(grant.tools)})" if grant.tools else ""
    return f"{_role(grant)}{tools}:{grant.namespace}"


def _role(message: Any) -> str:
    known = message.DESCRIPTOR.fields_by_name["role"].enum_type.values_by_number.get(message.role)
    return known.name.rpartition("_")[2].lower() if known else "unspecified"


def cluster(response: Any) -> ClusterStatus:
    """Converts one node's view of the cluster."""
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
    """Converts the metadata of an access token."""
    expires = time(one.expires_time_ms) if one.expires_time_ms else None
    grants = tuple(_grant(grant) for grant in one.grants)
    return Token(one.name, grants, one.created_by, time(one.created_time_ms), expires)


def quota(response: Any) -> Quota:
    """Converts the quota and usage of a namespace."""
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
    """Converts the retention policy of a namespace."""
    policy = response.policy
    age = timedelta(milliseconds=policy.max_age_ms)
    idle = timedelta(milliseconds=policy.idle_ms)
    return Retention(age, policy.max_commits, policy.keep_versions, response.floor_ts, idle)


def verification(message: Any) -> Verification:
    """Converts the result of verifying a store."""
    verdict = message.verdict
    hashes = (verdict.chain_hash.hex(), verdict.digest.hex())
    return Verification(
        verdict.intact, message.verified_ts, verdict.first_bad_ts, verdict.reason, *hashes, verdict.rewritten
    )
