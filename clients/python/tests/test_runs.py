"""The core of `statehouse.runs`, beyond the shared cases: outages, limits, secrets, read capture and cancellation."""

import asyncio
import json
import threading
from decimal import Decimal

import pytest
from refunds import freeze, isolated

from statehouse import AsyncClient, Client, Put, QuotaExceeded, Unavailable
from statehouse.runs import NOT_DONE, Guard, GuardError, Recorder, Recording, Usage, current_call
from statehouse.runs._events import journals as cache
from statehouse.runs.binding import ModelReply, ModelRequest, RunScope, ToolResult, call_part, text_part
from statehouse.runs.messages import tool_message

SECRET = "sk-" + "x" * 24


def said(role, text):
    return {"role": role, "parts": [text_part(text)]}


def model(house, messages, reply, session_id="s", during=lambda: None):
    def invoke():
        during()
        return reply

    call = house.model_call(session_id, ModelRequest("m", messages, "Be kind. " * 400))
    return call.run(invoke, lambda _: ModelReply(reply, reply, usage=Usage(100, 10)), lambda native: native)


def tool(house, execute, arguments={}, call_id="c"):
    return house.tool_call("s", call_id, "refund", arguments).run(execute, ToolResult, lambda result: result.content)


def recorder(db, **options):
    return Recorder(db, "support", price=lambda *_: Decimal("0.01"), **options)


def types(db):
    return [event.type for event in db.sessions.events("s")]


@pytest.fixture
def outage(monkeypatch):
    """While set, the recorder's calls fail as they do when no node responds."""
    is_down = threading.Event()

    def failing(method):
        def call(*arguments, **options):
            if is_down.is_set():
                raise Unavailable("no node responded")
            return method(*arguments, **options)

        return call

    for name in ("execute", "health"):
        monkeypatch.setattr(Client, name, failing(getattr(Client, name)))
    return is_down


def test_events_and_outcomes_are_buffered_in_order_and_retried_in_the_background(db, outage, monkeypatch):
    monkeypatch.setattr(cache, "RETRY_SECONDS", 0.01)
    house = recorder(db, guards={"refund": Guard()})
    assert tool(house, lambda: outage.set() or "sent") == "sent"
    model(house, [said("user", "hi")], said("assistant", "hello"))
    assert (types(db), db.tools("").list()[0]["status"]) == (["tool_called"], "running")
    with pytest.raises(Unavailable):
        house.flush()
    retrying = house._settings.journals._retrying
    outage.clear()
    retrying.join()
    assert types(db) == ["tool_called", "tool_result", "user_message", "llm_request", "llm_response"]
    assert db.tools("").list()[0]["status"] == "succeeded"


def test_a_full_buffer_leaves_a_gap(db, outage, monkeypatch):
    monkeypatch.setattr(cache, "BUFFER_BYTES_MAX", 10_000)
    house = recorder(db)
    outage.set()
    model(house, [said("user", "hi")], said("assistant", "x" * 10_000))
    outage.clear()
    house.flush()
    model(house, [said("user", "again")], said("assistant", "hello"))
    assert types(db) == ["gap", "user_message", "llm_request", "llm_response"]
    assert next(db.sessions.events("s")).payload["dropped"] == 3
    with pytest.raises(ValueError, match="events were lost"):
        Recording.fetch(db, "s").rerun()


def test_on_error_raise_stops_the_run(db, outage):
    outage.set()
    with pytest.raises(Unavailable):
        model(recorder(db, on_error="raise"), [said("user", "hi")], None, during=pytest.fail)


def test_a_token_budget_is_charged_the_actual_usage(db):
    db.budgets.set("label:team=eu", tokens=600)
    house = recorder(db, reserve_tokens=500, labels={"team": "eu"})
    model(house, [said("user", "hi")], said("assistant", "hello"))
    with pytest.raises(QuotaExceeded):
        model(house, [said("user", "hi")], None, during=pytest.fail)
    assert db.budgets.get("label:team=eu")[0]["spent"]["tokens"] == 110


