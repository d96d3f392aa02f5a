"""A write whose answer is lost and whose repetition is refused, as by a proxy: what became of it is found out, or can be."""

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from decimal import Decimal
from typing import Any

import pytest
from proxy import Fate, proxy

from statehouse import (
    AmbiguousEffect,
    Client,
    DeletePrefix,
    OutcomeUnknown,
    Put,
    QuotaExceeded,
    Refused,
    Retry,
    StatehouseError,
    new_id,
)


@contextmanager
def badly(db: Client, *fates: Fate) -> Iterator[Client]:
    """The client of a proxy by which the first calls fare so."""
    with proxy(db.options.addresses[0], *fates) as address:
        # However busy the machine is, each call has one try for each scripted outcome.
        with Client(address, namespace=db.options.namespace, timeout=60, retry=Retry(try_timeout=60)) as other:
            yield other


def doubt(call: Callable[[], Any]) -> str:
    """The id of a call that ends in doubt."""
    with pytest.raises(OutcomeUnknown, match=r"; the same call with id='.*' returns its outcome$") as raised:
        call()
    assert isinstance(raised.value.__cause__, Refused)
    return raised.value.id


def test_a_commit_that_was_applied_is_answered_in_full(db: Client) -> None:
    db.put("ada", "draft/1", 1)
    with badly(db, "lost", "refused") as other:
        done = other.commit(DeletePrefix("ada", "draft/"))
    assert (done.replayed, done.commit_ts) == (True, db.get("ada", "draft/1").commit_ts)
    assert [(one.key, one.version) for one in done.deleted] == [("draft/1", 2)]


def test_a_commit_that_was_not_applied_is_refused(db: Client) -> None:
    with badly(db, "dropped", "refused") as other:
        with pytest.raises(Refused, match="lets nobody through"):
            other.put("ada", "plan", 1)
    assert db.get("ada", "plan").version == 0


def test_a_large_commit_in_doubt_is_repeated_when_its_parts_are_there(db: Client) -> None:
    with badly(db, "dropped") as other:
        assert not other.put("ada", "plan", "x" * 1_500_000).replayed
    assert db.get("ada", "plan").version == 1


def test_a_large_commit_in_doubt_is_aborted_before_it_is_called_refused(db: Client) -> None:
    """Whoever sends its parts later would else make an earlier try succeed."""
    id = new_id()
    with badly(db, "dropped", "carried", "refused") as other:
        with pytest.raises(Refused, match="lets nobody through"):
            other.commit(Put("ada", "plan", "x" * 1_500_000), id=id)
    assert db.fate(id).status == "aborted"


def test_a_revert_that_was_applied_is_answered_in_full(db: Client) -> None:
    db.put("ada", "plan", 1)
    db.put("ada", "plan", 2)
    with badly(db, "lost", "refused") as other:
        assert other.revert("ada", "plan", version=1).keys == ("plan",)


def test_an_id_that_is_settled_in_doubt_is_told(db: Client) -> None:
    with badly(db, "lost", "refused") as other:
        assert other.resolve("never-sent").status == "aborted"


def test_a_timeline_that_was_made_and_not_read_is_not_called_refused(db: Client) -> None:
    with badly(db, "carried", "refused") as other:
        with pytest.raises(OutcomeUnknown, match="timeline try was created, but reading it back failed") as raised:
            other.timelines.create("try")
    id = raised.value.id
    assert db.timelines.create("try", id=id) == db.timelines.get("try")
    db.timelines.delete("try")
    with pytest.raises(StatehouseError, match="timeline try was created, but has since been deleted") as gone:
        db.timelines.create("try", id=id)
    assert not isinstance(gone.value, Refused)


def test_a_lease_that_was_granted_is_had_by_the_same_call(db: Client) -> None:
    held = db.leases("a").acquire("printer")
    assert held is not None
    with badly(db, "lost", "refused") as other, ThreadPoolExecutor(1) as threads:
        id = threads.submit(doubt, lambda: other.leases("b").acquire("printer", wait=60))
        while db.query("lease.get", {"resource": "printer"})["waiting"] == 0:
            pass
        db.leases("a").release(held)
        lease = other.leases("b").acquire("printer", wait=60, id=id.result())
    assert lease is not None
    assert lease.tokens == {"printer": 2}


def test_an_amount_is_reserved_once(db: Client) -> None:
    db.budgets.set("namespace", money="1.00")
    with badly(db, "lost", "refused") as other:
        id = doubt(lambda: other.budgets.reserve(money="0.6"))
        assert other.budgets.reserve(money="0.6", id=id).reserved["money"] == Decimal("0.6")


def test_a_refusal_by_what_is_left_holds_when_an_earlier_try_was_not_applied(db: Client) -> None:
    db.budgets.set("namespace", money="1.00")
    with badly(db, "dropped") as other, pytest.raises(QuotaExceeded):
        other.budgets.reserve(money="2")


def test_an_amount_that_an_earlier_try_has_reserved_is_not_called_refused(db: Client) -> None:
    db.budgets.set("namespace", money="1.00")
    with badly(db, "lost", "late") as other:
        reservation = other.budgets.reserve(money="0.6")
    db.budgets.release(reservation)
    db.budgets.reserve(money="1.00")


def test_an_event_is_appended_once(db: Client) -> None:
    with badly(db, "lost", "refused") as other:
        id = doubt(lambda: other.sessions.create(name="talk"))
        session = other.sessions.create(name="talk", id=id)
    assert [one.id for one in db.sessions.list()] == [session.id]


def test_an_effect_whose_claim_was_in_doubt_is_done_once(db: Client) -> None:
    done: list[int] = []

    def charge() -> int:
        done.append(1)
        return len(done)

    with badly(db, "lost", "refused") as other:
        id = doubt(lambda: other.tools("a").once("charge", 1, charge))
        assert done == []
        assert other.tools("a").once("charge", 1, charge, id=id) == 1
    assert db.tools("b").once("charge", 1, charge) == 1


def test_the_result_of_an_effect_is_not_lost_with_the_word_of_it(db: Client) -> None:
    cases: list[tuple[Fate, str]] = [("lost", "succeeded"), ("dropped", "running")]
    for fate, status in cases:
        with badly(db, "carried", fate, "refused") as other:
            with pytest.raises(AmbiguousEffect, match=rf"reconcile\('{fate}', error\.output\)") as raised:
                other.tools("a").once("charge", 1, lambda: {"receipt": 7}, key=fate)
        assert raised.value.output == {"receipt": 7}
        assert db.tools("a").get(fate)["status"] == status
