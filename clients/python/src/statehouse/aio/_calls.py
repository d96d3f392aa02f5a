"""Carries calls to a node that can answer them, each within its time."""

import time
from collections.abc import Awaitable, Callable, Iterable
from copy import copy
from dataclasses import replace
from typing import Any, cast

from .. import _ambient, _json, _placing, _responses, _verdict, _wire
from .._attempts import Attempts, Call, Nodes, Raise, Send, Wait
from .._ids import new_id
from .._methods import Request, Result
from .._placing import MAIN
from .._requests import Fields
from .._wire import Method
from ..exceptions import Conflict, OutcomeUnknown, Refused, StatehouseError
from ..options import Options
from ..values import Entry
from ._io import Connections, Interrupted, RpcError, is_wanted, pause
from ._members import AsyncMembers

# A node that is asked to wait stops a tenth before the caller's time is over.
_WAIT_MARGIN = 1.2

_SECONDS_PER_BYTE = 2e-6
"""So much longer a node may be silent about a large request: a busy one would never get to the end of it."""

_UNTOLD = (_wire.EXECUTE, _wire.MERGE_TIMELINE)
"""Calls whose answer does not follow from the outcome of their id: the agent layer commits under ids of its own."""

_BY_STATE = ("KEY_NOT_FOUND", "QUOTA_EXCEEDED", "RULE_BROKEN")
"""Why the agent layer refuses by what it reads.

For other reasons a node may refuse before it sees how far an earlier try got.
"""

_MAY_BE_NONE = ("input", "tool_input", "arguments")
"""Parameters of the agent layer that are any JSON: there are tools without an input."""


Recover = Callable[[Refused], Awaitable[bool]]
"""Sends the server what it lacked when it refused a call; False when that was not the reason."""


