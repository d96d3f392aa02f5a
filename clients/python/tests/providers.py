"""A scripted server on loopback that speaks OpenAI's two APIs and Anthropic's, with and without streaming.

It reasons and looks up order A, and then answers. Every call uses 1,000 input tokens, of which 400 are read from the cache
(and at Anthropic 100 are written to it), and 200 output tokens.
"""

import json
import threading
from decimal import Decimal
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from statehouse.runs import Recording

GPT, CLAUDE = "gpt-5", "claude-sonnet-4-5"
COSTS = {
    GPT: (600 * Decimal("1.25") + 400 * Decimal("0.125") + 200 * 10) / 10**6,
    CLAUDE: (500 * 3 + 400 * Decimal("0.3") + 100 * Decimal("3.75") + 200 * 15) / 10**6,
}
"""From the providers' list prices in USD per million tokens."""
PNG = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg=="
THOUGHT, ANSWER, ARGUMENTS = "I need the price.", "It costs 41.", '{"order": "A"}'


def chat(is_answer):
    call = {"id": "call_1", "type": "function", "function": {"name": "lookup", "arguments": ARGUMENTS}}
    message = {"role": "assistant"} | ({"content": ANSWER} if is_answer else {"tool_calls": [call | {"index": 0}]})
    usage = {"prompt_tokens": 1000, "completion_tokens": 200, "total_tokens": 1200}
    usage |= {"prompt_tokens_details": {"cached_tokens": 400}, "completion_tokens_details": {"reasoning_tokens": 50}}
    head, end = {"id": "chat_1", "created": 1, "model": GPT}, {"finish_reason": "stop" if is_answer else "tool_calls"}
    whole = head | {"object": "chat.completion", "choices": [{"index": 0, "message": message} | end], "usage": usage}
    head["object"] = "chat.completion.chunk"
    chunks = [head | {"choices": [{"index": 0} | one]} for one in ({"delta": message}, {"delta": {}} | end)]
    return whole, [*chunks, head | {"choices": [], "usage": usage}]


def responses(is_answer):
    text = {"type": "output_text", "text": ANSWER, "annotations": []}
    message = {"type": "message", "id": "msg_1", "role": "assistant", "status": "completed", "content": [text]}
    summary = {"type": "summary_text", "text": THOUGHT}
    thought = {"type": "reasoning", "id": "rs_1", "summary": [summary]}
    call = {"type": "function_call", "id": "fc_1", "call_id": "call_1", "name": "lookup", "arguments": ARGUMENTS}
    usage = {"input_tokens": 1000, "output_tokens": 200, "total_tokens": 1200}
    usage["input_tokens_details"] = {"cached_tokens": 400, "cache_write_tokens": 0}
    usage["output_tokens_details"] = {"reasoning_tokens": 50}
    head = {"id": f"resp_{is_answer}", "object": "response", "created_at": 1, "model": GPT, "tools": []}
    head |= {"parallel_tool_calls": True, "tool_choice": "auto"}
    whole = head | {"status": "completed", "output": [message] if is_answer else [thought, call], "usage": usage}
    events = [("created", {"response": head | {"status": "in_progress", "output": []}})]
    for index, item in enumerate(whole["output"]):
        at = {"output_index": index, "item_id": item["id"]}
        empty, details = {
            "message": (
                {"content": []},
                [("output_text.delta", {"content_index": 0, "delta": ANSWER, "logprobs": []})],
            ),
            "function_call": ({"arguments": ""}, [("function_call_arguments.delta", {"delta": ARGUMENTS})]),
            "reasoning": (
                {"summary": []},
                [
                    ("reasoning_summary_part.added", {"summary_index": 0, "part": summary | {"text": ""}}),
                    ("reasoning_summary_text.delta", {"summary_index": 0, "delta": THOUGHT}),
                ],
            ),
        }[item["type"]]
        steps = [("output_item.added", {"item": item | empty}), *details, ("output_item.done", {"item": item})]
        events += [(kind, at | fields) for kind, fields in steps]
    events.append(("completed", {"response": whole}))
    return whole, [{"type": f"response.{kind}", "sequence_number": n} | one for n, (kind, one) in enumerate(events)]


