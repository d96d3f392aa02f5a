"""The runs that a release records through each Python binding. `released_run_contract.py` continues them.

A binding's `released_agent.py` builds the agent. The release runs it as a program, and the tests import it. It stands
for an application written against that release, so it uses only the public API and must keep working unchanged.
"""

import sys
import uuid
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from statehouse import Client
from statehouse.runs import NOT_DONE, Guard, Recording

PAUSED = "paused"
TOOLS = ("refund", "credit")
"""`refund` is guarded by a business key, and `credit` per call."""
STATES = ("finished", "pending", "approved", "paid", "unpaid")
"""A run is finished, awaits approval, has been approved, or has timed out after or before its payment."""


@dataclass
class Shop:
    """A scripted model and its tools. Each session pays one order, and both are named TOOL-STATE."""

    address: str
    binding: str
    db: Client
    payments: list[str] = field(default_factory=list)
    calls: list[str] = field(default_factory=list)
    """The calls of the model and of `lookup`."""
    instructions: str = "Be kind."
    times_out: bool = False
    reconciles: bool = False

    @property
    def threads(self) -> str:
        """The namespace of the framework's own state."""
        return f"{self.binding}-threads"

    def guards(self) -> dict[str, Guard]:
        common: dict[str, Any] = {"approval": lambda arguments: arguments["amount"] > 50}
        if self.reconciles:
            common["reconcile"] = lambda arguments: "found" if arguments["order"] in self.payments else NOT_DONE
        return {"refund": Guard(key=lambda arguments: arguments["order"], **common), "credit": Guard(**common)}

    def plan(self, order: str, results: list[str]) -> str | tuple[str, str, dict[str, Any]]:
        """Returns the answer, or the id, tool and arguments of the next call. Like a real model, it makes new ids."""
        self.calls.append("model")
        id = f"call_{uuid.uuid4().hex}"
        if not results:
            return id, "lookup", {"order": order}
        if len(results) == 1:
            return id, order.split("-")[0], {"order": order, "amount": int(results[0])}
        return f"Done: {results[1]}"

    def tools(self) -> list[Callable[..., str]]:
        def lookup(order: str) -> str:
            """Returns the price of an order."""
            self.calls.append("lookup")
            return "60" if order.endswith(("-pending", "-approved")) else "5"

        def refund(order: str, amount: int) -> str:
            """Sends money back."""
            return self._pay(order, amount)

        def credit(order: str, amount: int) -> str:
            """Credits an account."""
            return self._pay(order, amount)

        return [lookup, refund, credit]

    def approve(self, session: str) -> None:
        approvals = self.db.approvals("")
        (request,) = [one for one in approvals.pending() if one.arguments["order"] == session]
        approvals.approve(request, "ada")

    def _pay(self, order: str, amount: int) -> str:
        if not (self.times_out and order.endswith("-unpaid")):
            self.payments.append(order)
        if self.times_out and order.endswith(("-paid", "-unpaid")):
            raise TimeoutError("no response from the bank")
        return f"sent {amount}"


def record(agent: Any, binding: str) -> None:
    """Records a binding's runs. The arguments of the program are the node's address and the fixture directory."""
    address, output = sys.argv[1], Path(sys.argv[2])
    with Client(address, namespace=binding, timeout=60) as db:
        shop = Shop(address, binding, db, times_out=True)
        for tool in TOOLS:
            for state in STATES:
                support = agent(shop)
                answer = support.say(f"{tool}-{state}", f"{tool}-{state}")
                assert answer == ("Done: sent 5" if state == "finished" else PAUSED), answer
                support.house.flush()
            shop.approve(f"{tool}-approved")
        Recording.fetch(db, "refund-finished").save(output / f"{binding}.recording.json")
    (output / f"{binding}.payments.txt").write_text("".join(f"{order}\n" for order in shop.payments))
