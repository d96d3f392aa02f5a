"""Runs the `conversations` of run-cases.json through a binding. A binding's tests subclass `Adapter` and `Conversations`."""

import json
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from itertools import pairwise
from pathlib import Path

import pytest
from refunds import Declined, approval_statuses, approvals, isolated, kill

from statehouse import Client
from statehouse.runs import NOT_DONE, Guard, GuardError, RunCancelled, RunHandedBack, RunPaused, mask_secrets

CASES = json.loads((Path(__file__).resolve().parents[2] / "run-cases.json").read_text(encoding="utf-8"))
SECONDS = 1.0
"""The lease, the claim and settle_after."""


class Timeout(Exception):
    pass


class Died(Exception):
    pass


class ModelFailed(Exception):
    pass


class Adapter:
    """One worker's agent in a framework. The constructor builds it from the `Worker`, and sets `house`.

    `say` and `resume` return `("done", text)` or `(the pause's kind, None)`. They may also raise `RunPaused`.
    """

    def __init__(self, worker):
        raise NotImplementedError

    def say(self, session_id, text, options):
        """Sends a user message. `options` are the run's `labels` and `run_id`, if it has any."""
        raise NotImplementedError

    def resume(self, session_id, text):
        """Continues a session. `text` is its last user message, for a framework that loses it in a crash."""
        raise NotImplementedError


class Worker:
    """The model, tools and recorders from which an adapter builds its agent. They all stop when the worker dies."""

    def __init__(self, world):
        self.world, self.db = world, world.db
        self.storage = world.storage
        """A dict that all workers share, in which the adapter may keep the sessions' histories."""
        self.instructions = world.deployment.get("instructions", "Be kind.")
        self.currency = world.deployment.get("currency")
        """If set, `refund` has a parameter `currency` with this default."""
        self.has_reference = world.case.get("reference", False)
        """Whether `refund` has a parameter `reference`, whose default `new_reference` generates."""
        self.is_subagent_recorded = world.case.get("subagent", "recorded") == "recorded"
        self._houses, self._is_dead = [], False

    def recorder(self, kind, agent):
        """Returns the recorder of `support` or `billing`. `kind` is the binding's subclass of `Recorder`."""
        case, hidden = self.world.case, self.world.deployment.get("mask")
        given = case["guard"]
        guard = Guard(
            key=(lambda arguments: arguments[given["key"]]) if "key" in given else None,
            approval=(lambda _: None) if "approval_returns_null" in given else given.get("approval", False),
            reconcile=self._find if given.get("reconcile") else None,
            safe_errors=(Declined,),
            claim=SECONDS,
            settle_after=SECONDS,
            **({"approval_ttl": given["approval_ttl"]} if "approval_ttl" in given else {}),
        )
        mask = (lambda value: json.loads(json.dumps(value).replace(hidden, "[hidden]"))) if hidden else mask_secrets
        options = {"lease": SECONDS, "on_message": case.get("on_message", "supersede"), "price": lambda *_: None}
        house = kind(self.db, agent, guards={"refund": guard}, mask=mask, **options)
        self._houses.append(isolated(house, *self._houses[:1]))
        return house

    def plan(self, messages):
        """The model. Takes neutral messages, and returns a text and a list of (call id, tool, arguments)."""
        self._require_alive()
        parts = [part for message in messages for part in message["parts"]]
        called = [part["id"] for part in parts if part["type"] == "tool_call"]
        answered = [part["id"] for part in parts if part["type"] == "tool_call_response"]
        if sorted(called) != sorted(answered):
            self.world.violations.append(f"the model got the calls {called} and the results {answered}")
        turn = max(index for index, message in enumerate(messages) if message["role"] == "user")
        later = messages if messages[turn]["parts"][0]["content"] == "recap" else messages[turn + 1 :]
        results = [str(part["response"]) for one in later for part in one["parts"] if "response" in part]
        if results and self.world.faults.pop("model_fails", False):
            raise ModelFailed("the provider is down")
        self.world.model_calls.append(turn)
        # Some frameworks have one message for each call of a response.
        roles = [one["role"] for one in messages[turn:]]
        count = sum(role == "assistant" != before for before, role in pairwise(roles))
        entries = CASES["plans"].get(messages[turn]["parts"][0]["content"], [])
        if count >= len(entries):
            return "; ".join(results) or "nothing to do", []
        return "", [(f"call_{uuid.uuid4().hex[:12]}", one["name"], dict(one["arguments"])) for one in entries[count]]

    def refund(self, order, reference=None):
        """The body of the tool `refund`."""
        self._require_alive()
        world = self.world
        world.faults.pop("during", lambda: None)()
        does = world.faults.pop("does", None)
        if does == "decline":
            raise Declined("declined")
        if does != "die_early":
            world.bank.append(order)
            world.references.append(reference)
            world.paid_at = time.monotonic()
        if does == "timeout":
            raise Timeout("no response")
        if does:
            self._is_dead, world.died_at = True, time.monotonic()
            for house in self._houses:
                kill(house)
        self._require_alive()
        return f"refunded {order}"

    def lookup(self, order):
        """The body of the tool `lookup`."""
        self._require_alive()
        self.world.lookups.append(order)
        return f"lookup {len(self.world.lookups)}"

    @staticmethod
    def new_reference():
        return uuid.uuid4().hex

    def _find(self, arguments):
        self._require_alive()
        return f"found {arguments['order']}" if arguments["order"] in self.world.bank else NOT_DONE

    def _require_alive(self):
        if self._is_dead:
            raise Died


