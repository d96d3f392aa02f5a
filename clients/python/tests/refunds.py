"""The shop on which every binding of `statehouse.runs` is tested: a scripted model, tools, and a file for the bank."""

import os
import signal
import time
import uuid
from dataclasses import dataclass, field
from decimal import Decimal
from functools import cached_property
from pathlib import Path

from statehouse import Client, Unavailable
from statehouse.runs import NOT_DONE
from statehouse.runs._core.worker import Workers
from statehouse.sync._calls import Calls

PAUSED = "paused"
CRASH_POINTS = ["request recorded", "response recorded", "tool claimed", "tool ran", "result stored"]


class Declined(Exception):
    pass


def commits(db):
    """Counts the commits in the client's namespace."""
    return sum(1 for _ in db.replay())


def approvals(db):
    """Returns all approvals of the client's namespace, as the server describes them."""
    return db.query("approval.list", {"status": "all"})["approvals"]


def approval_statuses(db):
    return sorted("withdrawn" if one.get("withdrawal") else one["status"] for one in approvals(db))


def isolated(house, beside=None):
    """Gives a recorder a lease of its own, as if it ran in another process, or in that of the recorder `beside`."""
    house._settings.workers = beside._settings.workers if beside else Workers()
    return house


def freeze(house):
    """Stops the heartbeats for the runs that an isolated recorder owns now."""
    for worker in house._settings.workers._workers.values():
        worker._runs.clear()


def kill(house):
    """Makes an isolated recorder send nothing more, as if its process had died."""

    def fail(*_, **__):
        raise Unavailable("the worker is dead")

    house._db._calls.send = fail
    freeze(house)


def plan(messages):
    """Returns the text and the tool calls that follow neutral messages. Like a real model, it makes new call ids.

    "pay A,B 5" refunds orders in parallel, "price A" looks one up, and "refund A" refunds the price that it looks up.
    """
    turn = max(index for index, message in enumerate(messages) if message["role"] == "user")
    verb, *words = messages[turn]["parts"][0]["content"].split()
    results = [message["parts"][0]["response"] for message in messages[turn:] if message["role"] == "tool"]
    calls = []
    if verb == "pay" and not results:
        calls = [("refund", {"order": order, "amount": words[1]}) for order in words[0].split(",")]
    elif verb in ("price", "refund") and not results:
        calls = [("lookup", {"order": words[0]})]
    elif verb == "refund" and len(results) == 1:
        calls = [("refund", {"order": words[0], "amount": int(results[0])})]
    elif verb == "use" and not results:
        calls = [(words[0], {"order": words[1]})]
    text = (
        "" if calls else f"Done: {' and '.join(map(str, results[-2:] if verb == 'pay' else results[-1:])) or 'hello'}"
    )
    return text, [(f"call_{uuid.uuid4().hex[:8]}", *call) for call in calls]


@dataclass
class Shop:
    address: str
    namespace: str
    directory: Path
    token: str | None = None
    faults: dict = field(default_factory=dict)
    model_calls: int = 0

    @cached_property
    def db(self):
        return Client(self.address, namespace=self.namespace, token=self.token)

    def options(self, **given):
        return {"price": lambda model, usage: Decimal("0.01")} | given

    def plan(self, messages):
        self.crash_at("request recorded")
        self.model_calls += 1
        return plan(messages)

    def tools(self):
        def lookup(order: str) -> str:
            """Returns the price of an order."""
            return str(self.db.get("orders", order).value * self.faults.get("factor", 1))

        def refund(order: str, amount: int) -> str:
            """Sends money back."""
            self.crash_at("tool claimed")
            if self.faults.pop("decline", False):
                raise Declined("declined")
            with (self.directory / "bank").open("a") as bank:
                bank.write(f"{order} {amount}\n")
            self.crash_at("tool ran")
            time.sleep(self.faults.pop("slow", 0))
            if self.faults.pop("timeout", False):
                raise TimeoutError("no response from the bank")
            return f"sent {amount}"

        return [lookup, refund]

    @property
    def payments(self):
        bank = self.directory / "bank"
        return bank.read_text().splitlines() if bank.exists() else []

    def find_refund(self, arguments):
        return f"sent {arguments['amount']}" if "{order} {amount}".format(**arguments) in self.payments else NOT_DONE

    def decide(self, order, how="approve"):
        approvals = self.db.approvals("")
        (asked,) = [one for one in approvals.pending() if one.arguments["order"] == order]
        getattr(approvals, how)(asked, "ada", "checked")

    def types(self, session_id):
        return [event.type for event in self.db.sessions.events(session_id)]

    def crash_at(self, point):
        if self.faults.get("crash") == point:
            os.kill(os.getpid(), signal.SIGKILL)

    def crash_after_commits(self):
        """Adds the crash points that follow a commit of the recorder. Only for a process that is about to die."""
        execute, compound = Client.execute, Calls.compound

        def is_fatal(params):
            points = {"llm_response": "response recorded", "tool_result": "result stored"}
            events = params.get("record", params).get("events", ())
            return self.faults.get("crash", "") in [points.get(event["type"]) for event in events]

        def crashing(client, method, params, **options):
            response = execute(client, method, params, **options)
            if is_fatal(params):
                os.kill(os.getpid(), signal.SIGKILL)
            return response

        def crashing_inside(calls, items):
            """Ends the request at the event, as the outbox's timer can."""
            ends = [at + 1 for at, one in enumerate(items) if isinstance(one, tuple) and is_fatal(one[1])]
            response = compound(calls, items[: ends[0]] if ends else items)
            if ends and len(response["results"]) == ends[0]:
                os.kill(os.getpid(), signal.SIGKILL)
            return response

        Client.execute, Calls.compound = crashing, crashing_inside
