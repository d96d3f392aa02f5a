"""An agent tries two plans, each on a timeline of its own. A person approves one, which is merged; the other is deleted.

A script stands for the model.
"""

import sys
import time
from typing import Any

from statehouse import Client, ClientTransaction

PLANS = ("plane", "train")

db = Client(namespace=f"two-plans-{time.time_ns()}", actor="planner")


def tell(what: str, *lines: object) -> None:
    """Prints lines under a heading."""
    print(f"\n{what}:", *lines, sep="\n  ", flush=True)


def model(wish: dict[str, Any], offer: dict[str, Any]) -> dict[str, Any]:
    """Simulates a model's response to a wish and an offer."""
    return {"to": wish["to"], "hours": offer["hours"], "left": wish["budget"] - offer["price"]}


def plan(by: str) -> None:
    """Plans on a timeline that has all that main has. Nobody else sees it there."""
    db.timelines.create(by, ttl=3600)

    def decide(tx: ClientTransaction) -> None:
        wish, offer = tx.get("trip", "wish").value, tx.get("offers", by).value
        tx.put("trip", "plan", {"by": by} | model(wish, offer))
        tx.delete("offers", by)

    db.with_options(timeline=by).transact(decide)


def choice() -> str:
    """The plan that a person wants; where nobody sits at a terminal, the cheaper one."""
    if sys.stdin.isatty():
        while (typed := input(f"\nWhich one, {' or '.join(PLANS)}? ")) not in PLANS:
            pass
        return typed
    return max(PLANS, key=lambda by: db.with_options(timeline=by).get("trip", "plan").value["left"])


db.put("trip", "wish", {"to": "Berlin", "budget": 400})
db.put("offers", "plane", {"price": 310, "hours": 5})
db.put("offers", "train", {"price": 140, "hours": 9})
for by in PLANS:
    plan(by)
    changed = [f"{one.agent} {one.key}" for one in db.timelines.compare(by)]
    tell(f"the plan by {by}", db.with_options(timeline=by).get("trip", "plan").value, f"changes {', '.join(changed)}")

# The agent may merge what a person has approved, once, and no other timeline.
approvals = db.approvals("planner")
chosen = choice()
asked = approvals.request("trip", "merge", {"timeline": chosen})
approvals.approve(asked, "ada", "it fits")
approvals.use("trip", "merge", {"timeline": chosen})
db.timelines.merge(chosen)
for other in PLANS:
    if other != chosen:
        db.timelines.delete(other)
tell("on main now", db.get("trip", "plan").value, f"timelines: {', '.join(one.name for one in db.timelines.list())}")

# The merge has read the plan of the timeline, and the transaction that made it says what that had read.
[merged] = [read for read in db.explain(agent="trip", key="plan", version=1).reads if read.key == "plan"]
tell("why", *(f"{read.agent} {read.key} was {read.value}" for read in db.explain(merged.id).reads))
