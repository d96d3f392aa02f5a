"""`Recorder.wrap`, with the real SDKs and a provider on loopback."""

import asyncio
import difflib
import json
import os
import re
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from contextvars import copy_context
from decimal import Decimal
from functools import partial
from pathlib import Path

import anthropic
import httpx
import openai
import providers
import pytest
from nodes import ROOT
from providers import ANSWER, CLAUDE, GPT
from sdk_loops import APIS, QUESTION, WAYS, converse, http_client, resource_and_request, scripted_provider, sdk
from test_run_entries import approve_all, serve
from test_runs import SECRET
from usage_cases import TABLE, charged, each_case

from statehouse import Client, House, QuotaExceeded
from statehouse.runs import CallRefused, Diverged, GuardError, Recorder, Recording, RunPaused, RunStopped
from statehouse.runs._wrapped.chat_api import CHAT
from statehouse.runs._wrapped.stream import Reading
from statehouse.runs.binding import current_scope

PRICE, RESERVE = Decimal("0.012"), Decimal("0.05")
EXAMPLE = ROOT / "examples/plain-loop"
both = pytest.mark.parametrize("is_async", [False, True], ids=["sync", "async"])
each_api = pytest.mark.parametrize("api", APIS)
pytestmark = pytest.mark.filterwarnings("ignore:The model .* is deprecated")


@pytest.fixture
def server():
    with scripted_provider() as server:
        yield server


@pytest.fixture
def house(db):
    db.budgets.set("agent:shop", money="10")
    return recorder(db)


def recorder(db, **options):
    return Recorder(
        db, "shop", reserve=RESERVE, price=lambda _, used: Decimal(used.input + used.output) / 10**5, **options
    )


def spent(db, budget="agent:shop"):
    (period,) = db.budgets.get(budget)
    assert not Decimal(period["reserved"].get("money", 0))
    return Decimal(period["spent"].get("money", 0))


def ask(client, api="chat", **options):
    resource, request = resource_and_request(client, api)
    return resource.create(**request | options)


def agent(house, client, api, way, paid, **guard):
    """Returns a function that runs the loop in the session `s`, with a guarded tool that appends to `paid`."""
    wrapped = house.wrap(client)

    @house.guard(key=lambda a: a["order"], **guard)
    def lookup(order: str) -> str:
        paid.append(order)
        return "41"

    @house.entry(session=lambda a: "s")
    async def answer():
        return await converse(wrapped, api, way, lookup)

    return lambda: asyncio.run(answer())


def compare(house, server, client, api, way, steps=()):
    """Asserts that the provider and the caller see the same with and without `wrap`. Returns the answer or the error."""

    def observe(client, decorate):
        server.steps, server.requests, seen = list(steps), [], []

        async def loop():
            return await converse(client, api, way, lambda order: "41", seen)

        try:
            end = asyncio.run(decorate(loop)())
        except Exception as error:
            end = type(error), str(error), type(error.__cause__), getattr(error, "body", None)
        for _, headers, _ in server.requests:
            # Anthropic's SDK adds this header for any middleware.
            headers.pop("X-Stainless-Raw-Response", None)
        return end, type(client), server.requests, [(type(one), repr(one)) for one in seen]

    wrapped = house.wrap(client)
    bare = observe(client, lambda loop: loop)
    assert observe(wrapped, house.entry(session=lambda a: "s")) == bare
    return bare[0]


@pytest.mark.long
@both
@pytest.mark.parametrize(("api", "way"), WAYS)
def test_wrapped_client_behaves_like_bare_one(db, house, server, api, way, is_async):
    assert compare(house, server, sdk(server.url, api, is_async), api, way, ["gzip"]) == ANSWER

    user, first, plan, second, answer = db.sessions.events("s")
    assert user.payload["message"] == {"role": "user", "parts": [{"type": "text", "content": QUESTION["content"]}]}
    assert plan.payload["message"]["parts"][-1]["arguments"] == {"order": "A"}
    assert (first.payload["new"], [one["role"] for one in second.payload["new"]]) == ([], ["tool"])
    assert {(one.model, one.tokens_in, one.tokens_out) for one in (plan, answer)} == {(APIS[api], 1000, 200)}
    assert spent(db) == 2 * PRICE