def messages(is_answer):
    thought = {"type": "thinking", "thinking": THOUGHT, "signature": "c2ln"}
    call = {"type": "tool_use", "id": "call_1", "name": "lookup", "input": json.loads(ARGUMENTS)}
    usage = {
        "input_tokens": 500,
        "cache_read_input_tokens": 400,
        "cache_creation_input_tokens": 100,
        "output_tokens": 200,
    }
    head = {"id": "msg_1", "type": "message", "role": "assistant", "model": CLAUDE}
    end = {"stop_reason": "end_turn" if is_answer else "tool_use", "stop_sequence": None}
    whole = (
        head | end | {"content": [{"type": "text", "text": ANSWER}] if is_answer else [thought, call], "usage": usage}
    )
    events = [{"type": "message_start", "message": head | {"content": [], "usage": usage | {"output_tokens": 1}}}]
    for index, block in enumerate(whole["content"]):
        empty, deltas = {
            "text": ({"text": ""}, [{"type": "text_delta", "text": ANSWER}]),
            "tool_use": ({"input": {}}, [{"type": "input_json_delta", "partial_json": ARGUMENTS}]),
            "thinking": (
                {"thinking": "", "signature": ""},
                [{"type": "thinking_delta", "thinking": THOUGHT}, {"type": "signature_delta", "signature": "c2ln"}],
            ),
        }[block["type"]]
        events.append({"type": "content_block_start", "index": index, "content_block": block | empty})
        events += [{"type": "content_block_delta", "index": index, "delta": delta} for delta in deltas]
        events.append({"type": "content_block_stop", "index": index})
    return whole, [*events, {"type": "message_delta", "delta": end, "usage": usage}, {"type": "message_stop"}]


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        text = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.server.requests.append(text)
        script = {"completions": chat, "responses": responses, "messages": messages}
        whole, events = script[self.path.partition("?")[0].rpartition("/")[2]]("call_1" in text)
        is_stream = json.loads(text).get("stream")
        lines = [
            (f"event: {one['type']}\n" if "type" in one else "") + f"data: {json.dumps(one)}\n\n" for one in events
        ]
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream" if is_stream else "application/json")
        self.end_headers()
        self.wfile.write(("".join(lines) if is_stream else json.dumps(whole)).encode())

    def log_message(self, *arguments):
        pass


@pytest.fixture
def provider():
    """The server, with its `url` and the bodies of its `requests`."""
    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        server.url, server.requests = f"http://127.0.0.1:{server.server_port}", []
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


def check_provider_run(db, provider, model, ask, is_stream, has_reasoning=True):
    """Checks a run in which `ask(session_id)` sends a text and `PNG`, and then reruns it."""
    assert ask("s") == ANSWER
    assert [bool(json.loads(text).get("stream")) for text in provider.requests] == [is_stream] * 2
    assert PNG in provider.requests[0]
    user, _, plan, _, _, request, answer = db.sessions.events("s")
    image = {"type": "blob", "modality": "image", "mime_type": "image/png", "content": PNG}
    assert user.payload["message"]["parts"][1] == image
    call = {"type": "tool_call", "id": "call_1", "name": "lookup", "arguments": {"order": "A"}}
    assert plan.payload["message"]["parts"] == [{"type": "reasoning", "content": THOUGHT}] * has_reasoning + [call]
    assert request.payload["new"] == []
    for event in (plan, answer):
        assert (event.model, event.tokens_in, event.tokens_out, event.cost_usd) == (model, 1000, 200, COSTS[model])
    with Recording.fetch(db, "s").rerun():
        assert ask("again") == ANSWER
    assert len(provider.requests) == 2
