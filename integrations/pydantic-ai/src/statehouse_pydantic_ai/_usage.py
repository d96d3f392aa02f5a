"""Reads the usage of a model call from Pydantic AI's response."""

from dataclasses import replace

from pydantic_ai import messages as ai
from statehouse.runs import Usage
from statehouse.runs.binding import Bill, with_provider_usage

_TOKENS = ("input_tokens", "output_tokens", "cache_read_tokens", "cache_write_tokens", "output_reasoning_tokens")
_NOT_UNITS = (*_TOKENS, "details", "cost", "unmeasured_requests")


def bill_of(response: ai.ModelResponse) -> Bill:
    """Returns the usage of a response. Pydantic AI names its units as `genai-prices` does."""
    usage, details = response.usage, response.provider_details or {}
    counted = Usage(
        usage.input_tokens,
        usage.output_tokens,
        usage.cache_read_tokens,
        usage.cache_write_tokens,
        usage.output_reasoning_tokens or usage.details.get("reasoning_tokens", 0),
        provider=response.pricing_provider or response.provider_name,
        provider_url=None if response.pricing_provider else response.provider_url,
        service_tier=details.get("service_tier"),
        speed=details.get("speed"),
        units={
            name: one for name, one in vars(usage).items() if name not in _NOT_UNITS and isinstance(one, int | float)
        },
    )
    completed = _with_omitted(counted, response)
    # The framework's cost may be the list price of its own counts.
    cost = usage.cost if completed == counted else None
    is_partial = response.state in ("incomplete", "interrupted")
    bill = Bill(response.model_name or "", completed, cost, is_partial=is_partial, is_final=not is_partial)
    reported = {name: details.get(name) for name in ("cost", "is_byok")}
    ticks = usage.details.get("cost_in_usd_ticks", details.get("cost_in_usd_ticks"))
    return with_provider_usage(bill, reported | {"cost_details": details, "cost_in_usd_ticks": ticks})


def _with_omitted(usage: Usage, response: ai.ModelResponse) -> Usage:
    """Adds the tokens of Anthropic's advisor and of xAI's reasoning, where the framework's counts omit them."""
    details = response.usage.details
    if details.get("advisor_iterations"):
        sent, received = details.get("advisor_input_tokens", 0), details.get("advisor_output_tokens", 0)
        return replace(usage, input=usage.input + sent, output=usage.output + received, estimate="lower_bound")
    if usage.reasoning > usage.output:
        return replace(usage, output=usage.output + usage.reasoning)
    # The framework adds the reasoning only at xAI's own host, and drops the total that shows whether it is included.
    is_at_xai = usage.provider in ("xai", "x-ai") or (usage.provider_url or "").startswith("https://api.x.ai")
    if usage.reasoning and (response.model_name or "").startswith("grok") and not is_at_xai:
        return replace(usage, output=usage.output + usage.reasoning, estimate="approximate")
    return usage
