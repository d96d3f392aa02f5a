"""Writes and reads every kind of key-value data: versions, edits, lists, TTLs, timelines, retention and quotas."""

from typing import Any

from transcript import Transcript

NAMESPACE = "team"
HOUR_MS = 3_600_000
CENTURY_MS = 100 * 365 * 24 * HOUR_MS


def write(node: Transcript) -> dict[str, int]:
    """Returns the numbers of the timelines that still exist."""
    _first_commit(node)
    _commit(node, _change("plan", mergePatch={"step": 2}), _change("cost", add={"eur": 0.25}))
    _commit(node, _change("plan", jsonPatch=[{"op": "add", "path": "/done", "value": False}]))
    _commit(node, _change("log", append="one"), _change("log", append={"two": 2}), _change("cost", add={"eur": 1}))
    _commit(node, _change("draft/1", json=1), _change("draft/2", json=None), _change("clé/€", json="a\0b"))
    _commit(node, _change("draft/1", delete={}))
    _commit(node, _change("draft/", deletePrefix={}))
    _commit(node, _change("hour", json="soon", ttlMs=HOUR_MS), _change("century", json="late", ttlMs=HOUR_MS))
    _commit(node, _change("century", touch={}, ttlMs=CENTURY_MS))
    node.write("HistoryService/Revert", namespace=NAMESPACE, agentId="ada", key="cost", toVersion=1)
    node.write("HistoryService/SetRetention", namespace="short", policy={"keepVersions": 5})
    node.write("QuotaService/SetQuota", namespace=NAMESPACE, quota={"bytesMax": 1 << 30, "agentsMax": 100})

    merged, unmerged, deleted = (_fork(node, name) for name in ("merged", "unmerged", "deleted"))
    _commit(node, _change("idea", json="walk", timeline=merged), _change("log", append="three", timeline=merged))
    node.write("TimelineService/MergeTimeline", namespace=NAMESPACE, number=merged)
    _commit(node, _change("idea", json="run", timeline=merged))
    _commit(node, _change("plan", json="theirs", timeline=unmerged), _change("cost", delete={}, timeline=unmerged))
    _commit(node, _change("plan", mergePatch={"step": 3}))
    nested = _fork(node, "nested", parent=unmerged)
    _commit(node, _change("gone", json=True, timeline=deleted))
    node.write("TimelineService/DeleteTimeline", namespace=NAMESPACE, number=deleted)
    return {"main": 0, "merged": merged, "unmerged": unmerged, "nested": nested}


def read_permanent(node: Transcript, timelines: dict[str, int], last: int) -> None:
    """Reads the state as of commit `last`, which later expiry does not change."""
    node.call("StatehouseService/Replay", namespace=NAMESPACE, agentId="ada", endTs=last)
    for number in timelines.values():
        _scan(node, commitTs=last, timeline=number)
    _scan(node, commitTs=3)
    node.call(
        "HistoryService/ListVersions",
        namespace=NAMESPACE,
        agentId="ada",
        key="plan",
        values=True,
        options={"commitTs": last},
    )
    node.call("TimelineService/ListTimelines", namespace=NAMESPACE)


def resume(node: Transcript, timelines: dict[str, int]) -> None:
    """Retries a commit, and continues to write and merge."""
    _first_commit(node)
    node.call("HistoryService/GetRetention", namespace="short")
    node.call("QuotaService/GetQuota", namespace=NAMESPACE)
    _commit(node, _change("cost", add={"eur": 1}))
    node.write("TimelineService/MergeTimeline", namespace=NAMESPACE, number=timelines["merged"])
    unmerged: dict[str, Any] = {"namespace": NAMESPACE, "number": timelines["unmerged"]}
    node.write("TimelineService/MergeTimeline", **unmerged, fails=True)
    node.write("TimelineService/MergeTimeline", **unmerged, conflicts="MERGE_CHOICE_THEIRS")
    _commit(node, _change("log", append="four"))
    _scan(node)


def _first_commit(node: Transcript) -> None:
    origin = {"actor": "planner", "traceId": "trace", "labels": [{"name": "run", "value": "7"}]}
    transaction = {"operations": [_change("plan", json={"step": 1})], "origin": origin}
    node.call("StatehouseService/Commit", txnId="first", transaction=transaction)


def _commit(node: Transcript, *operations: dict[str, Any]) -> None:
    node.write("StatehouseService/Commit", transaction={"operations": operations})


def _change(key: str, **action: Any) -> dict[str, Any]:
    return {"namespace": NAMESPACE, "agentId": "ada", "key": key, **action}


def _fork(node: Transcript, name: str, parent: int = 0) -> int:
    created = node.write("TimelineService/CreateTimeline", namespace=NAMESPACE, name=name, parent=parent)
    return int(created["number"])


def _scan(node: Transcript, **options: int) -> None:
    node.call("StatehouseService/ScanPrefix", namespace=NAMESPACE, agentId="ada", options=options)
