"""Observes which transport a client's calls take."""

import time

from statehouse import _wire
from statehouse._streams import Exchange


def record_streamed(monkeypatch):
    """Returns a list that receives the request of each attempt that a stream has answered."""
    requests, result = [], Exchange.result

    def recorded(exchange, response):
        requests.append(exchange.request)
        return result(exchange, response)

    monkeypatch.setattr(Exchange, "result", recorded)
    return requests


def open_stream(db, kind=_wire.COMMIT_STREAM, address=None):
    """Opens a stream of a blocking or asyncio client, and returns it once it is ready."""
    streams, address = db._calls.connections.streams, address or db.options.addresses[0]
    streams.verified.add(address)
    method = _wire.COMMIT if kind is _wire.COMMIT_STREAM else _wire.GET_STATE
    request = method.request(transaction={}) if method is _wire.COMMIT else method.request()
    return wait_for(lambda: streams.exchange(address, method, request, 1)).stream


def wait_for(condition):
    deadline = time.monotonic() + 120
    while not (result := condition()):
        assert time.monotonic() < deadline
        time.sleep(0.002)
    return result