class World:
    """The state of one case."""

    def __init__(self, db, case, adapter):
        self.db, self.case, self.adapter = db, case, adapter
        self.storage, self.deployment, self.faults, self.said = {}, {}, {}, {}
        self.bank, self.references, self.lookups, self.model_calls, self.violations = [], [], [], [], []
        self.paid_at = self.died_at = None
        self.deploy()

    def deploy(self):
        self.worker = Worker(self)
        self.agent = self.adapter(self.worker)

    def run(self, step):
        session_id = step.get("session", "s")
        self.faults = {name: step[name] for name in ("does", "model_fails") if name in step}
        if "during" in step:
            self.faults["during"] = getattr(self, step["during"])
        if "say" in step:
            self.said[session_id] = step["say"], {name: step[name] for name in ("labels", "run_id") if name in step}
        if "say" in step or "resend" in step:
            self.expect(step, lambda: self.agent.say(session_id, *self.said[session_id]))
        elif "resume" in step:
            self.resume(step, session_id)
        elif "deploy" in step:
            self.deployment = step["deploy"]
            self.deploy()
        else:
            self.operate(step, session_id)
        if self.worker._is_dead:
            self.deploy()
        self.check(step, session_id)

    def resume(self, step, session_id):
        text = self.said[session_id][0]
        agents = [self.agent, *(self.adapter(Worker(self)) for _ in range(step["resume"] - 1))]
        together = threading.Barrier(len(agents))

        def work(agent):
            together.wait()
            self.expect(step, lambda: agent.resume(session_id, text))

        with ThreadPoolExecutor(len(agents)) as pool:
            list(pool.map(work, agents))

    def operate(self, step, session_id):
        if "decide" in step:
            desk = self.db.approvals("")
            for request in desk.pending():
                (desk.approve if step["decide"] == "approved" else desk.refuse)(request, "ada", "checked")
        elif "reconcile" in step:
            (call,) = self.db.tools("ada").list("unknown")
            self.db.tools("ada").reconcile(call["key"], step["reconcile"])
        elif "await_ready" in step:
            house = self.agent.house
            eventually(lambda: session_id in house.ready() or house.runs(session_id)[-1].status == "completed")
        elif "prune" in step:
            eventually(lambda: session_id in self.db.sessions.prune(0.001))
        else:
            raise ValueError(f"unknown step {step}")

    def expect(self, step, action):
        try:
            end, text = action()
        except RunPaused as paused:
            end, text = paused.pause.kind, None
        except (RunHandedBack, RunCancelled) as stop:
            end, text = "cancelled" if isinstance(stop, RunCancelled) else "handed_back", None
        except Exception as error:
            end, text = "guard_error" if is_caused_by(error, GuardError) else "error", None
            if not self.worker._is_dead and (end not in step["expect"] or self.faults):
                raise
        if self.worker._is_dead:
            end = "died"
        elif end == "done" and "guard_error" in step["expect"] and "guard" in text.lower():
            end = "guard_error"
        assert end in step["expect"], (step, text)
        if end == "done":
            assert step.get("answer", "") in text, step
            assert "not_answer" not in step or step["not_answer"] not in text, (step, text)

    def check(self, step, session_id):
        house = self.agent.house
        facts = {
            "bank": lambda: self.bank,
            "approvals": lambda: approval_statuses(self.db),
            "approval_labels": lambda: approvals(self.db)[0]["labels"],
            "runs": lambda: [run.status for run in house.runs(session_id)],
            "ready": house.ready,
            "model_calls": lambda: len(self.model_calls),
            "references": lambda: self.references == [approvals(self.db)[0]["arguments"]["reference"]] and "approved",
            "settled": lambda: self.paid_at - self.died_at >= SECONDS,
        }
        assert self.violations == [], step
        for name in sorted(facts.keys() & step.keys()):
            assert facts[name]() == step[name], (name, step)


def is_caused_by(error, kind):
    return error is not None and (isinstance(error, kind) or is_caused_by(error.__cause__, kind))


def eventually(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.1)


class Conversations:
    """The tests. A subclass sets `adapter`."""

    adapter = Adapter

    @pytest.mark.long
    @pytest.mark.parametrize("case", CASES["conversations"], ids=lambda case: case["name"])
    def test_conversation(self, address, namespace, case):
        with Client(address, namespace=namespace) as db:
            world = World(db, case, self.adapter)
            for step in case["steps"]:
                world.run(step)