@pytest.mark.long
@both
@each_api
@pytest.mark.parametrize(
    ("way", "steps", "retries", "cost"),
    [
        ("raw", [429, 500], 2, RESERVE + 2 * PRICE),
        ("stream", [500, 500], 1, 2 * RESERVE),
        ("create", [400], 2, 0),
        ("create", ["drop"], 0, RESERVE),
        ("create", ["html"], 0, RESERVE),
        *(("events", [fault], 2, RESERVE) for fault in ("drop", "error", "short")),
    ],
    ids=str,
)
def test_errors_and_retries_are_those_of_bare_client(db, house, server, api, is_async, way, steps, retries, cost):
    compare(house, server, sdk(server.url, api, is_async, max_retries=retries), api, way, steps)
    assert spent(db) == cost
    assert len([*db.sessions.events("s", types=["error"])]) == len(steps)


@pytest.mark.long
@each_case("chat", "responses", "anthropic")
@pytest.mark.parametrize("mode", ["whole", "stream"])
def test_charges_follow_the_usage_table(db, case, mode):
    house, api = Recorder(db, "a", reserve=TABLE["reserve"]), case["api"].replace("anthropic", "messages")
    with charged(db, case, "wrap", mode) as url:
        client = house.wrap(sdk(url, api))
        house.entry(lambda: list(ask(client, api, stream=mode == "stream")), name="ask", session=lambda a: "s")()


@pytest.mark.parametrize("kind", ["azure", "httpx", "reading hook", "middleware"])
def test_configured_clients_behave_like_bare_ones(db, house, server, kind):
    client = {
        "azure": lambda: openai.AzureOpenAI(api_key="unused", api_version="1", azure_endpoint=server.url),
        "httpx": lambda: sdk(server.url, http_client=http_client(library=httpx)),
        "reading hook": lambda: sdk(
            server.url, http_client=http_client(event_hooks={"response": [lambda r: r.read()]})
        ),
        "middleware": lambda: sdk(server.url, "messages").with_middleware(lambda request, send: send(request)),
    }[kind]()
    assert compare(house, server, client, "messages" if kind == "middleware" else "chat", "stream") == ANSWER
    assert spent(db) == 2 * PRICE


@pytest.mark.long
@pytest.mark.parametrize(("api", "way", "is_async"), [(*one, bool(at % 2)) for at, one in enumerate(WAYS)])
def test_approved_run_is_served_and_rerun_from_its_recording(db, house, server, api, way, is_async):
    answer = agent(house, sdk(server.url, api, is_async), api, way, paid := [], approval=True)
    with pytest.raises(RunPaused, match="approval"):
        answer()
    assert paid == []
    approve_all(db)

    assert serve(house, 1) == [ANSWER]
    with Recording.fetch(db, "s").rerun():
        assert answer() == ANSWER

    assert (paid, len(server.requests), spent(db)) == (["A"], 2, 2 * PRICE)
    assert api != "messages" or "runner" in way or "c2ln" in server.requests[1][2], (
        "the signature of the replayed thought"
    )


@pytest.mark.long
@pytest.mark.parametrize(("api", "way"), [("chat", "create"), ("messages", "stream")])
def test_serve_finishes_the_run_of_a_killed_worker(db, address, namespace, house, server, api, way):
    server.steps = [None, "stall"]
    with subprocess.Popen([sys.executable, __file__, address, namespace, server.url, api, way]) as worker:
        has_paid = server.stalled.wait(120)
        worker.kill()
    assert has_paid
    agent(house, sdk(server.url, api), api, way, paid_again := [])

    assert serve(house, 1) == [ANSWER]

    _, lost, repeated = (json.loads(body) for _, _, body in server.requests)
    assert (paid_again, repeated) == ([], lost)
    assert Decimal(db.budgets.get("agent:shop")[0]["reserved"]["money"]) == RESERVE


