"""Runs the example's loop and each API against llama.cpp, whose own counters must equal the recorded tokens."""

import os
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path
from typing import Any
from urllib.request import urlopen

import anthropic
from office import MODEL, payments
from statehouse import Client
from statehouse.runs import Recording
from statehouse.testing import Cluster

START_SECONDS = 120
QUESTION = [{"role": "user", "content": "What is the capital of France?"}]


def main(model: str) -> None:
    with tempfile.TemporaryDirectory() as directory, llama_server(Path(model)) as url, Cluster(1) as node:
        os.chdir(directory)
        os.environ.update(OPENAI_BASE_URL=f"{url}/v1", OPENAI_API_KEY="unused", STATEHOUSE_ADDRESS=node.addresses)
        with Client() as db:
            db.budgets.set("agent:payables", money="10")
            check(db, url)


def check(db: Client, url: str) -> None:
    from agent import answer, client, house  # connects, so the environment must be set first

    claude = house.wrap(anthropic.Anthropic(base_url=url, api_key="unused"))

    @house.entry
    def ask(api: str, stream: bool) -> str:
        if api == "chat":
            usage = {"stream_options": {"include_usage": True}} if stream else {}
            reply = client.chat.completions.create(model=MODEL, messages=QUESTION, max_tokens=8, stream=stream, **usage)
            said = [one.choices[0].delta for one in reply if one.choices] if stream else [reply.choices[0].message]
            return "".join(one.content or "" for one in said)
        if api == "responses":
            reply = client.responses.create(model=MODEL, input=QUESTION, max_output_tokens=8, stream=stream)
            return "".join(getattr(one, "delta", "") for one in reply) if stream else reply.output_text
        reply = claude.messages.create(model=MODEL, messages=QUESTION, max_tokens=8, stream=stream)
        blocks = [one.delta for one in reply if one.type == "content_block_delta"] if stream else reply.content
        return "".join(one.text for one in blocks)

    for api in ("chat", "responses", "messages"):
        for stream in (False, True):
            assert "Paris" in compare(db, url, api + "-stream" * stream, ask, api, stream)

    client.chat.completions.create = partial(with_examples, client.chat.completions.create)
    compare(db, url, "loop", answer, "Pay 40 for INV-1041")
    assert payments() == ["INV-1041 40"], payments()
    assert db.budgets.get("agent:payables")[0]["spent"]["tokens"] == sum(counters(url))
    print(f"passed: {sum(counters(url))} tokens, one payment")


def with_examples(create: Callable[..., Any], messages: list[Any], **request: Any) -> Any:
    """A model this small calls a tool only if it has seen that done."""
    examples: list[Any] = []
    for invoice, amount in (("INV-2007", 15), ("INV-3550", 72)):
        function = {"name": "pay", "arguments": f'{{"invoice": "{invoice}", "amount": {amount}}}'}
        examples += [
            {"role": "user", "content": f"Pay {amount} for {invoice}"},
            {"role": "assistant", "tool_calls": [{"id": invoice, "type": "function", "function": function}]},
            {"role": "tool", "tool_call_id": invoice, "content": f"Paid {amount} for {invoice}."},
            {"role": "assistant", "content": "Done."},
        ]
    return create(messages=[*examples, *messages], **request)


def compare(db: Client, url: str, session: str, entry: Any, *arguments: object) -> str:
    """Runs and reruns an entry function, and returns its answer."""
    before = counters(url)
    answer: str = entry.with_options(session_id=session)(*arguments)
    with Recording.fetch(db, session).rerun():
        assert entry(*arguments) == answer
    counted = [now - then for now, then in zip(counters(url), before, strict=True)]
    responses = [*db.sessions.events(session, types=["llm_response"])]
    recorded = [sum(one.tokens_in for one in responses), sum(one.tokens_out for one in responses)]
    print(f"{session}: {len(responses)} calls, recorded {recorded}, server {counted}: {answer[:60]!r}", flush=True)
    assert recorded == counted
    return answer


def counters(url: str) -> list[int]:
    """Returns the input and output tokens that the server has processed."""
    with urlopen(f"{url}/metrics", timeout=60) as response:
        values = dict(line.split() for line in response.read().decode().splitlines() if line.startswith("llamacpp:"))
    return [int(values[f"llamacpp:{name}_total"]) for name in ("prompt_tokens", "tokens_predicted")]


@contextmanager
def llama_server(model: Path) -> Iterator[str]:
    """Yields the server's URL. Its prompt cache is off, since the counters omit cached tokens."""
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    options = f"--host 127.0.0.1 --port {port} --metrics --no-cache-prompt --temp 0 -n 60 -c 2048 -np 1 -t 1 --jinja"
    command = ["llama-server", "-m", model, "--chat-template-file", Path(__file__).with_name("tools.jinja")]
    url, log = f"http://127.0.0.1:{port}", model.with_name("server.log")
    with log.open("w") as out, subprocess.Popen([*command, *options.split()], stdout=out, stderr=out) as server:
        try:
            deadline = time.monotonic() + START_SECONDS
            while True:
                with suppress(OSError):
                    counters(url)
                    break
                if server.poll() is not None or time.monotonic() > deadline:
                    sys.exit(f"llama-server did not start; see {log}")
                time.sleep(0.2)
            yield url
        finally:
            server.kill()


if __name__ == "__main__":
    main(sys.argv[1])
