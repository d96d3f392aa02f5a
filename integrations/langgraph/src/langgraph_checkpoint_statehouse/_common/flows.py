"""Runs the same logic on the blocking and the asyncio client.

A flow is a generator. It yields a request as a function of the client, such as `lambda db: db.get("t1", "k")`, or a list of
independent requests, and receives the responses. Listings arrive as lists. A streaming flow also yields `Emit` for each result.
"""

import asyncio
import concurrent.futures
from collections.abc import AsyncIterator, Callable, Collection, Generator, Iterable, Iterator
from contextlib import closing
from dataclasses import dataclass
from itertools import islice
from typing import Any, TypeVar

from statehouse import AsyncClient, Client, Read, StatehouseError
from statehouse.changes import Condition, Operation
from statehouse.runs.binding import offload

T = TypeVar("T")

_CONCURRENT_REQUESTS_MAX = 64


@dataclass(frozen=True)
class Emit:
    """A result of a streaming flow."""

    value: Any


Request = Callable[[Any], Any]
Flow = Generator[Request | list[Request] | Emit, Any, T]


def commit(operations: Iterable[Operation], require: Iterable[Condition] = (), reads: Iterable[Read] = ()) -> Request:
    """Commits the operations atomically."""
    return lambda db: db.commit(*operations, require=require, reads=reads)


def keys(agent: str, prefix: str = "") -> Request:
    """Lists the keys of an agent that have the prefix."""
    return lambda db: db.keys(agent, prefix)


def first(listing: Request) -> Request:
    """Returns the first element of a listing, or None, without fetching further pages."""

    def request(db: Any) -> Any:
        found = listing(db)
        return anext(found, None) if isinstance(db, AsyncClient) else next(islice(found, 1), None)

    return request


def wait(futures: Collection[concurrent.futures.Future[None]], seconds: float | None = None) -> Request:
    """Waits for the futures, at most for `seconds` or else for the client's timeout."""

    def request(db: Any) -> Any:
        timeout = seconds or db.options.timeout
        if isinstance(db, AsyncClient):
            return asyncio.wait([asyncio.wrap_future(future) for future in futures], timeout=timeout)
        return concurrent.futures.wait(futures, timeout)

    return request


def blocking(work: Callable[[], None]) -> Request:
    """Calls a function that blocks, in another thread if the flow runs in an event loop."""
    return lambda db: offload(work) if isinstance(db, AsyncClient) else work()


def run(db: Client, flow: Flow[T]) -> T:
    """Runs a flow in the calling thread and returns its result."""
    with closing(flow):
        return _advance(db, flow)  # type: ignore[no-any-return]


def stream(db: Client, flow: Flow[None]) -> Iterator[Any]:
    """Runs a streaming flow in the calling thread, only as far as its results are consumed."""
    while emitted := _advance(db, flow):
        yield emitted.value


def _advance(db: Client, flow: Flow[Any]) -> Any:
    """Runs a flow to its next `Emit` or its end, and returns that or its result."""
    try:
        step = next(flow)
        while not isinstance(step, Emit):
            try:
                response = [_send(db, one) for one in step] if isinstance(step, list) else _send(db, step)
            except StatehouseError as error:
                step = flow.throw(error)
            else:
                step = flow.send(response)
    except StopIteration as end:
        return end.value
    return step


def _send(db: Client, request: Request) -> Any:
    response = request(db)
    return list(response) if hasattr(response, "__next__") else response


async def arun(db: AsyncClient, flow: Flow[T]) -> T:
    """Runs a flow in the event loop and returns its result. The requests of a list are sent concurrently."""
    # Others may be waiting for a flow that is canceled, so its cleanup is not left to the garbage collector.
    with closing(flow):
        return await _aadvance(db, flow)  # type: ignore[no-any-return]


async def astream(db: AsyncClient, flow: Flow[None]) -> AsyncIterator[Any]:
    """Runs a streaming flow in the event loop, only as far as its results are consumed."""
    while emitted := await _aadvance(db, flow):
        yield emitted.value


async def _aadvance(db: AsyncClient, flow: Flow[Any]) -> Any:
    try:
        step = next(flow)
        while not isinstance(step, Emit):
            try:
                response = await (_asend_all(db, step) if isinstance(step, list) else _asend(db, step))
            except StatehouseError as error:
                step = flow.throw(error)
            else:
                step = flow.send(response)
    except StopIteration as end:
        return end.value
    return step


async def _asend_all(db: AsyncClient, requests: list[Request]) -> list[Any]:
    responses: list[Any] = []
    for start in range(0, len(requests), _CONCURRENT_REQUESTS_MAX):
        responses += await asyncio.gather(*(_asend(db, one) for one in requests[start:][:_CONCURRENT_REQUESTS_MAX]))
    return responses


async def _asend(db: AsyncClient, request: Request) -> Any:
    response = request(db)
    return [one async for one in response] if hasattr(response, "__anext__") else await response