def test_run_that_has_swallowed_its_pause_calls_no_model(house, server):
    client = house.wrap(sdk(server.url, "chat"))
    pay = house.guard(key=lambda a: "A", approval=True, name="pay")(lambda: None)

    @house.entry
    async def answer():
        await asyncio.gather(asyncio.to_thread(pay), return_exceptions=True)
        return await asyncio.to_thread(ask, client)

    with pytest.raises(RunPaused):
        asyncio.run(answer())
    assert server.requests == []


def test_resumed_run_does_not_take_the_response_of_another_provider(db, house, server):
    first, fallback = (house.wrap(sdk(server.url, api)) for api in ("chat", "messages"))
    pay = house.guard(key=lambda a: "A", approval=True, name="pay")(lambda: None)

    @house.entry
    def answer():
        try:
            reply = ask(first)
        except openai.BadRequestError:
            reply = ask(fallback, "messages")
        pay()
        return type(reply).__name__, reply.model

    server.steps = [400]
    with pytest.raises(RunPaused):
        answer()
    approve_all(db)
    assert serve(house, 1) == [("ChatCompletion", GPT)]


@pytest.mark.parametrize(("api", "status"), [("chat", 429), ("messages", 400)])
def test_rerun_raises_the_recorded_error_of_the_sdk(db, house, server, api, status):
    client, server.steps = house.wrap(sdk(server.url, api)), [status] * 3

    @house.entry(session=lambda a: "s")
    def answer():
        with pytest.raises((openai.APIStatusError, anthropic.APIStatusError)) as raised:
            ask(client, api)
        return raised.type, raised.value.body

    recorded = answer()
    with Recording.fetch(db, "s").rerun():
        assert answer() == recorded


def test_reruns_report_differences_and_charge_nothing(db, house, server, monkeypatch):
    client = house.wrap(sdk(server.url, "responses"))
    answer = agent(house, client, "responses", "create", paid := [])
    answer()
    recording = Recording.fetch(db, "s")
    with pytest.raises(Diverged, match="Be brief"), recording.rerun():
        ask(client, "responses", instructions="Be brief.")
    with recording.rerun(model="live") as same, ThreadPoolExecutor() as pool:
        answer()
        assert isinstance(pool.submit(ask, client).exception(), GuardError)
    monkeypatch.setattr(providers, "ARGUMENTS", '{"order": "B"}')
    with recording.rerun(model="live") as other:
        answer()
    assert (same.result.status, same.result.now.cost_usd, same.result.now.answers) == ("same", 2 * PRICE, [ANSWER])
    assert (other.result.status, [one.arguments for one in other.result.now.calls]) == ("different", [{"order": "B"}])
    assert (paid, spent(db)) == (["A"], 2 * PRICE)


def test_live_rerun_counts_a_repeated_call_once_as_the_recording_does(db, house, server):
    client = house.wrap(sdk(server.url, "chat"))
    lookup = house.guard(name="lookup", key=lambda a: a["order"])(lambda order: order)
    answer = house.entry(name="answer", session=lambda a: "s")(lambda: ask(client) and lookup("A") + lookup("A"))
    answer()
    with Recording.fetch(db, "s").rerun(model="live") as rerun:
        answer()
    assert (rerun.result.status, len(rerun.result.now.calls)) == ("same", 1)


@both
@each_api
def test_budget_refuses_a_retry_with_its_own_error(db, house, server, api, is_async):
    db.budgets.set("agent:shop", money="0.07")
    server.steps = [500]
    with pytest.raises(QuotaExceeded):
        agent(house, sdk(server.url, api, is_async), api, "create", [])()
    assert (len(server.requests), spent(db)) == (1, RESERVE)