class AsyncCalls:
    """The calls of one client. Its views for other options share the connections and what is known of the nodes."""

    def __init__(self, options: Options) -> None:
        self.options: Options = options
        self.connections: Connections = Connections(options)
        self._nodes = Nodes(options.addresses)
        self._members = AsyncMembers(options, self.connections, self._nodes)
        self._timeline = 0
        self.role: _ambient.Role = _ambient.Role.APPLICATION

    def view(self, **changed: Any) -> "AsyncCalls":
        """The same with other options."""
        view = copy(self)
        view.options = replace(self.options, **changed)
        if changed.keys() & {"namespace", "timeline"}:
            view._timeline = 0
        return view

    def only(self, address: str) -> "AsyncCalls":
        """The same to one node and no other."""
        one = copy(self)
        one._nodes = Nodes((address,))
        return one

    def attempts(
        self,
        name: str,
        id: str = "",
        timeout: float | None = None,
        try_timeout: float | None = None,
        began: float | None = None,
    ) -> Attempts:
        """The tries of a call that begins now, or has begun already."""
        retry = self.options.retry
        call = Call(name, timeout or self.options.timeout, try_timeout or retry.try_timeout, id)
        return Attempts(self._nodes, call, retry, time.monotonic() if began is None else began)

    async def timeline(self) -> int:
        """The number of the client's timeline. It is looked up once: the name may be given to another one later."""
        if (fork := _ambient.fork(self.role, self.options)) is not None:
            return fork
        if self.options.timeline != MAIN and self._timeline == 0:
            params = {"namespace": self.options.namespace, "name": self.options.timeline}
            self._timeline = (await self.view(timeline=MAIN).send(_wire.GET_TIMELINE, params)).number
        return self._timeline

    async def request(self, method: Method, fields: Fields) -> Any:
        """A request as it is sent: about the client's timeline."""
        message = method.make_request(fields)
        if number := await self.timeline():
            _placing.place(message, number)
        return message

    def observe(self, entries: Iterable[tuple[str, Entry]], namespace: str = "", is_reported: bool = False) -> None:
        """Adds (agent, entry) pairs that were returned to the application to the read set of the recorded step, if any."""
        if self.role is (_ambient.Role.STORE if is_reported else _ambient.Role.APPLICATION):
            _ambient.observe(namespace or self.options.namespace, self.options.timeline, self._timeline, entries)

    async def send(
        self, method: Method, request: Fields, id: str = "", server_wait: float = 0.0, recover: Recover | None = None
    ) -> Any:
        """Calls a method until it is answered, refused, or its time is over.

        `id` is the transaction id of a write. `server_wait` is how long the node may wait to respond. `recover` is asked about
        each refusal.
        """
        retry, timeout = self.options.retry, self.options.timeout
        # The timeline may have to be looked up first.
        began = time.monotonic()
        message = await self.request(method, request)
        of_size = message.ByteSize() * _SECONDS_PER_BYTE
        attempts = self.attempts(
            method.name, id, timeout + server_wait, retry.try_timeout + server_wait + of_size, began
        )
        try:
            return await self._run(attempts, method, message, recover)
        except Interrupted as interruption:
            if id:
                interruption.__cause__ = OutcomeUnknown(f"{method.name} was interrupted, and may have been applied", id)
            raise
        except OutcomeUnknown as unknown:
            refusal, left = unknown.__cause__, attempts.left(time.monotonic())
            if not isinstance(refusal, Refused) or method in _UNTOLD or left <= 0:
                raise
            response = await self._settled(method, id, refusal, left)
            if response is None:
                raise
            return response

    async def _settled(self, method: Method, id: str, refusal: Refused, timeout: float) -> Any | None:
        """The answer of a write that was refused on its last try, when an earlier one had been applied.

        None when the outcome is unknown; raises the refusal when none was applied.
        """
        attempts = self.attempts(_wire.RESOLVE_TRANSACTION.name, id, timeout)
        try:
            fate = await self._run(attempts, _wire.RESOLVE_TRANSACTION, _wire.RESOLVE_TRANSACTION.request(txn_id=id))
            status = _responses.fate(id, fate).status
            keys = []
            if status == "committed" and method is _wire.REVERT:
                why = await self._run(attempts, _wire.EXPLAIN, _wire.EXPLAIN.request(txn_id=id))
                keys = [one.key for one in why.event.operations]
        except StatehouseError:
            return None
        if method is _wire.RESOLVE_TRANSACTION:
            return fate
        if status in ("aborted", "refused"):
            raise refusal from None
        return _responses.repeated(method.response, fate, keys) if status == "committed" else None

    async def _run(self, attempts: Attempts, method: Method, request: Any, recover: Recover | None = None) -> Any:
        while True:
            address, limit = await self.next_node(attempts)
            if not (attempts.is_in_doubt or is_wanted()):
                raise attempts.give_up("the caller cancelled")
            try:
                response = await self.connections.call(address, method, request, limit)
            except RpcError as failure:
                verdict = _verdict.of_failure(failure)
                attempts.failed(address, verdict)
                if recover is not None and verdict.kind is _verdict.Kind.REFUSED:
                    await self._recover(attempts, recover, verdict.refusal())
            else:
                attempts.on_response(address)
                await self.on_response(address)
                return response

    async def _recover(self, attempts: Attempts, recover: Recover, refusal: Refused) -> None:
        try:
            if await recover(refusal):
                attempts.renew(time.monotonic())
        except StatehouseError as failure:
            if not attempts.is_in_doubt:
                raise
            # There is time to resolve the earlier try.
            attempts.renew(time.monotonic())
            raise attempts.give_up("the missing parts could not be sent") from failure

    async def on_response(self, address: str) -> None:
        """A node has answered; it may know of others."""
        await self._members.learn(address)

    async def read(self, request: Request[Result], exact: bool = False) -> Result:
        """Calls a read-only method of the typed contract. With `exact`, fractions are `Decimal`."""
        text = await self.query(request.method, request.params)
        return cast(Result, _json.decode_exact(text) if exact else _json.decode(text))

    async def write(
        self, request: Request[Result], id: str | None = None, server_wait: float = 0.0, exact: bool = False
    ) -> Result:
        """Calls a method of the typed contract that may write; see `execute`."""
        return cast(Result, await self.execute(request.method, request.params, id, server_wait, exact))

    async def query(self, method: str, params: Fields) -> bytes:
        """Calls a read-only method of the agent layer and returns its JSON result."""
        return bytes((await self.send(_wire.QUERY, self._named(method, params))).result)

    async def execute(
        self, method: str, params: Fields, id: str | None = None, server_wait: float = 0.0, exact: bool = False
    ) -> Any:
        """Calls a method of the agent layer under one id, so that retries never apply it twice."""
        end = time.monotonic() + self.options.timeout
        request = self._named(method, params) | {"txn_id": id or new_id()}
        try:
            response = await self.send(_wire.EXECUTE, request, request["txn_id"], server_wait * _WAIT_MARGIN)
        except OutcomeUnknown as unknown:
            refusal = unknown.__cause__
            # The caller may want to use an id of its own again, and a call that waits commits under further ones.
            if id or server_wait or not isinstance(refusal, Refused) or refusal.code not in _BY_STATE:
                raise
            try:
                response = await self._repeated(request, refusal, end)
            except Interrupted as interruption:
                # By itself it names the id that was asked about last, which may be one that a node made of this call's.
                raise interruption from unknown
            if response is None:
                raise
        return _json.decode_exact(response.result) if exact else _json.decode(response.result)

    async def _repeated(self, request: Fields, refusal: Refused, end: float) -> Any | None:
        """The answer of a call of the agent layer that was refused on its last try, when an earlier one had been applied.

        Its id is ended first: then no earlier try can be applied any more, and a repetition hears what one has done, or that
        the id was aborted. None when the outcome is unknown; raises the refusal when none was applied.
        """
        id = attempt_id = request["txn_id"]
        conflicts = 0
        try:
            while isinstance(kept := await self._ended(attempt_id, end), Conflict):
                # A node has decided anew then, under the next id of this row.
                conflicts += 1
                attempt_id = f"{id}#{conflicts}"
            if kept is None:
                return await self._until(end).send(_wire.EXECUTE, request, id)
        except StatehouseError as failure:
            if not isinstance(failure, Refused) or failure.code != "TXN_ABORTED":
                return None
        raise refusal from None

    async def _ended(self, id: str, end: float) -> Refused | None:
        """Why a transaction was refused for good, as for a quota; None when it was committed, or is aborted by this."""
        fate = await self._until(end).send(_wire.RESOLVE_TRANSACTION, {"txn_id": id}, id)
        return _responses.fate(id, fate).refusal

    def _until(self, end: float) -> "AsyncCalls":
        """The same for what is left of the time of a call."""
        return self.view(timeout=max(end - time.monotonic(), 0.001))

    def _named(self, method: str, params: Fields) -> Fields:
        # What else is None was not given: a node would take it for the wish to empty a field.
        given = {name: value for name, value in params.items() if value is not None or name in _MAY_BE_NONE}
        return {"namespace": self.options.namespace, "method": method, "params": _json.encode(given, method)}

    async def next_node(self, attempts: Attempts) -> tuple[str, float]:
        """The node to ask next, and how long to wait for the answer; raises when the call is over."""
        while True:
            if self.connections.is_closed:
                raise attempts.give_up("the client is closed")
            match attempts.next(time.monotonic()):
                case Send(address, timeout):
                    return address, timeout
                case Wait(seconds):
                    await self._members.search(attempts.left(time.monotonic()) - seconds)
                    await pause(seconds)
                case Raise(error):
                    raise error

    async def close(self) -> None:
        """Ends all calls, also those of the views."""
        await self.connections.close()
