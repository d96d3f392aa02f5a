"""Reads what a provider has billed from its error."""

from collections.abc import Iterator

from .._common.usage import Bill
from .provider_usage import member, provider_bill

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
    return next((provider_bill(one) for one in completions if member(one, "usage")), None)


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