@each_api
@pytest.mark.parametrize("way", ["create", "events"])
def test_guard_refuses_the_call_of_a_truncated_response(house, server, api, way):
    server.steps = ["truncated"]
    with pytest.raises(CallRefused, match="token limit"):
        agent(house, sdk(server.url, api), api, way, paid := [])()
    assert paid == []


@pytest.mark.parametrize(
    ("api", "way", "change"),
    [
        ("messages", "create", {'"stop_reason": "tool_use"': '"stop_reason": "end_turn"'}),
        ("messages", "events", {'"stop_reason": "tool_use"': '"stop_reason": "refusal"'}),
        ("chat", "events", {'"finish_reason": "tool_calls"': '"finish_reason": "content_filter"'}),
        ("responses", "create", {'"status": "completed"': '"status": "failed", "error": {"message": "no"}'}),
    ],
)
def test_guard_refuses_a_call_that_the_sdks_runner_would_discard(db, server, api, way, change):
    house, server.steps = House("shop", client=db), [change]
    client, lookup = house.wrap(sdk(server.url, api)), house.guard(name="lookup", key="order")(lambda order: "41")

    @house.entry
    async def answer():
        with pytest.raises(CallRefused, match="cut off or withdrawn"):
            await converse(client, api, way, lookup)
        return await converse(client, api, way, lookup)

    assert asyncio.run(answer()) == ANSWER


@pytest.mark.parametrize(("cloud", "way"), [("bedrock", "create"), ("vertex", "create"), ("vertex", "stream")])
def test_cloud_clients_are_charged_and_replayed(db, house, server, cloud, way):
    options = {"base_url": server.url, "http_client": http_client()}
    if cloud == "bedrock":
        client = anthropic.AnthropicBedrock(aws_region="us-east-1", api_key="unused", **options)
    else:
        client = anthropic.AnthropicVertex(region="r", project_id="p", access_token="unused", **options)
    answer = agent(house, client, "messages", way, paid := [])
    assert answer() == ANSWER
    with Recording.fetch(db, "s").rerun():
        assert answer() == ANSWER
    assert (paid, len(server.requests), spent(db)) == (["A"], 2, 2 * PRICE)


def test_middleware_that_is_added_later_cannot_escape_the_budget(db, house, server):
    client = house.wrap(house.wrap(sdk(server.url, "messages")))
    ask(client.with_middleware(lambda request, send: send(request) and send(request)), "messages")
    ask(client.with_options(middleware=[]), "messages")
    assert (len(server.requests), spent(db)) == (3, 3 * PRICE)


def test_an_old_sdk_is_refused_by_name_unless_a_released_program_uses_it(db, house, server, monkeypatch, caplog):
    monkeypatch.setattr(anthropic, "__version__", "0.70.0")
    with pytest.raises(GuardError, match=r"anthropic 0\.70\.0 is not supported"):
        House("shop").wrap(sdk(server.url, "messages"))
    ask(house.wrap(sdk(server.url, "messages")), "messages")
    assert (spent(db), "anthropic 0.70.0 is not supported" in caplog.text) == (PRICE, True)


def test_another_conversation_does_not_complete_a_truncated_call(house, server):
    client, server.steps = house.wrap(sdk(server.url, "chat")), ["truncated"]
    lookup = house.guard(name="lookup", key=lambda a: a["order"])(lambda order: order)

    @house.entry
    def answer():
        ask(client)
        ask(client, messages=[{"role": "user", "content": "Something else."}])
        with pytest.raises(CallRefused, match="token limit"):
            lookup("cut")
        return lookup("A")

    assert answer() == "A"


@pytest.mark.parametrize("api", ["chat", "messages"])
@pytest.mark.parametrize(("way", "is_async"), [("create", True), ("stream", True), ("stream", False)])
def test_stop_aborts_the_call_in_flight(db, house, server, api, way, is_async):
    client, server.steps = house.wrap(sdk(server.url, api, is_async)), ["stall"]

    @house.entry(session=lambda a: "s")
    async def answer():
        if not is_async:
            # A blocking stream notices the stop at its next chunk.
            current_scope()._main().abort(None).signal.listeners.add(server.released.set)
        await converse(client, api, way, None)

    threading.Thread(target=lambda: server.stalled.wait(60) and house.stop("s")).start()
    with pytest.raises(RunStopped):
        asyncio.run(answer())
    assert (len(server.requests), spent(db)) == (1, RESERVE)


