"""Finds the runs that asked a person whether a call repeats another, and those that had a reason to."""

from collections import Counter, defaultdict
from collections.abc import Iterator
from itertools import combinations

from .logs import Logs

_Turn = tuple[str, int]


def no_needless_question(logs: Logs) -> Iterator[str]:
    """A run asks about a repetition only after a fault, a new mask or tool schema, or an unfinished turn."""
    for session, turn in sorted(_asking(logs) - _disturbed(logs)):
        yield f"{session}: turn {turn} asked whether a call repeats another, although nothing had gone wrong"


def count(logs: Logs) -> Counter[str]:
    """Counts the runs with and without a reason to ask, and those that did."""
    disturbed = len(_disturbed(logs))
    others = len(logs.driver.of("message")) - disturbed
    return Counter({"undisturbed runs": others, "disturbed runs": disturbed, "runs that asked": len(_asking(logs))})


def _asking(logs: Logs) -> set[_Turn]:
    turns, asking, start = {}, set(), _start_of_turn(logs)
    for record in logs.driver:
        if record["type"] == start:
            turns[record["session"]] = record["turn"]
        elif record["type"] == "question":
            asking.add((record["session"], turns[record["session"]]))
    return asking


def _disturbed(logs: Logs) -> set[_Turn]:
    driver = logs.driver
    if driver.of("disaster"):
        return {(message["session"], message["turn"]) for message in driver.of("message")}
    faulty = {fault["job"] for fault in driver.of("fault")}
    faulty |= {result["job"] for result in driver.of("result") if result["status"] not in ("answered", "paused")}
    setups: defaultdict[_Turn, set[tuple[bool, bool]]] = defaultdict(set)
    disturbed = set()
    for job in driver.of("job"):
        turn = job["session"], job["turn"]
        setups[turn].add((job["masks_email"], bool(job.get("has_currency"))))
        if job["job"] in faulty or len(setups[turn]) > 1:
            disturbed.add(turn)
    unfinished = [(end["session"], end["turn"]) for end in driver.of("end") if end["status"] != "answered"]
    starts = [(one["session"], one["turn"]) for one in driver.of(_start_of_turn(logs))]
    return disturbed | {turn for one, turn in combinations(starts, 2) if one[0] == turn[0] and one in unfinished}


def _start_of_turn(logs: Logs) -> str:
    """Returns the type of the record with which a turn starts. In a chat, its message may be sent much earlier."""
    return "turn" if any(start.get("is_chat") for start in logs.driver.of("start")) else "message"
