"""Reads the usage of a model call from LangChain's message."""

from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from langchain_core.messages import BaseMessage

from statehouse.runs import Usage
from statehouse.runs.binding import Bill, hosted_tool_units, member

_URLS = ("openai_api_base", "azure_endpoint", "anthropic_api_url", "base_url", "api_base", "endpoint_url")


def bill_of(message: BaseMessage, model: Any = None) -> Bill:
    """Returns the bill of a response. The chat model, if it is known, tells the provider."""
    usage, about = member(message, "usage_metadata") or {}, message.response_metadata
    sent, received = usage.get("input_token_details") or {}, usage.get("output_token_details") or {}
    raw = about.get("token_usage") or about.get("usage")
    units = hosted_tool_units(message.content if isinstance(message.content, list) else ())
    units["web_searches"] = units["web_searches"] or _searches(message, raw)
    units["cache_write_1h_tokens"] = _total(sent, "ephemeral_1h_input_tokens")
    for kind in ("audio", "image", "video"):
        units |= {f"input_{kind}_tokens": _total(sent, kind), f"output_{kind}_tokens": _total(received, kind)}
    counted = Usage(
        usage.get("input_tokens") or 0,
        usage.get("output_tokens") or 0,
        _total(sent, "cache_read"),
        # Anthropic's cache writes are reported either as a total or by their lifetime.
        _total(sent, "cache_creation") or _total(sent, "_input_tokens"),
        _total(received, "reasoning"),
        provider=_provider(model, about.get("model_provider")),
        provider_url=next((url for name in _URLS if isinstance(url := member(model, name), str)), None),
        service_tier=about.get("service_tier") or member(raw, "service_tier"),
        speed=member(raw, "speed"),
        units=units,
    )
    costs = (usage.get("total_cost"), about.get("cost"), member(raw, "cost"))
    cost = next((one for one in costs if one is not None), None)
    # LangChain marks a cache hit with a total cost of zero.
    return Bill(about.get("model_name") or about.get("model") or "", counted, cost, is_cached=costs[0] == 0)


def _provider(model: Any, reported: str | None) -> str | None:
    """The subclasses of OpenAI's and Anthropic's models, such as Azure's, report the name of their base class."""
    if reported in (None, "openai", "anthropic"):
        with suppress(Exception):
            return str(model._get_ls_params()["ls_provider"])
    return reported


def _searches(message: BaseMessage, raw: Any) -> int:
    if (reported := member(raw, "server_tool_use", "web_search_requests")) is not None:
        return int(reported)
    queries = member(message.response_metadata, "grounding_metadata", "web_search_queries") or ()
    blocks = message.content if isinstance(message.content, list) else ()
    calls = (one for one in blocks if member(one, "type") in ("server_tool_use", "server_tool_call"))
    return len(queries) or sum(member(one, "name") == "web_search" for one in calls)


def _total(details: Mapping[str, int | None], suffix: str) -> int:
    """Sums over service tiers, which prefix the names."""
    return sum(count or 0 for name, count in details.items() if name.endswith(suffix))
