"""The invariant on reported totals: all reports agree with each other and with the model server's bill."""

from collections import Counter, defaultdict
from collections.abc import Iterator
from decimal import Decimal

from .billing import explains
from .logs import Logs, Record
from .terms import RESERVE, price_of

SOURCES = ("the overview", "statehousectl", "DuckDB")
_CALL_ENDS = ("llm_response", "llm_duplicate", "tool_result", "error")


def totals_match_the_bill(logs: Logs) -> Iterator[str]:
    """The reports have equal sums. Each recorded call is exported once, with the tokens and the price that were billed.

    A billed call without an event, such as one that a kill cut off, is accounted for as in `charges_match_the_bill`.
    """
    for unsettled in logs.store.of("unsettled"):
        yield from _unequal_sums(logs)
        yield from _miscounted_events(logs)
        yield from _differences_from_the_bill(logs)
        accounts, reserved = logs.store.of("account"), Decimal(unsettled["money"])
        # A reservation that has expired is no longer open, and stays unsettled.
        still_open = sum(account["reservations"] for account in accounts)
        if unsettled["calls"] < still_open or reserved != RESERVE * unsettled["calls"]:
            yield f"{unsettled['calls']} calls for {reserved} USD are unsettled, and {still_open} reservations are open"
        elif rest := _unreported_usd(logs):
            yield f"the charges differ from the totals and the unsettled calls by {rest} USD"


def _unreported_usd(logs: Logs) -> Decimal:
    """Returns the charges that are neither in the totals nor unsettled."""

    def total(type: str, member: str) -> Decimal:
        return sum((Decimal(record[member]) for record in logs.store.of(type)), Decimal())

    return total("account", "money") - total("exported", "cost_usd") - total("unsettled", "money")


def _unequal_sums(logs: Logs) -> Iterator[str]:
    values = defaultdict[tuple[str, str], dict[str, Decimal]](lambda: dict.fromkeys(SOURCES, Decimal()))
    for report in logs.store.of("sums"):
        for name, value in report["sums"].items():
            values[report["group"], name][report["source"]] = Decimal(value)
    for (group, name), reported in values.items():
        if len(set(reported.values())) > 1:
            yield f"{name} of {group}: " + ", ".join(f"{value} in {source}" for source, value in reported.items())


def _miscounted_events(logs: Logs) -> Iterator[str]:
    rows = Counter((row["session_id"], row["sequence"]) for row in logs.store.of("exported"))
    duplicated = set()
    payloads = {(event["session"], event["payload"].get("key")): event["payload"] for event in logs.store.of("event")}
    for event in logs.store.of("event"):
        count, key = rows[event["session"], event["sequence"]], event["payload"].get("key", "")
        if event["event"] == "llm_duplicate":
            duplicated.add((event["session"], key.partition("/duplicate/")[0]))
        # The copy of a duplicate is not exported. The sums show whether it really is one.
        is_copy = count == 0 and (event["session"], key.partition("/response/")[0]) in duplicated
        if count not in _expected_rows(event, payloads) and not is_copy:
            yield f"{event['session']}: event {event['sequence']} ({event['event']}) is exported {count} times"


def _expected_rows(event: Record, payloads: dict[tuple[str, str], Record]) -> set[int]:
    """A guarded function inside a tool of the same name is part of that call, unless its outcome is unknown."""
    if event["event"] not in _CALL_ENDS:
        return {0}
    payload = event["payload"]
    step = payload.get("key", "").removesuffix("/result").partition("/error/")[0]
    own, outer = (payloads.get((event["session"], f"{one}/called")) for one in (step, payload.get("parent")))
    if not (own and outer and all(own[name] == outer[name] for name in ("name", "agent"))):
        return {1}
    return {0, 1} if event["event"] == "error" else {0} if "ledger" in payload else {1}


def _differences_from_the_bill(logs: Logs) -> Iterator[str]:
    sessions = {job["job"]: job["session"] for job in logs.driver.of("job")}
    billed, priced = (defaultdict[str, Counter[tuple[int, Decimal]]](Counter) for _ in range(2))
    for response in logs.model.of("response"):
        tokens = sum(response["usage"].values())
        billed[sessions[response["job"]]][tokens, price_of(tokens)] += 1
    for row in filter(_is_priced, logs.store.of("exported")):
        priced[row["session_id"]][row["tokens_in"] + row["tokens_out"], Decimal(row["cost_usd"])] += 1
    for account in logs.store.of("account"):
        session = account["session"]
        bill, known = (Counter(price for _, price in calls[session].elements()) for calls in (billed, priced))
        if wrong := priced[session] - billed[session]:
            yield "{}: a call with {} tokens for {} USD is exported, and is not on the bill".format(
                session, *min(wrong)
            )
        elif not explains(bill, known, Decimal(account["money"])):
            yield f"{session}: the export and the bill do not add up to the charge of {account['money']} USD"


def _is_priced(row: Record) -> bool:
    """A failed call may be free, or be estimated at its reservation."""
    unpriced = RESERVE if row["cost_basis"] == "estimated" else 0
    return bool(row["kind"] == "model" and (row["status"] == "ok" or Decimal(row["cost_usd"]) != unpriced))
