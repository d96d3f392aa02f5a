"""Token usage and its price."""

import logging
from dataclasses import dataclass
from decimal import Decimal
from functools import cache
from importlib import import_module

_log = logging.getLogger("statehouse.runs")


@dataclass(frozen=True)
class Usage:
    """The tokens of one model call. `input` includes cached tokens, and `output` includes reasoning tokens."""

    input: int = 0
    output: int = 0
    cache_read: int = 0
    cache_write: int = 0
    reasoning: int = 0


def list_price(model: str, usage: Usage) -> Decimal | None:
    """Returns the list price in USD from the offline tables of `genai-prices`, or None if it is unknown.

    This is the default `price`. It needs the extra `statehouse-client[prices]`.
    """
    try:
        prices = import_module("genai_prices")
        tokens = prices.Usage(
            input_tokens=usage.input,
            output_tokens=usage.output,
            cache_read_tokens=usage.cache_read,
            cache_write_tokens=usage.cache_write,
        )
        return Decimal(prices.calc_price(tokens, model).total_price)
    except ImportError:
        _warn_once("costs are not recorded; install statehouse-client[prices] or pass price=")
    except (LookupError, ValueError):
        _warn_once(f"no list price for the model {model!r}, so its cost is not recorded; pass price=")
    return None


@cache
def _warn_once(message: str) -> None:
    _log.warning(message)
