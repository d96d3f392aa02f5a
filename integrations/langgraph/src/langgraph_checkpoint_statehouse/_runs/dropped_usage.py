"""Estimates the billed units that LangChain's provider packages drop, from the request and the response's content."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from langchain_core.messages import BaseMessage

from statehouse.runs import Usage
from statehouse.runs.binding import member

_DEPTH_MAX = 8
_MEDIA_FIELDS = ("type", "mime_type", "url")
_WITH_SOUND = ("audio", "input_audio", "video", "data:audio", "data:video")


def with_estimates(usage: Usage, model: str, message: BaseMessage, request: Any) -> Usage:
    """Completes the usage of a message that lacks the provider's own. An unknown share counts at the higher rate."""
    blocks = () if isinstance(message.content, str) else message.content
    if any(_is_separate_step(block) for block in blocks if isinstance(block, Mapping)):
        return replace(usage, estimate="lower_bound")
    assumed: dict[str, float] = {}
    if usage.cache_write and any(one.get("ttl") == "1h" for one in _mappings(request)):
        assumed["cache_write_1h_tokens"] = usage.cache_write
    is_gemini = "gemini" in model
    if is_gemini and "image" in model:
        assumed["output_image_tokens"] = usage.output - usage.reasoning
    if is_gemini and any(map(_has_sound, _mappings(request))):
        assumed["input_audio_tokens"] = usage.input
    assumed = {unit: count for unit, count in assumed.items() if not usage.units.get(unit)}
    # An event stream keeps only the cache reads that Gemini's last chunk added.
    may_lack_cache = (
        usage.provider == "google_genai"
        and message.response_metadata.get("output_version") == "v1"
        and not usage.cache_read
    )
    if assumed or may_lack_cache:
        return replace(usage, units={**usage.units, **assumed}, estimate="approximate")
    return usage


def _is_separate_step(block: Mapping[str, Any]) -> bool:
    """Recognizes the steps that Anthropic bills only in `usage.iterations`. OpenAI's compaction item has an id."""
    kind = member(block, "value", "type") or block.get("type")
    if kind in ("server_tool_use", "server_tool_call"):
        return block.get("name") == "advisor"
    return kind in ("compaction", "fallback") and not (block.get("id") or member(block, "value", "id"))


def _has_sound(block: Mapping[str, Any]) -> bool:
    return any(isinstance(value := block.get(name), str) and value.startswith(_WITH_SOUND) for name in _MEDIA_FIELDS)


def _mappings(value: Any, depth: int = _DEPTH_MAX) -> Iterator[Mapping[str, Any]]:
    if isinstance(value, BaseMessage):
        value = value.content
    if isinstance(value, Mapping):
        yield value
        value = list(value.values())
    if depth and isinstance(value, list | tuple):
        for one in value:
            yield from _mappings(one, depth - 1)
