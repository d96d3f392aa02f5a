"""Decides which requests are recorded, passed on or refused. An unknown endpoint may cost money, so it is refused."""

import re

from .._guards.guard import GuardError
from .api import Api
from .chat_api import CHAT
from .messages_api import MESSAGES
from .responses_api import RESPONSES

_RECORDED = {
    "/chat/completions": CHAT,
    "/responses": RESPONSES,
    "/responses/compact": RESPONSES,
    "/v1/messages": MESSAGES,
}
_WITHOUT_MODEL = re.compile(
    r"(/v1)?/(files|uploads|conversations|vector_stores|containers|skills|moderations|chat/completions)(/.*)?"
    r"|.*/(count_tokens|input_tokens|cancel)"
)


def api_of(method: str, path: str) -> Api | None:
    """Returns the API of a model call, or None if the request calls no model. `path` is relative to the base URL."""
    if method != "POST":
        return None
    api = next((api for suffix, api in _RECORDED.items() if path.rstrip("/").endswith(suffix)), None)
    if api is None and not _WITHOUT_MODEL.fullmatch(path):
        raise refusal(f"POST {path}")
    return api


def refusal(what: str) -> GuardError:
    return GuardError(f"a wrapped client cannot record or charge {what}; use the unwrapped client, outside the budgets")
