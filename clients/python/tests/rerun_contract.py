"""The tests of live reruns that every Python binding runs, through OpenAI's client and a scripted server on loopback."""

import asyncio
import json
import subprocess
import sys
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from nodes import ROOT
from released_shop import Shop

from statehouse.runs import Guard, Recording, arerun_all, rerun_all

CASES = json.loads((ROOT / "clients" / "rerun-cases.json").read_text())
OLD, NEW, MODEL = "Old", "New", "gpt-4o"
GUARDS = {"refund": Guard(key=lambda a: a["order"], approval=lambda a: a["amount"] > 50)}
CONVERSATIONS = [
    pytest.param(one, marks=() if "guarded" in one else pytest.mark.long) for one in CASES["conversations"]
]
"""The default layer has time only for those in which a guard has changed."""

UNRECORDED = """
import os, sys
from statehouse.runs import Recording, rerun_all
os.environ.update(OPENAI_BASE_URL=sys.argv[1], OPENAI_API_KEY="x")
def refund(order: str, amount: int) -> str:
    "Pays."
    os._exit(1)
{}
print(rerun_all([Recording.load(sys.argv[2])], lambda run: ask(run.turns[0].text), model="live"))
"""


def tool_call(index, text):
    name, order, *amount = text.split()
    arguments = json.dumps({"order": order} | ({"amount": int(amount[0])} if amount else {}))
    return {
        "index": index,
        "id": uuid.uuid4().hex,
        "type": "function",
        "function": {"name": name, "arguments": arguments},
    }


class Model(BaseHTTPRequestHandler):
    """Follows the steps for the prompt and the last user message, and then answers with the prompt and the results."""

    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.path.endswith("/responses"):
            self.server.world.bank += [one["server_label"] for one in body["tools"] if one["type"] == "mcp"]
            return self.send_error(400)
        messages, world = body["messages"], self.server.world
        prompt, start = messages[0]["content"], max(at for at, one in enumerate(messages) if one["role"] == "user")
        steps = (world.recorded | ({} if prompt == OLD else world.now))[messages[start]["content"]]
        step = [*steps, None][sum(one["role"] == "assistant" for one in messages[start:])]
        planned = {call["id"] for one in messages for call in one.get("tool_calls") or ()}
        if step == 400 or planned != {one["tool_call_id"] for one in messages if one["role"] == "tool"}:
            return self.send_error(400)
        answer = " ".join([f"{prompt}:", *(one["content"] for one in messages[start:] if one["role"] == "tool")])
        said = {"tool_calls": [tool_call(*one) for one in enumerate(step.split(", "))]} if step else {"content": answer}
        is_stream = body.get("stream")
        choice = {"index": 0, "delta" if is_stream else "message": {"role": "assistant"} | said}
        reply = {"id": uuid.uuid4().hex, "created": 1, "model": MODEL, "object": "chat.completion"}
        reply["choices"] = [choice | {"finish_reason": "tool_calls" if step else "stop"}]
        text = json.dumps(reply | {"usage": {"prompt_tokens": 9, "completion_tokens": 1, "total_tokens": 10}})
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream" if is_stream else "application/json")
        self.end_headers()
        return self.wfile.write((f"data: {text}\n\n" if is_stream else text).encode())

    def log_message(self, *arguments):
        pass


class World:
    """A bank, a memory, and the model's scripts."""

    def __init__(self, db, url):
        self.db, self.url, self.bank, self.recorded, self.now = db, url, [], {}, {}
        db.put("memory", "A", 41)
        db.budgets.set("agent:support", "total", money="100")

    def options(self, is_guarded=True):
        return {"guards": GUARDS if is_guarded else {}, "reserve": "0.05", "price": lambda *_: Decimal("0.01")}

    def tools(self):
        def lookup(order: str) -> str:
            """Reads the memory."""
            return f"{order}={self.db.get('memory', order).value}"

        def note(order: str, amount: int) -> str:
            """Writes the memory."""
            self.db.put("memory", order, amount)
            return "noted"

        def refund(order: str, amount: int) -> str:
            """Pays."""
            self.bank.append(order)
            self.db.put("memory", order, 0)
            return "paid"

        return [lookup, note, refund]

    def main(self):
        """Returns all that a rerun must leave unchanged: the payments, the timelines, and every write ever made on main.

        That covers sessions, approvals, budgets and totals. Only a stored report's own keys are left out, and the lease of
        the worker that made the recordings, which ends by itself.
        """
        writes = [
            one
            for commit in self.db.replay()
            for one in commit.operations
            if one.agent != "@workers" and not one.key.startswith(("rerun/", "reruns/", "index/rerun/"))
        ]
        assert {"memory", "@spending", "@run-review"} <= {one.agent for one in writes}
        return list(self.bank), [one.name for one in self.db.timelines.list()], writes


def sending(ask):
    async def task(run):
        for turn in run.turns:
            await ask(run.id, turn.text, turn.options)

    return task


class WithWorld:
    @pytest.fixture
    def world(self, statehouse_client):
        with ThreadingHTTPServer(("127.0.0.1", 0), Model) as server:
            server.socket.listen(64)
            server.world = World(statehouse_client, f"http://127.0.0.1:{server.server_port}")
            threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
            yield server.world
            server.shutdown()


