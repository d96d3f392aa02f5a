"""The usage that a provider reports for a model call."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Literal

UNITS = {
    "input": "input_tokens",
    "output": "output_tokens",
    "cache_read": "cache_read_tokens",
    "cache_write": "cache_write_tokens",
    "reasoning": "output_reasoning_tokens",
}
"""The name in `genai-prices` of each token count."""


@dataclass(frozen=True)
class Usage:
    """The usage of one model call. `input` includes cached tokens, and `output` includes reasoning tokens."""

    input: int = 0
    output: int = 0
    cache_read: int = 0
    cache_write: int = 0
    reasoning: int = 0
    provider: str | None = None
    """The framework's name for the provider, such as `openai` or `bedrock`."""
    provider_url: str | None = None
    service_tier: str | None = None
    speed: str | None = None
    """`fast` for Anthropic's fast mode."""
    units: Mapping[str, float] = field(default_factory=dict, hash=False)
    """Further units by their names in `genai-prices`, such as `input_audio_tokens` and `web_searches`."""
    estimate: Literal["approximate", "lower_bound"] | None = None
    """Set if a billed unit is unknown. The cost is then an estimate; for a lower bound, at least the reservation."""

    @property
    def counts(self) -> dict[str, float]:
        """The units that are not zero, as they are recorded."""
        counts = {name: getattr(self, name) for name in UNITS} | dict(self.units)
        return {name: count for name, count in counts.items() if count}


@dataclass(frozen=True)
class Bill:
    """The usage of one provider call, and the model that responded."""

    model: str = ""
    usage: Usage = field(default_factory=Usage)
    cost: Any = None
    """The amount in USD that the provider or the framework reported."""
    is_partial: bool = False
    """Whether the response broke off, which makes the usage a lower bound."""
    is_final: bool = False
    """Whether the provider has reported the whole usage, even if its stream then ends in an error."""
    is_cached: bool = False
    """Whether a local cache answered."""
