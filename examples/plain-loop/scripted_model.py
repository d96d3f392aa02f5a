"""A Chat Completions server on loopback. It pays the invoice that the user names, and then repeats the tool's result."""

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any


def start() -> str:
    """Serves until the process exits, and returns the base URL."""
    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{server.server_port}/v1"


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        usage = {"prompt_tokens": 1000, "completion_tokens": 100, "total_tokens": 1100}
        body = {"id": "chat_1", "model": request["model"], "choices": [choice(request["messages"][-1])], "usage": usage}
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, format: str, *arguments: Any) -> None:
        pass


def choice(last: dict[str, str]) -> dict[str, Any]:
    if last["role"] == "tool":
        return {"index": 0, "finish_reason": "stop", "message": {"role": "assistant", "content": last["content"]}}
    _, amount, _, invoice = last["content"].split()
    function = {"name": "pay", "arguments": json.dumps({"invoice": invoice, "amount": int(amount)})}
    message = {"role": "assistant", "tool_calls": [{"id": "call_1", "type": "function", "function": function}]}
    return {"index": 0, "finish_reason": "tool_calls", "message": message}
