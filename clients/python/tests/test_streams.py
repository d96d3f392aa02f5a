"""Commits, reads and agent methods on multiplexed streams behave like unary calls."""

import asyncio
import gc
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from nodes import GUARDED
from proxy import proxy
from relay import Relay
from wire import open_stream, record_streamed, wait_for

from statehouse import AsyncClient, Client, Conflict, OutcomeUnknown, Put, Retry, Unauthenticated, _http2, _wire
from statehouse._streams import _AGENT_METHODS
from statehouse.adapter import lingering, read_snapshot
from statehouse.exceptions import Refused

PATIENT = Retry(try_timeout=60)


@pytest.fixture
def streamed(monkeypatch):
    return record_streamed(monkeypatch)


@pytest.fixture
def db(address, namespace):
    with Client(address, namespace=namespace, timeout=60, retry=PATIENT) as client:
        yield client


def test_busy_client_moves_to_the_streams(db, streamed):
    wait_for(lambda: db.put("ada", "plan", 1) and streamed)
    wait_for(lambda: db.get("ada", "plan").value == 1 and streamed[-1].DESCRIPTOR.name == "StreamedRead")
    streamed.clear()
    assert [one.value for one in db.get_many("ada", ["plan", "none"])] == [1, None]
    assert streamed[0].HasField("states")


def test_frequent_agent_methods_use_the_commit_stream(db, streamed):
    assert open_stream(db).methods == _AGENT_METHODS
    db.budgets.set("agent:ada", calls=1)
    db.budgets.settle(db.budgets.reserve(agent="ada"))
    with pytest.raises(Refused, match="0 of 1 calls left"):
        db.budgets.reserve(agent="ada")
    assert [one.execute.method for one in streamed] == ["budget.reserve", "budget.settle", "budget.reserve"]


def test_agent_methods_stay_unary_if_the_node_lists_none(db, streamed):
    open_stream(db).methods = frozenset()
    db.budgets.set("agent:ada", calls=1)
    assert db.budgets.reserve(agent="ada").id
    assert streamed == []


def test_historical_reads_and_large_commits_stay_unary(db, streamed):
    open_stream(db)
    open_stream(db, _wire.READ_STREAM)
    first = db.put("ada", "book", "x" * 500_000)
    assert len(db.get("ada", "book", at=first.commit_ts).value) == 500_000
    assert streamed == []
    assert len(db.get("ada", "book").value) == 500_000
    assert len(streamed) == 1


def test_threads_get_their_own_outcomes_beyond_the_flow_control_window(db, streamed):
    open_stream(db)

    def write(number):
        try:
            return db.put("ada", f"k{number}", "x" * 60_000, if_version=number % 2).versions
        except Conflict as conflict:
            return conflict.details["key"]

    with ThreadPoolExecutor(40) as threads:
        assert list(threads.map(write, range(80))) == [f"k{number}" if number % 2 else (1,) for number in range(80)]
    assert len(streamed) >= 80


def test_concurrent_tasks_share_messages_but_not_outcomes(address, namespace, monkeypatch):
    async def main():
        async with AsyncClient(address, namespace=namespace, timeout=60, retry=PATIENT) as db:
            open_stream(db)
            sent, send = [], _http2.Call.send
            monkeypatch.setattr(_http2.Call, "send", lambda call, message: (sent.append(message), send(call, message)))
            puts = (db.put("ada", f"k{number}", number, if_version=number % 2) for number in range(40))
            outcomes = await asyncio.gather(*puts, return_exceptions=True)
            assert [len(_wire.COMMIT_STREAM.request.FromString(one).batch) for one in sent] == [32, 8]
            assert [isinstance(one, Conflict) for one in outcomes] == [False, True] * 20
            assert len([key async for key in db.keys("ada")]) == 20

    asyncio.run(main())


def test_lingering_commit_leaves_with_the_next_or_after_its_time(db):
    stream = open_stream(db)

    def put(key, seconds):
        with lingering(seconds):
            return db.put("ada", key, 1)

    with ThreadPoolExecutor(1) as threads:
        waiting = threads.submit(put, "first", 30)
        wait_for(lambda: stream._queued)
        assert not db.get("ada", "first").exists
        assert not waiting.done()
        db.put("ada", "second", 1)
        assert not stream._queued
    assert waiting.result().versions == put("alone", 0.01).versions == (1,)


def test_commit_without_a_response_has_an_unknown_outcome(address, namespace):
    with Relay(address) as relay, Client(relay.address, namespace=namespace) as db:
        stream = open_stream(db)
        relay.mute()
        with pytest.raises(OutcomeUnknown, match="no response"):
            db.with_options(timeout=0.2).put("ada", "plan", 1)
        wait_for(lambda: stream.is_closed)


def test_canceled_commit_names_its_id(address, namespace):
    async def main(relay):
        async with AsyncClient(relay.address, namespace=namespace, timeout=60, retry=PATIENT) as db:
            open_stream(db)
            relay.mute()
            asyncio.get_running_loop().call_later(0.05, asyncio.current_task().cancel)
            with pytest.raises(asyncio.CancelledError) as raised:
                await db.put("ada", "plan", 1)
            assert isinstance(raised.value.__cause__, OutcomeUnknown)

    with Relay(address) as relay:
        asyncio.run(main(relay))


