"""./scripts/bench langgraph listing   The time to list one user's threads among 1,000 and among 100,000 threads.

Uses one node on disk, or the cluster that STATEHOUSE_ADDRESS names. The listed user's ten threads come from a real graph. The
other threads, ten per user, are clones of one stored checkpoint, written in bulk with the index entries that `put` would write.
"""

import os
import statistics
import time
import uuid
from collections.abc import Iterator
from contextlib import ExitStack

from graphs import talker, thread
from langgraph.checkpoint.base.id import uuid6
from nodes import Cluster

from langgraph_checkpoint_statehouse import StatehouseSaver
from langgraph_checkpoint_statehouse._saver import index
from langgraph_checkpoint_statehouse._saver.names import Place
from langgraph_checkpoint_statehouse._saver.writer import batches
from statehouse import Put

SIZES = (1_000, 100_000)
THREADS_PER_USER = 10
ROUNDS = 30


def populate(saver: StatehouseSaver, size: int) -> None:
    """Stores `size` threads, with those of the user `ada` spread evenly among them."""
    for own in range(THREADS_PER_USER):
        talker(saver, 1).invoke({"count": 0}, thread(f"ada-{own}", user_id="ada"))
        for batch in batches(clones(saver, own, size // THREADS_PER_USER - 1)):
            saver._db.commit(*batch)


def clones(saver: StatehouseSaver, group: int, count: int) -> Iterator[Put]:
    """Yields the keys of one thread for each of `count` other users."""
    model = next(saver._db.scan("ada-0", "c/")).value
    for user in range(count):
        place = Place(f"thread-{user}-{group}", "", str(uuid6()))
        metadata = model["metadata"] | {"user_id": f"user-{user}"}
        terms = index.terms(metadata)
        yield Put(place.agent, place.checkpoint, model | {"metadata": metadata, "terms": terms})
        yield Put(place.agent, place.head, {"id": place.id, "last": {}})
        yield from index.entries(place, terms)


def measure(saver: StatehouseSaver) -> float:
    """Returns the milliseconds of one listing."""
    began = time.perf_counter()
    found = {one.config["configurable"]["thread_id"] for one in saver.list(None, filter={"user_id": "ada"})}
    elapsed = time.perf_counter() - began
    if len(found) != THREADS_PER_USER:
        raise RuntimeError(f"listed {len(found)} threads instead of {THREADS_PER_USER}")
    return 1_000 * elapsed


def main() -> None:
    """Prints the median for each size. The sizes take turns, so that both see the same load."""
    with ExitStack() as stack:
        addresses = os.environ.get("STATEHOUSE_ADDRESS") or stack.enter_context(Cluster(1)).addresses
        savers = {
            size: stack.enter_context(StatehouseSaver(addresses, namespace=f"bench-{uuid.uuid4()}", timeout=60))
            for size in SIZES
        }
        for size, saver in savers.items():
            populate(saver, size)
        rounds = [{size: measure(saver) for size, saver in savers.items()} for _ in range(ROUNDS)]
    medians = {size: statistics.median(one[size] for one in rounds) for size in SIZES}
    for size, median in medians.items():
        print(f"{size:7,} threads {median:7.1f} ms {median / medians[SIZES[0]]:5.2f} ×")
