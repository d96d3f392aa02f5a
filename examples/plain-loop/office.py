"""The company's invoices and its bank, which is the file `bank.txt` in the working directory."""

import os
from pathlib import Path

MODEL = os.environ.get("MODEL", "gpt-4o-mini")
INVOICES = ("INV-1041", "INV-1042")
BANK = Path("bank.txt")
PARAMETERS = {
    "type": "object",
    "properties": {"invoice": {"type": "string"}, "amount": {"type": "integer"}},
    "required": ["invoice", "amount"],
}
TOOLS = [{"type": "function", "function": {"name": "pay", "description": "Pays an invoice.", "parameters": PARAMETERS}}]


def invoice_number(text: str) -> str:
    """Returns the number as our records spell it. A garbled number would otherwise be a new key, and a second payment."""
    number = text.strip().upper()
    if number not in INVOICES:
        raise LookupError(f"there is no invoice {text}")
    return number


def transfer(invoice: str, amount: int) -> str:
    with BANK.open("a") as bank:
        bank.write(f"{invoice} {amount}\n")
    return f"Paid {amount} for {invoice}."


def payments() -> list[str]:
    return BANK.read_text().splitlines() if BANK.exists() else []
