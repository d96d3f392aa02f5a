"""Stands in for the shop's database."""

from typing import NamedTuple


class Order(NamedTuple):
    item: str
    price: int


ORDERS = {
    "ada": {"A-100": Order("Desk lamp", 35), "A-101": Order("Headphones", 120), "A-102": Order("Monitor", 240)},
    "bob": {"B-200": Order("Kettle", 45), "B-201": Order("Office chair", 310)},
}
"""Each customer's orders, with prices in USD."""
