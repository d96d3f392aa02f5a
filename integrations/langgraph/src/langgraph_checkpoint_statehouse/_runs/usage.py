"""Reads the usage of a model call from LangChain's message."""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any

from langchain_core.messages import BaseMessage

from statehouse.runs import Usage
from statehouse.runs.binding import Bill, hosted_tool_units, member, with_provider_usage

from .dropped_usage import with_estimates

_URLS = ("openai_api_base", "azure_endpoint", "anthropic_api_url", "base_url", "api_base", "endpoint_url")
_COSTS = ("cost", "cost_details", "is_byok")


def bill_of(message: BaseMessage, model: Any = None, prompt: Any = None, options: Any = None) -> Bill:
    """Returns the bill of a response. The chat model and the request, if they are known, supply what it lacks."""
    usage, about = member(message, "usage_metadata") or {}, message.response_metadata
    raw = about.get("token_usage") or about.get("usage")
    settings = {**(member(model, "model_kwargs") or {}), **(options or {})}
    units = hosted_tool_units(message.content if isinstance(message.content, list) else ())
    if member(raw, "server_tool_use", "web_search_requests") is None:
        units["web_searches"] = units["web_searches"] or _searches(message)
    known = Usage(
        provider=_provider(model, about.get("model_provider")),
        provider_url=next((url for name in _URLS if isinstance(url := member(model, name), str)), None),
        service_tier=about.get("service_tier"),
        speed=settings.get("speed") or member(model, "speed"),
        units=units,
    )
    # LangChain marks a cache hit with a total cost of zero.
    cost = usage.get("total_cost")
    bill = Bill(about.get("model_name") or about.get("model") or "", known, cost, is_cached=cost == 0)
    bill = with_provider_usage(bill, _in_openai_format(usage) | {name: about.get(name) for name in _COSTS})
    if raw:
        return with_provider_usage(bill, raw)
    name = str(bill.model or member(model, "model"))
    return replace(bill, usage=with_estimates(bill.usage, name, message, [prompt, settings]))


def _in_openai_format(usage: Mapping[str, Any]) -> dict[str, Any]:
    sent, received = usage.get("input_token_details") or {}, usage.get("output_token_details") or {}
    media = ("audio", "image", "video")
    return {
        "prompt_tokens": usage.get("input_tokens") or 0,
        "completion_tokens": usage.get("output_tokens"),
        "total_tokens": usage.get("total_tokens"),
        "prompt_tokens_details": {
            "cached_tokens": _total(sent, "cache_read"),
            # Anthropic's cache writes are reported either as a total or by their lifetime.
            "cache_write_tokens": _total(sent, "cache_creation") or _total(sent, "_input_tokens"),
            "cache_creation_token_details": sent,
            **{f"{kind}_tokens": _total(sent, kind) for kind in media},
        },
        "completion_tokens_details": {f"{kind}_tokens": _total(received, kind) for kind in (*media, "reasoning")},
    }


def _provider(model: Any, reported: str | None) -> str | None:
    """The subclasses of OpenAI's and Anthropic's models, such as Azure's, report the name of their base class."""
    if reported in (None, "openai", "anthropic"):
        with suppress(Exception):
            return str(model._get_ls_params()["ls_provider"])
    return reported


def _searches(message: BaseMessage) -> int:
    queries = member(message.response_metadata, "grounding_metadata", "web_search_queries") or ()
    blocks = message.content if isinstance(message.content, list) else ()
    calls = (one for one in blocks if member(one, "type") in ("server_tool_use", "server_tool_call"))
    actions = (member(one, "args", "type") for one in calls if member(one, "name") == "web_search")
    return len(queries) or sum(action in (None, "search") for action in actions)


def _total(details: Mapping[str, int | None], suffix: str) -> int:
    """Sums over service tiers, which prefix the names."""
    return sum(count or 0 for name, count in details.items() if name.endswith(suffix))
