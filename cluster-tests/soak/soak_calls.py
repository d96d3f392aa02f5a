"""Measures the bytes that a guarded call outside any run stores, before anything expires."""

import uuid
from contextlib import ExitStack
from pathlib import Path

from soak_cluster import Clock, Node
from soak_tables import Tables, measure, print_tables
from statehouse import Client, House

FIRST_CALL_BYTES_MAX = 8_000
"""In a large store. A table below 256 MiB is compressed lightly, because it is compacted often."""
REPEAT_BYTES_MAX = 20
"""A repeat makes no commit, but the expiry of a lease may fall into the measurement."""

_CALLS = 1_000
_EARLIER_CALLS = 100
"""Every measurement must include one-time writes, such as each table's first file."""


def check_calls(home: Path, clock: Clock) -> bool:
    """Prints what first calls and their repeats add to each table, and returns whether both are within their limits."""
    node = Node("calls", home, clock)
    with ExitStack() as cleanup:
        cleanup.callback(node.stop, kill=True)
        node.start(node.member, "--init")
        node.await_ready()
        db = cleanup.enter_context(Client(node.api, namespace="payments", timeout=120))

        @House("support", client=db).guard(key="order")
        def refund(order: str, amount: int) -> str:
            return f"Refunded ${amount}."

        def refund_and_measure(orders: list[str]) -> tuple[Tables, Tables]:
            for order in orders:
                refund(order, 35)
            return measure(db, node), measure(db, node, as_large=True)

        orders = _new_orders(_CALLS)
        small_before, large_before = refund_and_measure(_new_orders(_EARLIER_CALLS))
        small_paid, large_paid = refund_and_measure(orders)
        small_repeated, _ = refund_and_measure(orders)
    _print("First calls in a small store", small_before, small_paid)
    first = _print("First calls, compressed as in a large store", large_before, large_paid)
    repeat = _print("Repeats", small_paid, small_repeated)
    print(f"\na first call adds {first:,.0f} bytes to a large store; the limit is {FIRST_CALL_BYTES_MAX:,}")
    return first <= FIRST_CALL_BYTES_MAX and repeat <= REPEAT_BYTES_MAX


def _new_orders(count: int) -> list[str]:
    return [uuid.uuid4().hex for _ in range(count)]


def _print(title: str, before: Tables, after: Tables) -> float:
    print(f"\n{title}: {_CALLS:,} of {(after.commits - before.commits) / _CALLS:.2f} commits each")
    return print_tables(before, after, _CALLS, "call")
