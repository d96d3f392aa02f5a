"""Makes a copy of a provider's client whose model calls are recorded. It changes no class, and not the original."""

from collections.abc import Mapping
from functools import partial
from inspect import iscoroutinefunction
from typing import Any, NoReturn

from .._core.settings import StepRecorder
from .._costs.provider_usage import member
from .call import Wrapping
from .endpoints import refusal
from .http import AsyncProxy, Proxy, SyncProxy, sdk_request

_SDKS = ("openai", "anthropic")
_WEBSOCKETS = ("realtime", "live", "responses.connect", "beta.realtime", "beta.responses.connect")
"""The members of OpenAI's client that reach a model without its HTTP client."""


def wrap_client(recorder: StepRecorder, client: Any, labels: Mapping[str, str] | None) -> Any:
    packages = [kind.__module__.partition(".")[0] for kind in type(client).__mro__]
    provider = next((one for one in _SDKS if one in packages), None)
    if provider is None or not hasattr(_http_client(client), "send"):
        raise TypeError(f"client is a {type(client).__name__}; it must be a client of the openai or anthropic package")
    return _copy(Wrapping(recorder, labels, provider), client)


def _http_client(client: Any) -> Any:
    """The SDKs take an HTTP client as an option, but have no public getter for it."""
    return getattr(client, "_client", None)


def _copy(wrapping: Wrapping, client: Any, /, *, http_client: Any = None, **options: Any) -> Any:
    inner = http_client or _http_client(client)
    is_async = iscoroutinefunction(client.close)
    kind = AsyncProxy if is_async else SyncProxy
    proxy: Proxy = kind(inner.inner if isinstance(inner, Proxy) else inner, wrapping, lambda: copy.base_url)
    copy: Any = type(client).copy(client, http_client=proxy, **options)
    if _http_client(copy) is not proxy:
        raise refusal(f"the calls of {type(client).__name__}, whose copy ignores http_client")
    if member(copy, "workload_identity", "type") == "x509":
        raise refusal("calls with an X.509 workload identity")
    copy.copy = copy.with_options = partial(_copy, wrapping, copy)
    copy.request = partial(_arequest if is_async else _request, copy.request)
    for path in _WEBSOCKETS if wrapping.provider == "openai" else ():
        *owners, name = path.split(".")
        owner = member(copy, *owners)
        if hasattr(type(owner), name):
            setattr(owner, name, _Refused(path))
    return copy


def _request(request: Any, /, *arguments: Any, **options: Any) -> Any:
    with sdk_request():
        return request(*arguments, **options)


async def _arequest(request: Any, /, *arguments: Any, **options: Any) -> Any:
    with sdk_request():
        return await request(*arguments, **options)


class _Refused:
    """Replaces a method, or a resource with all of its methods."""

    def __init__(self, path: str) -> None:
        self._path = path

    def __getattr__(self, name: str) -> "_Refused":
        if name.startswith("_"):
            raise AttributeError(name)
        return _Refused(f"{self._path}.{name}")

    def __call__(self, *arguments: Any, **options: Any) -> NoReturn:
        raise refusal(self._path)
