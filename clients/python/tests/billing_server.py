"""A Chat Completions server on loopback that follows a script and keeps the bill."""

import json
import threading
from contextlib import contextmanager, suppress
from decimal import Decimal
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

MAIN, BACKUP, HELPER = "gpt-4o", "gpt-4.1", "gpt-4o-mini"
"""The agent's model and its fallback follow the script. The model of tools and summarizers always answers."""
PRICES = {MAIN: Decimal("0.035"), BACKUP: Decimal("0.028"), HELPER: Decimal("0.0021")}
"""The list prices of 10,000 input and 1,000 output tokens."""
PIN = "blue-heron"
TEXTS = {
    "answer": '{"number": 7}',
    "invalid": '{"number": "many"}',
    "truncated": "",
    "drop": "dropped",
    "stall": "stalled",
}


class Handler(BaseHTTPRequestHandler):
    """A step is an HTTP status, a key of `TEXTS`, the name of a tool to call, or members to add to an answer."""

    def do_POST(self):
        server, request = self.server, json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        server.requests.append(request)
        step = "answer" if request["model"] == HELPER else next(server.steps, "answer")
        if isinstance(step, int):
            server.broken += step == 500
            self.send(step, "application/json", '{"error": {"message": "no"}}')
            return
        is_broken, (whole, chunks) = step in ("drop", "stall"), self.completion(request["model"], step)
        server.broken += is_broken
        server.bill += 0 if is_broken else PRICES[request["model"]]
        if request.get("stream"):
            lines = [f"data: {json.dumps(one)}\n\n" for one in chunks]
            self.send(
                200, "text/event-stream", "".join(lines) + "data: [DONE]\n\n", len(lines[0]) if is_broken else None
            )
        elif not is_broken:
            self.send(200, "application/json", json.dumps(whole))
        if step == "stall":
            server.is_stalled = True
            server.closing.wait(60)

    def completion(self, model, step):
        step, extra = ("answer", step) if isinstance(step, dict) else (step, {})
        number = len(self.server.requests)
        call = {"index": 0, "id": f"call_{number}", "type": "function"}
        call["function"] = {"name": step, "arguments": json.dumps({"pin": PIN})}
        message = {"role": "assistant"} | ({"content": TEXTS[step]} if step in TEXTS else {"tool_calls": [call]})
        end = {
            "index": 0,
            "finish_reason": "length" if step == "truncated" else "stop" if step in TEXTS else "tool_calls",
        }
        head = {"id": f"chat_{number}", "created": 1, "model": model, "object": "chat.completion.chunk"} | extra
        usage = {"prompt_tokens": 10_000, "completion_tokens": 1000, "total_tokens": 11_000} | head.pop("usage", {})
        whole = head | {"object": "chat.completion", "choices": [end | {"message": message}], "usage": usage}
        chunks = [head | {"choices": [one]} for one in ({"index": 0, "delta": message}, end | {"delta": {}})]
        return whole, [*chunks, head | {"choices": [], "usage": usage}]

    def send(self, status, kind, text, length=None):
        with suppress(ConnectionError):
            self.send_response(status)
            self.send_header("Content-Type", kind)
            self.send_header("Content-Length", str(len(text)))
            self.end_headers()
            self.wfile.write(text[:length].encode())

    def log_message(self, *arguments):
        pass


@contextmanager
def billing_server(steps):
    """Yields the server. `bill` covers its completed calls, and `broken` counts those that may have cost something."""
    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        server.url, server.steps, server.requests = f"http://127.0.0.1:{server.server_port}/v1", iter(steps), []
        server.bill, server.broken, server.is_stalled, server.closing = Decimal(0), 0, False, threading.Event()
        threading.Thread(target=server.serve_forever, args=(0.002,), daemon=True).start()
        try:
            yield server
        finally:
            server.closing.set()
            server.shutdown()
