"""The list price of a model call."""

from contextlib import suppress
from decimal import Decimal
from importlib import import_module
from types import SimpleNamespace

from .._common.hints import warn_once
from .._common.usage import UNITS, Usage


def list_price(model: str, usage: Usage) -> Decimal | None:
    """Returns the list price in USD from the offline tables of `genai-prices`, or None if it is unknown.

    This is the default `price`. It needs the extra `statehouse-client[prices]`.
    """
    try:
        prices = import_module("genai_prices")
    except ImportError:
        warn_once("list prices are unavailable; install statehouse-client[prices] or pass price=")
        return None
    # Unlike the library's own class, this does not warn of units that it has no name for.
    units = SimpleNamespace(**_units(usage))
    context = {"service_tier": usage.service_tier, "speed": usage.speed}
    # Many providers are reached through OpenAI's client, so the URL says more than the name.
    given = {"provider_api_url": usage.provider_url, "provider_id": usage.provider}
    name = model.removeprefix("models/")
    places = [(name, {key: value}) for key, value in given.items() if value]
    # Gateways name a model after its maker, as in `openai/gpt-5`.
    maker, _, rest = name.partition("/")
    for listed, provider in [*places, (name, {}), *([(rest, {"provider_id": maker})] if rest else [])]:
        with suppress(LookupError, ValueError):
            price = prices.calc_price(units, listed, price_context=context, **provider)
            return Decimal(price.total_price)
    warn_once(f"no list price for the model {model!r}, so its cost is unknown; pass price=")
    return None


def _units(usage: Usage) -> dict[str, float]:
    """The library requires the overlap of cached and media tokens. If none is reported, text is cached first."""
    units: dict[str, float] = {"input_tokens": 0, "output_tokens": 0}
    units |= {UNITS.get(name, name): count for name, count in usage.counts.items()}
    media = {kind: units.get(f"input_{kind}_tokens", 0) for kind in ("image", "video", "audio")}
    cached = usage.cache_read - (usage.input - sum(media.values()))
    for kind, count in media.items():
        if count and usage.cache_read:
            cached -= units.setdefault(f"cache_{kind}_read_tokens", min(max(cached, 0), count))
    return units
