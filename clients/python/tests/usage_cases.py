"""Serves the responses of `usage-cases.json` on loopback, and checks what a binding charges for them."""

import json
import threading
from contextlib import contextmanager
from decimal import Decimal
from http.server import ThreadingHTTPServer

import pytest
from billing_server import Handler
from nodes import ROOT

TABLE = json.loads((ROOT / "clients/usage-cases.json").read_text(encoding="utf-8"))
RESERVE = TABLE["reserve"]


def each_case(*apis):
    """Parametrizes a test with the cases of these APIs."""
    cases = [case for case in TABLE["cases"] if case["api"] in apis]
    return pytest.mark.parametrize("case", cases, ids=lambda case: case["name"])


class CaseHandler(Handler):
    def do_POST(self):
        case, request = self.server.case, json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if request.get("stream") or "alt=sse" in self.path:
            self.send(200, "text/event-stream", "".join(map(event_text, case["events"])))
        else:
            self.send(200, "application/json", json.dumps(case["response"]))


def event_text(event):
    name = f"event: {event['type']}\n" if "type" in event else ""
    return f"{name}data: {json.dumps(event)}\n\n"


@contextmanager
def charged(db, case, binding, mode):
    """Yields a base URL, which the agent `a` must call once in the session `s`, and then checks the charge."""
    db.budgets.set("agent:a", money="100")
    with ThreadingHTTPServer(("127.0.0.1", 0), CaseHandler) as server:
        server.case = case
        threading.Thread(target=server.serve_forever, args=(0.002,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}/{case.get('host', 'v1')}"
        finally:
            server.shutdown()
    estimates = case.get("estimates", {})
    estimate = estimates.get(f"{binding} {mode}") or estimates.get(binding) or estimates.get("*")
    state, spent = db.sessions.state("s"), db.budgets.get("agent:a")[0]["spent"]
    actual, expected = (state.cost_usd, state.estimated_calls), (Decimal(estimate or case["cost"]), int(bool(estimate)))
    assert actual == expected, f"cost and estimated calls are {actual}, not {expected}"
    assert spent["money"] == state.cost_usd, spent
    assert estimate or spent["tokens"] == case["usage"]["input"] + case["usage"]["output"], spent