@each_api
def test_stream_arrives_live_and_is_charged_if_closed_early(db, house, server, api):
    server.steps = ["stall"]
    with ask(house.wrap(sdk(server.url, api)), api, stream=True) as stream:
        next(stream)
    ask(house.wrap(sdk(server.url, api)), api, stream=True).close()
    assert (spent(db), house.runs(status="running")) == (2 * RESERVE, [])


def test_hold_pauses_a_run_and_fails_a_call_outside_runs(house, server):
    client, swallowed = house.wrap(sdk(server.url, "messages")), []

    @house.entry(session=lambda a: "s")
    def answer():
        with suppress(Exception):
            return ask(client, "messages").model
        return swallowed.append(True)

    house.hold("agent:shop")
    with pytest.raises(RunPaused, match="hold"):
        answer()
    with pytest.raises(RunPaused, match="hold") as outside:
        ask(client, "messages")
    assert (server.requests, swallowed) == ([], [])
    house.lift("agent:shop")
    assert [one.status for one in house.runs(outside.value.pause.session)] == ["failed"]
    assert house.ready() == ["s"]
    assert serve(house, 1) == [CLAUDE]


@both
def test_calls_outside_runs_are_limited_by_budgets(db, house, server, is_async):
    db.budgets.set("label:user=ada", money="0.07")
    client = house.wrap(house.wrap(sdk(server.url, is_async=is_async)), labels={"user": "ada"})
    assert asyncio.run(converse(client, "chat", "stream", lambda order: "41")) == ANSWER
    assert house.runs() == []
    with pytest.raises(QuotaExceeded):
        asyncio.run(converse(client, "chat", "create", None))
    assert (len(server.requests), spent(db), spent(db, "label:user=ada")) == (2, 2 * PRICE, 2 * PRICE)


def test_tools_threads_and_leftover_tasks_cannot_escape_the_budget_of_a_user(db, house, server):
    db.budgets.set("label:user=ada", money="1")
    client = house.wrap(sdk(server.url))
    tool = house.guard(key=lambda a: "A", name="tool")(lambda: ask(client).model)

    @house.entry
    def answer():
        with ThreadPoolExecutor() as pool, pytest.raises(GuardError, match="give wrap labels="):
            pool.submit(ask, client).result()
        tool()
        return copy_context()

    answer.with_options(session_id="s", labels={"user": "ada"})().run(ask, client)
    assert [one.payload["aside"] for one in db.sessions.events("s", types=["llm_response"])] == [True]
    assert spent(db, "label:user=ada") == 2 * PRICE


def test_calls_that_cannot_be_charged_are_refused_by_name(db, house, server):
    gpt, claude = (house.wrap(sdk(server.url, api)).with_options(timeout=60) for api in ("chat", "messages"))
    for name, call in {
        "/embeddings": partial(gpt.embeddings.create, model="m", input="a"),
        "/completions": partial(gpt.completions.create, model="m", prompt="a"),
        "/future": partial(gpt.post, "/future", cast_to=object),
        "background": partial(ask, gpt, "responses", background=True),
        "responses.connect": gpt.responses.connect,
        "beta.responses.connect": gpt.beta.responses.connect,
        "realtime.connect": gpt.realtime.connect,
        "/v1/messages/batches": partial(claude.messages.batches.create, requests=[]),
    }.items():
        with pytest.raises(GuardError, match=name):
            call()
    with pytest.raises(TypeError, match="openai or anthropic"):
        house.wrap(gpt.chat)
    assert server.requests == []
    gpt.files.create(file=b"a", purpose="user_data")
    claude.messages.count_tokens(model=CLAUDE, messages=[QUESTION])
    assert (len(server.requests), spent(db)) == (2, 0)


