"""A mock bank. It does not deduplicate, so a repeated transfer pays twice."""

import sqlite3
import sys
from contextlib import closing


def transfer(user: str, invoice: str, amount: int) -> int:
    """Pays an invoice, and returns the payment's number."""
    (number,) = _query("INSERT INTO payments VALUES (?, ?, ?) RETURNING rowid", user, invoice, amount)
    print(f"Bank: payment {number}, {amount} USD from {user} for {invoice}", file=sys.stderr)
    return number


def find(user: str, invoice: str) -> list[int]:
    """Returns the numbers of an invoice's payments."""
    return _query("SELECT rowid FROM payments WHERE user = ? AND invoice = ?", user, invoice)


def _query(statement: str, *values: object) -> list[int]:
    with closing(sqlite3.connect("bank.db")) as connection, connection:
        connection.execute("CREATE TABLE IF NOT EXISTS payments (user, invoice, amount)")
        return [number for (number,) in connection.execute(statement, values)]
