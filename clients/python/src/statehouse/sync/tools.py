# Made from aio/tools.py by tools/make_sync.py; change that one.
"""Effects of tools that happen once, however many callers ask for them."""

from collections.abc import Callable
from functools import partial
from typing import Any

from .. import _json
from .._ids import new_id
from .._placing import MAIN
from .._requests import Fields
from ..changes import Put
from ..exceptions import (
    AmbiguousEffect,
    EffectFailed,
    EffectUnderWay,
    StatehouseError,
    UnserializableValue,
)
from ..options import WAIT_MAX
from ..values import Commit
from ._calls import Calls
from ._io import answer_of, repeating, unless_left
from ._reads import scan
from .leases import SIGNS, sign

_RETRY_AFTER_MAX = 3600.0

_APART = "tool-results"
"""The agent that has the results which are too large for the record of their effect, in pieces.

It is that of main: effects are those of all timelines.
"""
_APART_SECONDS = 31 * 86400.0
"""A day longer than the server keeps the record."""
_RECORD_BYTES = 1_000_000
"""So large may a result be that stands in the record itself."""
_PIECE = 250_000
"""Characters, so at most as many bytes."""
_REFERENCE = "@result"
"""What stands in the record then: the name of the pieces under this one."""


class Tools:
    """Of all callers under one key one does the effect, and the others get its result.

    If the caller that ran the effect died before it recorded the outcome, it is unknown whether the
    effect happened. Then `AmbiguousEffect` is raised instead of doing it again, until a caller reconciles it.
    """

    def __init__(self, calls: Calls, holder: str, commit: Callable[..., Commit]) -> None:
        self._calls = calls
        self._holder = holder
        self._commit = commit

    def once(
        self,
        name: str,
        input: Any,
        effect: Callable[[], Any],
        *,
        key: str = "",
        wait: float | None = None,
        claim: float = 30.0,
        attempts: int = 1,
        retry_after: float = 0.0,
        repeatable: bool = False,
        approval: str | None = None,
        id: str | None = None,
    ) -> Any:
        """Does an effect once for a tool and its input, or gives the result of when it was done; either way as JSON keeps it.

        `key` names the effect instead of tool and input. `wait` is how long to wait for another who is doing it, `claim` how
        long after its last renewal a caller counts as dead. An effect that raised may be tried `attempts` times in
        all, `retry_after` seconds after the first failure and twice as long after each further one. A `repeatable` one is
        done again when the caller that did it died. An effect that needs an `approval` uses up the one of that id.

        `id` is that of the `OutcomeUnknown` which the same call has just ended with, and no other: who claims under it again
        may do the effect, so one that was kept over a crash would do it twice.
        """
        patience = self._calls.options.timeout if wait is None else min(wait, WAIT_MAX)
        asked: Fields = {
            "key": key or None,
            "tool": name,
            "input": input,
            "holder": self._holder,
            "ttl_ms": int(claim * 1000),
            "wait_ms": int(patience * 1000),
            "attempts_max": attempts,
            "is_repeatable": repeatable,
            "approval": approval,
        }
        told = unless_left(self._calls.execute("tools.claim", asked, id, patience), self._leave)
        if told.get("token") is None:
            return self._result(name, told)
        granted: Fields = {"key": told["key"], "token": told["token"]}
        delay = min(retry_after * 2 ** (told["attempt"] - 1), _RETRY_AFTER_MAX)
        renewal = granted | {"ttl_ms": int(claim * 1000)}
        with repeating(claim / SIGNS, sign(partial(self._calls.execute, "tools.renew", renewal))):
            output = self._do(granted, effect, delay)
            return unless_left(self._tell(granted, output, claim))

    def _leave(self, told: Fields) -> None:
        """Records an effect as failed when its claim was granted after the caller had cancelled."""
        if told.get("token") is not None:
            why = {"outcome": "failed", "error": "the caller left before the effect began"}
            self._calls.execute("tools.finish", {"key": told["key"], "token": told["token"]} | why)

    def _do(self, claim: Fields, effect: Callable[[], Any], delay: float) -> Any:
        try:
            return answer_of(effect)
        except Exception as error:
            failed: Fields = {"outcome": "failed", "error": f"{type(error).__name__}: {error}"}
            try:
                self._calls.execute("tools.finish", claim | failed | {"retry_after_ms": int(delay * 1000)})
            except StatehouseError:
                # The effect becomes ambiguous; what it failed with is worth more to the caller.
                pass
            raise

    def _tell(self, claim: Fields, output: Any, lasts: float) -> Any:
        """Says that the effect happened. It must not happen again for the sake of its result, nor may that be lost."""
        unkept = ""
        try:
            text = _json.encode(output, "the result").decode()
        except UnserializableValue as error:
            text, unkept = "null", str(error)
        # Retry for as long as the claim lasts: until then no other caller may take the effect over.
        calls = self._calls.view(timeout=max(self._calls.options.timeout, lasts))
        try:
            kept = self._kept(text)
            calls.execute("tools.finish", claim | {"outcome": "succeeded", "output": kept})
        except StatehouseError as error:
            told = f"the effect happened, but recording it failed: {error}; reconcile('{claim['key']}', error.output)"
            raise AmbiguousEffect(told, claim["key"], output) from error
        if unkept:
            raise UnserializableValue(f"the effect happened, and its result is kept as None: {unkept}", output)
        return _json.decode(text)

    def _kept(self, text: str) -> Any:
        """What stands in the record of an effect for its result: that, or where its pieces are."""
        result = _json.decode(text)
        if len(text.encode()) <= _RECORD_BYTES and not _is_reference(result):
            return result
        name = new_id()
        for start in range(0, len(text), _PIECE):
            piece = text[start : start + _PIECE]
            self._commit(Put(_APART, f"{name}/{start // _PIECE:06}", piece, ttl=_APART_SECONDS))
        return {_REFERENCE: name}

    def _whole(self, output: Any) -> Any:
        """The result that stands in the record of an effect, or that it refers to."""
        if not _is_reference(output):
            return output
        pieces = scan(self._calls.view(timeline=MAIN), self._calls.options.namespace, _APART, f"{output[_REFERENCE]}/")
        return _json.decode("".join([piece.value for piece in pieces]))

    def _result(self, name: str, told: Fields) -> Any:
        key = told["key"]
        match told["status"]:
            case "succeeded":
                return self._whole(told["output"])
            case "failed":
                raise EffectFailed(str(told["error"]), key)
            case "ambiguous":
                raise AmbiguousEffect(f"the outcome of {name} is unknown; find out and reconcile('{key}', …)", key)
            case _:
                raise EffectUnderWay(f"{told['holder']} is still doing {name}", key)

    def get(self, key: str) -> dict[str, Any]:
        """What is known of an effect."""
        told = _json.decode(self._calls.query("tools.get", {"key": key}))
        return dict(told) | {"output": self._whole(told["output"])}

    def reconcile(self, key: str, output: Any = None, *, error: str | None = None, id: str | None = None) -> None:
        """Says what came of an effect that was ambiguous: it happened with this result, or with `error` that it did not."""
        kept = self._kept(_json.encode(output, "the result").decode())
        outcome = "succeeded" if error is None else "failed"
        told: Fields = {"key": key, "outcome": outcome, "output": kept, "error": error}
        self._calls.execute("tools.reconcile", told, id)


def _is_reference(output: Any) -> bool:
    return isinstance(output, dict) and output.keys() == {_REFERENCE}