def test_secrets_reach_no_event_approval_or_result(db):
    house = recorder(db, guards={"refund": Guard(key=lambda arguments: arguments["card"], approval=True)})
    model(house, [said("user", SECRET)], said("assistant", SECRET))
    pause = tool(house, pytest.fail, {"card": SECRET})
    db.approvals("").approve(db.approvals("").get(pause.id), "ada")
    assert tool(house, lambda: SECRET, {"card": SECRET}) == SECRET
    assert tool(house, pytest.fail, {"card": SECRET + "y"}, "other").kind == "approval"
    assert SECRET not in repr(list(db.replay()))


def test_large_events_and_results(db):
    house, text = recorder(db, guards={"refund": Guard(key=lambda _: "A")}), "é" * 600_000
    model(house, [said("user", text)], said("assistant", "hello"))
    tool(house, lambda: text)
    assert tool(recorder(db, guards=house.guards), pytest.fail, call_id="again") == text
    assert Recording.fetch(db, "s").rerun().inputs == [text]


def test_storage_is_linear_even_if_sessions_are_evicted(db, monkeypatch):
    monkeypatch.setattr(cache, "CACHED_SESSIONS_MAX", 1)
    house, messages = recorder(db), []
    for turn in range(12):
        messages.append(said("user", f"question {turn:02}"))
        messages.append(model(house, messages, said("assistant", f"answer {turn:02}")))
        house.model_call("other", ModelRequest("m", []))
    sizes = [len(json.dumps(event.payload)) for event in db.sessions.events("s", types=["llm_request"])]
    assert max(sizes[1:]) - min(sizes[1:]) <= 1
    assert max(sizes[1:]) < 320 < sizes[0]


def test_cached_logs_are_bounded_by_bytes_and_eviction_replays_no_response(db, monkeypatch):
    monkeypatch.setattr(cache, "CACHED_BYTES_MAX", 250_000)
    house, question = recorder(db), [said("user", "x" * 100_000)]
    plan = {"role": "assistant", "parts": [call_part("c", "refund", {})]}
    for session_id in "sabcd":
        model(house, question, plan, session_id)
    journals = house._settings.journals
    journals.get("d")
    assert [one.id for one in journals._cached.values() if one.log.events] == ["c", "d"]

    # This process has returned the plan already, so the same request is a middleware that rejects it.
    refusal = said("assistant", "no refund")
    assert [model(house, question, refusal, session_id) for session_id in "ds"] == [refusal, refusal]
    assert types(db) == [event.type for event in db.sessions.events("d")]


def test_an_outage_loses_no_event_of_a_call_whose_log_was_evicted(db, outage, monkeypatch):
    monkeypatch.setattr(cache, "CACHED_BYTES_MAX", 0)
    house = recorder(db)

    def evict_and_record():
        house.model_call("other", ModelRequest("m", []))
        outage.set()
        return tool(house, lambda: "inner", call_id="inner")

    tool(house, evict_and_record)
    outage.clear()
    house.flush()
    assert sorted(types(db)) == ["tool_called", "tool_called", "tool_result", "tool_result"]


@pytest.mark.long
def test_all_kinds_of_reads_are_captured_beyond_the_limit_of_a_read_set(db, address):
    db.commit(*(Put("many", f"{number:04}", number) for number in range(1100)), *(Put("few", key, 1) for key in "abcd"))

    async def read():
        db.get_many("few", ["a", "absent"])
        db.transact(lambda tx: tx.get("few", "b"))
        async with AsyncClient(address, namespace=db.options.namespace) as other:
            await other.get("few", "c")
        return len(list(db.scan("many")))

    house = recorder(db)
    assert asyncio.run(house.tool_call("s", "c", "read", {}).arun(read, ToolResult, pytest.fail)) == 1100
    places = [("few", key) for key in "abcd"] + [("many", "1099")]
    assert [house.affected(db.options.namespace, *place) for place in places] == [["s"], ["s"], ["s"], [], ["s"]]