def test_blocked_event_loop_does_not_time_out_a_queued_commit(address, namespace, monkeypatch):
    async def main():
        async with AsyncClient(address, namespace=namespace, timeout=60, retry=PATIENT) as db:
            stream, loop = open_stream(db), asyncio.get_running_loop()
            # The loop's clock jumps as if a task had blocked it for longer than the timeout.
            loop.call_soon(monkeypatch.setattr, loop, "time", lambda: time.monotonic() + 100)
            with lingering(1):
                assert not (await db.put("ada", "plan", 1)).replayed
            assert stream.is_ready

    asyncio.run(main())


def test_call_that_interrupts_the_holder_of_the_lock_is_unary(db, streamed):
    with open_stream(db)._lock:
        assert db.put("ada", "plan", 1).versions == (1,)
    assert streamed == []


def test_no_stream_is_opened_before_a_unary_call_has_succeeded(db, monkeypatch):
    monkeypatch.setattr("statehouse._streams.Multiplexer", lambda *_: pytest.fail("a stream was opened"))
    streams = db._calls.connections.streams
    for _ in range(8):
        assert streams.exchange(db.options.addresses[0], _wire.GET_STATE, _wire.GET_STATE.request(), 1) is None


def test_commit_whose_response_is_lost_is_applied_once(db, monkeypatch, caplog):
    open_stream(db)
    # The stream fails on receiving the response.
    monkeypatch.setattr(_http2.Call, "_complete_messages", lambda call: 1 / 0 if call._messages else [])
    assert db.put("ada", "plan", 1).replayed
    assert db.get("ada", "plan").version == 1
    [logged] = [record for record in caplog.records if record.name == "statehouse.transport"]
    assert (logged.levelname, logged.exc_info[0]) == ("WARNING", ZeroDivisionError)


def test_proxy_without_streams_gets_unary_calls(address, namespace, streamed):
    with proxy(address) as through, Client(through, namespace=namespace, timeout=60, retry=PATIENT) as db:
        assert [db.put("ada", "plan", 1).versions for _ in range(8)] == [(version,) for version in range(1, 9)]
    assert streamed == []


def test_http_proxy_is_not_bypassed(monkeypatch):
    monkeypatch.setenv("https_proxy", "http://127.0.0.1:1")
    monkeypatch.setattr("statehouse._streams.Multiplexer", lambda *_: pytest.fail("a stream was opened"))
    streams = Client("node.invalid")._calls.connections.streams
    streams.verified.add("node.invalid:50051")
    for _ in range(8):
        assert streams.exchange("node.invalid:50051", _wire.GET_STATE, _wire.GET_STATE.request(), 1) is None


def test_stream_ends_when_idle_closed_or_collected(address, monkeypatch):
    closed, collected, idle = (Client(address) for _ in range(3))
    streams = [open_stream(db) for db in (closed, collected, idle)]
    closed.close()
    del collected
    gc.collect()
    assert [stream.is_ready for stream in streams] == [False, False, True]
    monkeypatch.setattr("statehouse._multiplexer._IDLE_SECONDS", 0)
    wait_for(lambda: all(stream.is_closed for stream in streams))


def test_stream_follows_the_token_file_and_reports_revocation(guarded, namespace, tmp_path, monkeypatch, streamed):
    with Client(guarded, token=GUARDED["STATEHOUSE_AUTH_BOOTSTRAP"], timeout=60) as root:
        first, second = (root.admin.create_token(f"{namespace}-{n}", f"writer:{namespace}") for n in (1, 2))
        (tmp_path / "token").write_text(first)
        monkeypatch.setenv("STATEHOUSE_TOKEN_FILE", str(tmp_path / "token"))
        with Client(guarded, namespace=namespace, timeout=60, retry=PATIENT) as db:
            old = open_stream(db)
            (tmp_path / "token").write_text(f"{second}\n")
            assert open_stream(db) is not old
            root.admin.revoke_token(f"{namespace}-1")
            db.put("ada", "plan", 1)
            assert len(streamed) == 1
            root.admin.revoke_token(f"{namespace}-2")
            with pytest.raises(Unauthenticated):
                db.put("ada", "plan", 2)


FORKING = """
import os, sys
if sys.argv[3] == "no hooks":
    os.register_at_fork = lambda **hooks: None
from statehouse import Client
from wire import open_stream

db = Client(sys.argv[1], namespace=sys.argv[2], timeout=60)
inherited = open_stream(db)
if os.fork() == 0:
    assert open_stream(db) is not inherited
    db.put("ada", "child", 1)
    db.close()
    os._exit(0)
assert os.wait()[1] == 0
if os.fork() == 0:
    db.close()
    os._exit(0)
assert os.wait()[1] == 0
assert db.put("ada", "parent", 1) and open_stream(db) is inherited
"""


@pytest.mark.parametrize("hooks", ["hooks", "no hooks"])
def test_forked_child_opens_its_own_stream(db, hooks):
    command = [sys.executable, "-c", FORKING, db.options.addresses[0], db.options.namespace, hooks]
    subprocess.run(command, cwd=Path(__file__).parent, check=True, timeout=300)
    assert list(db.keys("ada")) == ["child", "parent"]


def test_snapshot_has_every_page_of_a_prefix_and_the_followed_keys(db):
    rows = [Put("ada", f"row/{number:03}", number) for number in range(510)]
    db.commit(*rows, Put("ada", "head", {"keys": [["row/001", "row/002"]]}))
    read = read_snapshot(db, "ada", ["head", "none"], ["row/"], follow="keys")
    assert [one.exists for one in read.entries] == [True, False]
    assert [one.value for one in read.scans[0]] == list(range(510))
    assert ([one.value for one in read.followed], read.has_followed_all) == ([1, 2], True)
