"""The invariants on money spent for model calls. They compare the store with the model server's bill."""

from collections import Counter, defaultdict
from collections.abc import Iterator
from decimal import Decimal

from .logs import Logs
from .terms import RESERVE, SPENDER, price_of


def charges_match_the_bill(logs: Logs) -> Iterator[str]:
    """A completed call is charged its price, and any other that was billed its price or its whole reservation."""
    bills, events = _bills(logs, "session"), logs.store.of("event")
    for charge in logs.store.of("charge"):
        session, charged = charge["session"], Decimal(charge["money"])
        billed = Counter(bills[session])
        completed = Counter(
            Decimal(event["cost"])
            for event in events
            if (event["session"], event["event"]) == (session, "llm_response")
        )
        if wrong := completed - billed:
            yield f"{session}: a response is recorded at {min(wrong)} USD, which is not on the bill"
        elif not explains(billed, completed, charged):
            yield f"{session}: {billed.total()} calls were billed {sum(bills[session])} USD, and charged {charged}"


def no_budget_exceeded(logs: Logs) -> Iterator[str]:
    """The user whose budget runs out is never billed more than its limit."""
    billed = sum(_bills(logs, "user")[SPENDER])
    for budget in logs.driver.of("budget"):
        if billed > Decimal(budget["money"]):
            yield f"{SPENDER} was billed {billed} USD under a budget of {budget['money']}"


def explains(billed: Counter[Decimal], completed: Counter[Decimal], charged: Decimal) -> bool:
    """Returns whether a charge is the price of each completed call, plus the price or the reservation of each other."""
    possible = {sum(completed.elements(), Decimal())}
    for price in (billed - completed).elements():
        possible = {total + amount for total in possible for amount in (price, RESERVE)}
    # A worker may also die between its reservation and its request.
    return any(charged >= total and (charged - total) % RESERVE == 0 for total in possible)


def _bills(logs: Logs, by: str) -> defaultdict[str, list[Decimal]]:
    payers = {job["job"]: job[by] for job in logs.driver.of("job")}
    bills = defaultdict(list)
    for response in logs.model.of("response"):
        bills[payers[response["job"]]].append(price_of(sum(response["usage"].values())))
    return bills