def test_only_the_first_plan_is_carried_out_if_an_overtaken_worker_gets_one_too(db):
    plans = [{"role": "assistant", "parts": [call_part(call_id, "refund", {})]} for call_id in "ab"]
    frozen, request = isolated(recorder(db, lease=0.3)), [said("user", "pay")]
    call = frozen.model_call("s", ModelRequest("m", request, "Be kind. " * 400))
    asyncio.run(call.abegin())
    freeze(frozen)
    late = call.afinish(ModelReply(plans[0], plans[0], usage=Usage(100, 10)))
    assert model(recorder(db), request, plans[1], during=lambda: asyncio.run(late)) == plans[0]
    assert db.sessions.state("s").cost_usd == Decimal("0.02")


@pytest.mark.parametrize("is_first", [True, False])
def test_a_masked_plan_of_an_overtaken_worker_meets_the_call_of_its_successor(db, is_first):
    arguments, request, paid = {"order": SECRET}, [said("user", "pay")], []
    plans = [{"role": "assistant", "parts": [call_part(call_id, "refund", arguments)]} for call_id in "ab"]
    frozen, second, third = (isolated(recorder(db, guards={"refund": Guard()}, lease=0.3)) for _ in range(3))
    call = frozen.model_call("s", ModelRequest("m", request, "Be kind. " * 400))
    asyncio.run(call.abegin())
    freeze(frozen)
    late = call.afinish(ModelReply(plans[0], plans[0], usage=Usage(100, 10)))
    with pytest.raises(ConnectionError), RunScope("s", second, mode="resume"):
        model(second, request, plans[1], during=lambda: is_first and asyncio.run(late))
        tool(second, lambda: paid.append("b") or "sent", arguments, "b")
        raise ConnectionError
    if not is_first:
        asyncio.run(late)
    with RunScope("s", third, mode="resume"):
        assert (tool(third, lambda: paid.append("a"), arguments, "a"), paid) == ("sent", ["b"])


def test_a_missing_result_belongs_before_the_next_response_of_its_turn(db):
    def plan(*ids):
        return {"role": "assistant", "parts": [call_part(one, "refund", {}) for one in ids]}

    messages = [said("user", "pay"), plan("a", "b"), tool_message("b", "sent"), plan("c"), tool_message("c", "sent")]
    assert [(one.call_id, one.position) for one in recorder(db).missing_results("s", messages)] == [("a", 3)]


def test_a_canceled_tool_has_an_unknown_outcome_and_keeps_its_idempotency_key(db):
    async def find(arguments):
        keys.append(current_call().idempotency_key)
        return NOT_DONE

    async def hang():
        keys.append(current_call().idempotency_key)
        asyncio.current_task().cancel()
        await asyncio.sleep(60)

    house, keys = recorder(db, guards={"refund": Guard(reconcile=find, settle_after=0)}), []
    with pytest.raises(asyncio.CancelledError):
        asyncio.run(house.tool_call("s", "c", "refund", {}).arun(hang, ToolResult, pytest.fail))
    assert db.tools("").list()[0]["status"] == "ambiguous"
    assert keys == [tool(house, lambda: current_call().idempotency_key)] * 2


def test_a_follower_gets_each_ready_session(db):
    house = recorder(db, guards={"refund": Guard(approval=True)})
    pause, follower = tool(house, pytest.fail), house.ready(follow=True)
    decide = threading.Timer(0.05, lambda: db.approvals("").approve(db.approvals("").get(pause.id), "ada"))
    decide.start()
    assert next(follower) == "s" == asyncio.run(anext(house.aready()))
    decide.join()


@pytest.mark.parametrize("key", [None, "", object(), 1.5])
def test_a_key_that_identifies_nothing_stops_the_call(db, key):
    with pytest.raises(GuardError, match="the key of refund"):
        tool(recorder(db, guards={"refund": Guard(key=lambda _: key)}), pytest.fail)


@pytest.mark.parametrize("options", [{"key": "order"}, {"approval": asyncio.sleep}, {"safe_errors": [KeyError]}])
def test_invalid_guards_are_refused(options):
    with pytest.raises(TypeError, match=next(iter(options))):
        Guard(**options)
