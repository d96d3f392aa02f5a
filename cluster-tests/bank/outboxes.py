"""The order in which a run's outbox stores checkpoints and the responses that they contain."""

import json
import re
from collections import defaultdict
from collections.abc import Iterator

from statehouse import AsyncClient

from .logs import Log, Logs

_CALL_ID = re.compile(r"call_\d+_\d+")
_ROOT_KEY = re.compile(r"[a-z]//")
"""Matches the saver's keys outside subgraphs. A subagent's recorder may buffer its responses by itself."""


async def copy_order(db: AsyncClient, log: Log) -> None:
    """Logs the first commits of each planned call that has reached a checkpoint through an outbox."""
    posted: defaultdict[str, dict[str, int]] = defaultdict(dict)
    async for commit in db.with_options(namespace=f"{db.options.namespace}-threads").replay():
        for change in commit.operations if commit.labels.get("statehouse.method") == "compound" else ():
            for id in _CALL_ID.findall(json.dumps(change.value)) if _ROOT_KEY.match(change.key) else ():
                posted[change.agent].setdefault(id, commit.commit_ts)
    for session, calls in posted.items():
        async for commit in db.replay(f"@events:{session}"):
            responses = [
                one.value
                for one in commit.operations
                if isinstance(one.value, dict) and one.value.get("type") == "llm_response"
            ]
            for id in calls.keys() & _CALL_ID.findall(json.dumps(responses)):
                log.add("posted", session=session, call_id=id, response=commit.commit_ts, checkpoint=calls.pop(id))


def checkpoints_follow_responses(logs: Logs) -> Iterator[str]:
    """No checkpoint leaves an outbox before the model response that it contains."""
    for one in logs.store.of("posted"):
        if one["checkpoint"] < one["response"]:
            commits = f"a checkpoint of commit {one['checkpoint']}, but was recorded in {one['response']}"
            yield f"{one['session']}: {one['call_id']} is in {commits}"
