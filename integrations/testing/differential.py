"""Runs random sequences of operations on an adapter and on the framework's own store, and compares every result.

The sequences are the same in every run. STATEHOUSE_TEST_SEED selects others, and STATEHOUSE_TEST_EXAMPLES sets their number.
Shrinking takes minutes against a real node, so a failure is shrunk only if the seed is given (the default is 1).
"""

import asyncio
import copy
import hashlib
import itertools
import os
from collections.abc import Awaitable, Callable, Sequence
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest
from hypothesis import HealthCheck, Phase, configuration, given, seed, settings
from hypothesis import strategies as st
from statehouse import AsyncClient

configuration.set_hypothesis_home_dir(Path(__file__).resolve().parents[2] / "target" / "hypothesis")

Step = tuple[Any, ...]
"""The name of a driver's method, and its arguments."""

RUNS = [pytest.param(4, id="short"), pytest.param(40, id="long", marks=pytest.mark.long)]
"""The numbers of sequences for the default layer and the cluster layer."""

LARGE = "x" * 1_100_000
"""Larger than a value that the server stores inline."""

ODD_NAMES = ["a", "a/b", "@a", "%40a", "ü 🙂", ""]
ODD_TEXTS = ["", "\0", "cut \ud83d", "\\ud83d", '"\u2028🙂']

texts = st.one_of(st.text(max_size=6), st.sampled_from(ODD_TEXTS))
contents = st.one_of(texts, texts.map(str.upper), st.integers(0, 2).map(lambda n: LARGE if n == 2 else "x" * n))
"""Texts of which about one in ten is large."""


def json_values(*, finite: bool = False) -> st.SearchStrategy[Any]:
    """Values that `json.dumps` accepts, including the edge cases of JSON."""
    floats = st.floats(allow_nan=not finite, allow_infinity=not finite)
    odd = st.sampled_from([2**64, -(2**80), -0.0, 1.0, *([] if finite else [float("nan"), float("-inf")])])
    names = st.sampled_from(["a", "b", "", "a/~1", "$json", "$large", "ü"])
    return st.recursive(
        st.none() | st.booleans() | st.integers() | floats | odd | texts,
        lambda parts: st.lists(parts, max_size=3) | st.dictionaries(names, parts, max_size=3),
        max_leaves=5,
    )


def step(name: str, *arguments: st.SearchStrategy[Any]) -> st.SearchStrategy[Step]:
    """A call of the driver's method `name`."""
    return st.tuples(st.just(name), *arguments)


def check(
    address: str,
    namespace: str,
    examples: int,
    steps: Sequence[st.SearchStrategy[Step]],
    drivers: Callable[[AsyncClient, str], tuple[object, object]],
) -> None:
    """Checks that two drivers agree. `drivers` returns the reference's and the adapter's, given a client and a namespace.

    A driver has an async method per step, and `observe`, which returns the whole state at the end.
    """
    client, loop, numbers = AsyncClient(address), asyncio.new_event_loop(), itertools.count()

    async def compare(sequence: list[Step]) -> None:
        reference, adapter = drivers(client, f"{namespace}-{next(numbers)}")
        for index, (name, *arguments) in enumerate([*sequence, ("observe",)]):
            expected = await _outcome(getattr(reference, name), arguments)
            actual = await _outcome(getattr(adapter, name), arguments)
            assert actual == expected, f"step {index}: {name}"

    @seed(int(os.environ.get("STATEHOUSE_TEST_SEED", "1")))
    @settings(
        max_examples=int(os.environ.get("STATEHOUSE_TEST_EXAMPLES", examples)),
        database=None,
        phases=[Phase.generate, Phase.shrink] if "STATEHOUSE_TEST_SEED" in os.environ else [Phase.generate],
        deadline=None,
        suppress_health_check=list(HealthCheck),
        report_multiple_bugs=False,
    )
    @given(st.lists(st.one_of(steps), min_size=15, max_size=30))
    def agree(sequence: list[Step]) -> None:
        loop.run_until_complete(compare(sequence))

    try:
        agree()
    finally:
        loop.run_until_complete(client.close())
        loop.close()


async def _outcome(method: Callable[..., Awaitable[Any]], arguments: list[Any]) -> Any:
    """Any exception fails the test, so a driver returns the ones that it expects as values."""
    return comparable(await method(*copy.deepcopy(arguments)))


def comparable(value: Any) -> Any:
    """Returns a form in which NaN equals NaN, 1 differs from 1.0 and True, and long texts are hashes."""
    if isinstance(value, dict):
        return {name: comparable(part) for name, part in value.items()}
    if isinstance(value, list | tuple):
        return [comparable(part) for part in value]
    text = value.isoformat() if isinstance(value, datetime) else ascii(value)
    return text if len(text) < 200 else hashlib.sha256(text.encode()).hexdigest()
