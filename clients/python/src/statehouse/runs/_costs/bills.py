"""Reads what a provider has billed from its response or its error."""

from collections.abc import Iterator, Mapping
from typing import Any

from .._common.usage import Bill, Usage

_CAUSES_MAX = 16
_UNSENT = frozenset(
    {
        *("ConnectionRefusedError", "gaierror", "SSLCertVerificationError"),
        *("ConnectError", "ConnectTimeout", "PoolTimeout", "UnsupportedProtocol", "InvalidURL"),  # httpx
        *("ClientConnectorError", "ConnectionTimeoutError"),  # aiohttp
        *("EndpointConnectionError", "ConnectTimeoutError", "NoCredentialsError", "ParamValidationError"),  # botocore
        "UserError",  # a setting that OpenAI Agents or Pydantic AI cannot send
        "PydanticSerializationError",
        "NotSent",
    }
)
"""The errors that precede a request. They are named, since their libraries may not be installed."""


class NotSent(Exception):
    """A model call was canceled before it reached the provider."""


def may_be_billed(error: BaseException) -> bool:
    """Returns False if an error proves that the provider did no work."""
    for cause in _causes(error):
        if status := _status(cause):
            return not ((400 <= status < 500 and status not in (408, 499)) or status in (503, 529))
        if any(kind.__name__ in _UNSENT for kind in type(cause).__mro__):
            return False
    return True


def bill_in(error: BaseException) -> Bill | None:
    """Returns the bill of a truncated or filtered response that OpenAI's client has attached to its error."""
    completions = (member(cause, "completion") for cause in _causes(error))
    return next((openai_bill(one) for one in completions if member(one, "usage")), None)


def openai_bill(response: Any) -> Bill:
    """Reads a response, as an object or a dict, in the format of OpenAI's Chat Completions or Responses API."""
    usage = member(response, "usage")
    sent = member(usage, "input_tokens_details") or member(usage, "prompt_tokens_details")
    received = member(usage, "output_tokens_details") or member(usage, "completion_tokens_details")
    units = hosted_tool_units(member(response, "output") or ())
    for kind in ("audio", "image", "video"):
        units[f"input_{kind}_tokens"] = member(sent, f"{kind}_tokens") or 0
        units[f"output_{kind}_tokens"] = member(received, f"{kind}_tokens") or 0
    # LiteLLM passes these on from Anthropic.
    units["cache_write_1h_tokens"] = member(sent, "cache_creation_token_details", "ephemeral_1h_input_tokens") or 0
    units["web_searches"] += member(usage, "server_tool_use", "web_search_requests") or 0
    counted = Usage(
        member(usage, "input_tokens") or member(usage, "prompt_tokens") or 0,
        member(usage, "output_tokens") or member(usage, "completion_tokens") or 0,
        member(sent, "cached_tokens") or 0,
        member(sent, "cache_write_tokens") or member(usage, "cache_creation_input_tokens") or 0,
        member(received, "reasoning_tokens") or 0,
        service_tier=member(response, "service_tier"),
        units=units,
    )
    return Bill(member(response, "model") or "", counted, member(usage, "cost"))


def hosted_tool_units(items: Any) -> dict[str, float]:
    """Counts the billed searches among the output items of OpenAI's Responses API. Opening a page is free."""
    kinds = [member(one, "type") for one in items if member(one, "action", "type") in (None, "search")]
    return {"web_searches": kinds.count("web_search_call"), "storage_searches": kinds.count("file_search_call")}


def member(value: Any, *path: str) -> Any:
    """Follows attributes or keys, and returns None if one is missing."""
    for name in path:
        value = value.get(name) if isinstance(value, Mapping) else getattr(value, name, None)
    return value


def _causes(error: BaseException) -> Iterator[BaseException]:
    """Leaves out `__context__`, which in a fallback is the error of another call."""
    for _ in range(_CAUSES_MAX):
        yield error
        cause = error.__cause__ or getattr(error, "reason", None)
        if not isinstance(cause, BaseException):
            return
        error = cause


def _status(error: BaseException) -> int | None:
    paths = ("status_code", "status", "code", "response.status_code", "response.ResponseMetadata.HTTPStatusCode")
    values = (member(error, *path.split(".")) for path in paths)
    return next((one for one in values if isinstance(one, int) and 200 <= one < 600), None)
