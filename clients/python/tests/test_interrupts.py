"""A signal handler may raise an exception or call the client at any point of the transport."""

import asyncio
import itertools
import sys
from concurrent.futures import ThreadPoolExecutor
from threading import Event

import pytest
from wire import open_stream, record_streamed

from statehouse import Add, AsyncClient, Client, Retry, _wire
from statehouse.sync._io import Reading, _Watchdog

PATIENT = {"timeout": 60, "retry": Retry(try_timeout=60)}
TRANSPORT = {
    f"statehouse.{name}" for name in ("_http2", "_ids", "_locks", "_multiplexer", "_streams", "sync._io", "aio._io")
}


@pytest.fixture
def db(address, namespace):
    with Client(address, namespace=namespace, **PATIENT) as client:
        client.put("ada", "plan", 0)
        yield client


def signaled(work, point, handler):
    """Runs `work`, with `handler` at the given one of the places where CPython runs signal handlers.

    Those are the start of a Python function and the return of a C function. Returns whether the point was reached.
    """
    points = itertools.count()

    def profile(frame, event, function):
        module = frame.f_globals.get("__name__")
        if event == "call":
            # Other callees are left out: finalizers swallow interrupts, and asyncio itself does not survive them all.
            is_point = module in {*TRANSPORT, "threading"} and frame.f_back.f_globals.get("__name__") in TRANSPORT
        else:
            is_point = event == "c_return" and module in TRANSPORT and function.__name__ != "__enter__"
        if is_point and next(points) == point:
            handler()

    sys.setprofile(profile)
    try:
        work()
    finally:
        sys.setprofile(None)
    return next(points) > point


def interruptions(work, error=KeyboardInterrupt):
    """Interrupts `work` at each point in turn, and yields afterward."""

    def interrupt():
        raise error

    for point in itertools.count():
        try:
            assert not signaled(work, point, interrupt), f"the interrupt at point {point} was swallowed"
        except error:
            yield point
        else:
            assert point > 0
            return


def is_free(lock):
    """Returns whether another thread can acquire the lock."""
    with ThreadPoolExecutor(1) as other:
        return other.submit(lambda: lock.acquire(timeout=20) and lock.release() is None).result()


@pytest.mark.parametrize("error", [KeyboardInterrupt, TimeoutError])
def test_interrupted_commit_leaves_nothing_behind(db, monkeypatch, error):
    stream, streamed = open_stream(db), record_streamed(monkeypatch)
    for point in interruptions(lambda: db.put("ada", "lost", 1), error):
        assert is_free(stream._lock)
        assert not stream._queued
        assert not stream._waiting
        stream = open_stream(db)
        streamed.clear()
        assert db.put("ada", "plan", point).versions == (point + 2,)
        assert len(streamed) == 1


def test_commits_of_other_threads_are_applied_once(db):
    stop = Event()

    def count():
        done = 0
        while not (done and stop.is_set()):
            db.commit(Add("ada", "sum", 1))
            done += 1
        return done

    open_stream(db)
    with ThreadPoolExecutor(3) as threads:
        counts = [threads.submit(count) for _ in range(3)]
        try:
            for _ in interruptions(lambda: db.put("ada", "lost", 1)):
                assert is_free(open_stream(db)._lock)
        finally:
            stop.set()
    assert db.get("ada", "sum").value == sum(one.result() for one in counts)


def test_interrupted_event_loop_leaves_the_stream_usable(address, namespace):
    db = AsyncClient(address, namespace=namespace, **PATIENT)
    asyncio.run(db.put("ada", "plan", 0))
    stream = open_stream(db)
    for _ in interruptions(lambda: asyncio.run(db.put("ada", "lost", 1))):
        assert is_free(stream._lock)
        assert not stream._queued
        stream = open_stream(db)
    asyncio.run(db.close())


def test_stream_opens_after_an_interrupted_opening(db, address):
    streams = db._calls.connections.streams

    def open_one():
        for _ in range(4):
            streams.exchange(address, _wire.GET_STATE, _wire.GET_STATE.request(), 1)

    for _ in interruptions(open_one):
        assert is_free(streams._lock)
        open_stream(db, _wire.READ_STREAM).close()


def test_interrupted_watch_read_releases_its_locks():
    watchdog = _Watchdog()
    reading = Reading(lambda: watchdog.has_bitten(0) or watchdog.heard(0))
    for _ in interruptions(reading.next):
        assert is_free(reading._turn)
        assert is_free(watchdog._changed)


def test_signal_handler_can_call_the_client(db):
    def add():
        db.commit(Add("ada", "sum", 1))

    point = 0
    while open_stream(db) and signaled(add, point, add):
        point += 1
    assert point > 0
    assert db.get("ada", "sum").value == 2 * point + 1
