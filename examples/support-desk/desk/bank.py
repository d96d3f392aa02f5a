"""Stands in for a payment provider. It does not deduplicate: every request pays."""

import os
import sqlite3
import time
from contextlib import closing
from typing import Any


def pay(order: str, amount: int) -> None:
    """Moves the money, and responds after BANK_DELAY seconds. A worker that dies meanwhile misses the response."""
    _execute("INSERT INTO payments VALUES (?, ?)", order, amount)
    print(f"Bank: process {os.getpid()} paid ${amount} for {order}", flush=True)
    time.sleep(float(os.getenv("BANK_DELAY", "0")))


def payments(order: str) -> list[int]:
    """Returns the amounts that were paid for an order."""
    return [amount for (amount,) in _execute("SELECT amount FROM payments WHERE order_id = ?", order)]


def _execute(statement: str, *values: object) -> list[Any]:
    with closing(sqlite3.connect(os.getenv("BANK_FILE", "bank.db"), isolation_level=None, timeout=30)) as connection:
        connection.execute("CREATE TABLE IF NOT EXISTS payments (order_id TEXT, amount INTEGER)")
        return connection.execute(statement, values).fetchall()