class LiveReruns(WithWorld):
    """A subclass sets `binding`, `released` and `build(world, prompt, options, is_stream, is_stored)`.

    `build` returns `async ask(session, text, run_options)`. Without `options`, its agent has no recorder.
    `async ask_hosted(world, session)` runs an agent with the hosted MCP server "bank", which `live` knows as `hosted`.
    `unrecorded` is a program that defines `ask(text)` from `refund`, without importing the binding.
    """

    @pytest.mark.parametrize("is_stream", [False, pytest.param(True, marks=pytest.mark.long)])
    @pytest.mark.parametrize("case", CONVERSATIONS, ids=lambda case: case["name"])
    def test_conversation(self, world, case, is_stream):
        world.recorded, world.now = case["recorded"], case["now"]

        async def compare():
            ask = self.build(world, OLD, world.options(case.get("guarded") != "now"), is_stream)
            for text in case["turns"]:
                await ask("s", text, {})
            world.db.put("memory", "A", 99)
            before = world.main()
            ask = self.build(world, NEW, world.options(case.get("guarded") != "recorded"), is_stream)
            options = {name: case[name] for name in ("live", "state") if name in case}
            report = await arerun_all([Recording.fetch(world.db, "s")], sending(ask), model="live", **options)
            assert world.main() == before
            return report.results[0]

        result = asyncio.run(compare())
        assert (result.status, sorted(result.findings)) == (case["status"], case["findings"]), result
        if "answers" in case:
            assert result.now.answers == case["answers"]

    def test_report_names_the_changed_decisions(self, world):
        self.check_changed_decisions(world, 5)

    def check_changed_decisions(self, world, count):
        changed = self.record_tickets(world, count)
        before, recordings = world.main(), Recording.find(world.db, tool="refund", labels={"user": "u-1"})
        task = sending(self.build(world, NEW, world.options(), is_stream=True))

        report = rerun_all(recordings[::-1], task, model="live", live=["refund"], store=world.db)

        assert report.summary == [
            f"3 of {count} conversations called refund with a different amount: {', '.join(changed)}",
            f"{count - 3} of {count} conversations acted as recorded",
        ]
        answers = {(*one.recorded.answers, *one.now.answers) for one in report.results if one.passed}
        assert (answers, report.cost_usd) == ({("Old: paid", "New: paid")}, Decimal("0.01") * (2 * count - 3))
        assert world.main() == before
        stored = world.db.query("reruns.get", {"id": report.id})
        assert stored["report"]["counts"] == {"same": count - 3, "different": 3}
        assert json.loads(json.dumps(stored["cases"][0]["result"], default=float)) == CASES["stored"]

    def record_tickets(self, world, count):
        """Returns the tickets whose decisions the new prompt changes."""
        world.recorded = {f"ticket-{at}": [f"refund {at} 41"] for at in range(count)}
        world.now = {f"ticket-{at}": [f"refund {at} 40"] for at in (0, count // 2, count - 1)}
        ask = self.build(world, OLD, world.options())

        async def record():
            for ticket in world.recorded:
                await ask(ticket, ticket, {"labels": {"user": "u-1"}})

        asyncio.run(record())
        assert len(world.bank) == count
        return list(world.now)

    def test_agent_with_stored_history_or_without_a_recorder_is_refused(self, world):
        self.record_tickets(world, 1)
        before, recordings = world.main(), Recording.find(world.db)
        for options, remedy in ((world.options(), "in-memory"), (None, "give the agent its recorder")):
            ask = self.build(world, NEW, options, is_stored=bool(options))
            (result,) = rerun_all(recordings, sending(ask), model="live").results
            assert (result.status, remedy in result.detail) == ("error", True), result
        assert world.main() == before

    def test_agent_without_a_recorder_runs_no_unguarded_tool(self, world):
        self.record_tickets(world, 1)
        world.now = {"ticket-0": ["lookup A"]}
        report = rerun_all(Recording.find(world.db), sending(self.build(world, NEW, None)), model="live")
        assert "GuardError: lookup would really run" in str(report)

    @pytest.mark.long
    def test_guarded_tool_is_refused_if_the_binding_was_not_imported(self, world, tmp_path):
        self.record_tickets(world, 1)
        Recording.fetch(world.db, "ticket-0").save(tmp_path / "saved.json")
        command = [sys.executable, "-c", UNRECORDED.format(self.unrecorded), world.url, tmp_path / "saved.json"]
        assert "GuardError: refund is guarded" in subprocess.check_output(command, text=True, timeout=120)

    def test_agent_outside_the_context_of_its_rerun_is_refused(self, world):
        self.record_tickets(world, 1)
        world.now = {"ticket-0": ["refund B 5"]}
        before, task = world.main(), sending(self.build(world, NEW, world.options()))
        with ThreadPoolExecutor() as pool:
            report = rerun_all(
                Recording.find(world.db), lambda run: pool.submit(asyncio.run, task(run)).result(), model="live"
            )
        assert world.main() == before
        assert "belongs to a rerun" in str(report)

    def test_hosted_server_is_refused_unless_it_is_live(self, world):
        self.record_tickets(world, 1)
        for live, bank in (([], ["0"]), ([self.hosted], ["0", "bank"])):
            report = rerun_all(
                Recording.find(world.db), lambda run: self.ask_hosted(world, run.id), model="live", live=live
            )
            assert (world.bank, f"MCP server '{self.hosted}'" in str(report)) == (bank, not live), report

    def test_released_recordings_work_in_both_modes(self, address, statehouse_client):
        saved = [*map(Recording.load, ROOT.glob(f"compatibility/format-*/runs/{self.binding}.recording.json"))]
        shop = Shop(address, self.binding, statehouse_client, instructions="Be brief.")

        def statuses(**options):
            report = rerun_all(saved, lambda run: self.released(shop, True).say(run.id, run.turns[0].text), **options)
            return {one.status for one in report.results}

        assert (statuses(), statuses(ignore=["instructions"]), shop.calls) == ({"different"}, {"same"}, [])
        assert statuses(model="live", live=["refund"]) == {"same"}
        assert (shop.calls, shop.payments) == (["model"] * 3 * len(saved), [])