def test_the_sdks_have_no_websockets_beyond_the_refused_ones():
    homes = [Path(one.__file__).parent / "resources" for one in (openai, anthropic)]
    files = (
        file.relative_to(home) for home in homes for file in home.rglob("*.py") if b"def connect(" in file.read_bytes()
    )
    found = {re.match(r"(beta/)?\w+", file.as_posix())[0] for file in files}
    assert found == {"realtime", "live", "responses", "beta/realtime", "beta/responses"}


def test_secrets_are_not_recorded(db, house, server, monkeypatch):
    whole, (first, *rest) = providers.chat(True)
    pieces = [first | {"choices": [{"index": 0, "delta": {"content": one}}]} for one in (SECRET[:2], SECRET[2:])]
    monkeypatch.setattr(providers, "chat", lambda _: (whole, [*pieces, *rest]))
    client = house.wrap(sdk(server.url))

    @house.entry(session=lambda a: "s")
    def answer():
        list(ask(client, stream=True))
        ask(client, "responses", tools=[{"type": "mcp", "server_label": "crm", "headers": {"X-Pin": "blue-heron"}}])

    answer()
    recorded = str([one.payload for one in db.sessions.events("s")])
    assert [one in recorded for one in (SECRET[2:], "blue-heron", "crm")] == [False, False, True]


@pytest.mark.parametrize("end", ["\n", "\r\n", "\r"])
@pytest.mark.parametrize("second", [0, 1])
def test_stream_is_folded_wherever_its_chunks_end(end, second):
    calls = [
        {"index": 0, "id": "a", "function": {"name": "pay", "arguments": '{"to": "Zo'}},
        {"index": 0, "id": None, "function": {"name": None, "arguments": 'ë"}'}},
        {"index": second, "id": "b", "function": {"name": "pay", "arguments": ""}},
        {"index": second, "id": "b", "function": {"name": "pay", "arguments": "{}"}},
    ]
    chunks = (
        json.dumps({"choices": [{"delta": {"tool_calls": [one]}}]}, ensure_ascii=False, indent=0) for one in calls
    )
    events = ("data: " + one.replace("\n", "\ndata:") for one in (*chunks, "[DONE]"))
    sent, reading = "\n\n".join([": ping", *events]).replace("\n", end).encode(), Reading(CHAT.fold())

    passed = b"".join(reading.feed(bytes([byte])) for byte in sent)
    body, error = reading.outcome()

    assert (passed + reading.held(), error, b'"b"' in passed) == (sent, None, False)
    assert [(one["name"], one["arguments"]) for one in CHAT.parts(body)] == [("pay", {"to": "Zoë"}), ("pay", {})]


def test_loop_of_twenty_lines_needs_at_most_six_changes():
    texts = [(EXAMPLE / name).read_text() for name in ("before.py", "agent.py")]
    before, after = ([one for one in text.splitlines() if one] for text in texts)
    changed = [one for one in difflib.ndiff(before, after) if re.match(r"\+ (?!import |from )", one)]
    assert len(before) == 20
    assert 0 < len(changed) <= 6
    assert texts[1] in (ROOT / "docs/plain-loops.md").read_text()


@pytest.mark.long
def test_example_runs_with_one_command(address):
    environment = os.environ | {"STATEHOUSE_ADDRESS": address, "PYTHON": sys.executable}
    output = subprocess.check_output([EXAMPLE / "run"], env=environment, text=True, timeout=300)
    for line in ("no invoice INV-141", "served: Paid 900 for INV-1042.", "cost: $0.00042", "rerun: same", "refused: "):
        assert line in output
    assert output.endswith("The bank paid: INV-1041 40, INV-1042 900\n")


if __name__ == "__main__":
    node, space, url, *style = sys.argv[1:]
    agent(recorder(Client(node, namespace=space), lease=1), sdk(url, style[0]), *style, [])()
