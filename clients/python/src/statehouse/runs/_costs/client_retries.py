"""Charges the requests that OpenAI's and Anthropic's clients retry by themselves, as they do by default."""

import sys
from collections.abc import Callable
from functools import cache, wraps
from typing import Any

from .._common.threads import offload
from .bills import NotSent, may_be_billed
from .meter import current_metering

_CLIENT_MODULES = ("openai._base_client", "anthropic._base_client", "groq._base_client")
_BACKOFF = "_sleep_for_retry"


class RetriedResponse(Exception):
    """An error response that a provider's client retries without raising."""

    def __init__(self, status_code: int) -> None:
        super().__init__(f"HTTP {status_code}")
        self.status_code = status_code


def follow_client_retries() -> None:
    """Extends the clients that the application has imported. Outside recorded model calls, they behave as before."""
    for name in _CLIENT_MODULES:
        if hasattr(getattr(sys.modules.get(name), "AsyncAPIClient", None), _BACKOFF):
            _extend(name)


@cache
def _extend(name: str) -> None:
    for kind, hook in (("SyncAPIClient", _charging), ("AsyncAPIClient", _acharging)):
        client = getattr(sys.modules[name], kind)
        # Two threads may get here at once.
        if not hasattr(backoff := getattr(client, _BACKOFF), "__wrapped__"):
            setattr(client, _BACKOFF, wraps(backoff)(hook(backoff)))


def _charging(backoff: Any) -> Any:
    def sleep(*arguments: Any, **options: Any) -> None:
        renewal = _renewal(options.get("response"))
        backoff(*arguments, **options)
        if renewal:
            renewal[0]()

    return sleep


def _acharging(backoff: Any) -> Any:
    async def sleep(*arguments: Any, **options: Any) -> None:
        renewal = _renewal(options.get("response"))
        await backoff(*arguments, **options)
        if renewal:
            await offload(*renewal)

    return sleep


def _renewal(response: Any) -> tuple[Callable[[], None], Callable[[None], None]] | None:
    """Returns the work that charges the failed request and reserves for its retry, and the work that undoes the latter.

    Returns None if the request was free, so that the retry keeps its reservation.
    """
    metering = current_metering()
    meter, charge = metering.meter, metering.charge
    error = sys.exc_info()[1] if response is None else RetriedResponse(response.status_code)
    if not (meter and charge and meter.applies and error and may_be_billed(error)):
        return None
    meter.end(charge, None, error)
    metering.charge = None

    def renew() -> None:
        metering.charge = meter.add(charge.model)

    def abandon(_: None) -> None:
        if metering.charge and meter.end(metering.charge, None, NotSent()):
            meter.settle_late(metering.charge)

    return renew, abandon
