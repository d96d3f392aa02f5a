"""Records `released.json`: the keys that a released version of this package stores for a few threads and items.

Run it with that version's `src` first on PYTHONPATH, and a node's address as the argument.
"""

import json
import sys
import uuid
from pathlib import Path

from graphs import approver, logger, thread

from langgraph_checkpoint_statehouse import StatehouseSaver, StatehouseStore
from statehouse import Client

FILE = Path(__file__).with_suffix(".json")


def record(address: str) -> None:
    namespace = f"released-{uuid.uuid4()}"
    with StatehouseSaver(address, namespace=namespace) as saver:
        approver(saver).invoke({"messages": ["hello"]}, thread("@chat", user="ada", run_id="first"))
        logger(saver).invoke({"count": 0}, thread("log", user="bob"))
        saver.prune(["log"])
        approver(saver).invoke({"messages": ["pay?"]}, thread("waiting", user="ada"))
    with StatehouseStore(address, namespace=namespace) as store:
        store.put(("users", "a/b"), "taste", {"food": "rice"}, ttl=60)
        store.get(("users", "a/b"), "taste")
        store.put(("users", "bob"), "taste", {"food": "soup"})
    with Client(address, namespace=namespace) as db:
        rows = [json.dumps([agent, entry.key, entry.value]) for agent in db.agents() for entry in db.scan(agent)]
    FILE.write_text("[\n" + ",\n".join(rows) + "\n]\n")


if __name__ == "__main__":
    record(sys.argv[1])
