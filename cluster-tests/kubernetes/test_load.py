"""The verdict on the load's log."""

import pytest

from .commands import Failure
from .load import judge


@pytest.mark.parametrize(
    ("log", "problem"),
    [
        ("written 0 0;written 10001 1;lost 10002 []", "the limit is 10 s"),
        ("written 0 0;lost 1 [];written 10002 1;lost 10003 []", "the limit is 10 s"),
        ("written 0 0;written 1 1;lost 2 [0]", "were lost"),
        ("written 0 0;failed 1 UNAUTHENTICATED;written 2 2;lost 3 []", "UNAUTHENTICATED"),
        ("failed 0 UNAVAILABLE;lost 1 []", "no write"),
    ],
)
def test_broken_promise_fails(log: str, problem: str) -> None:
    with pytest.raises(Failure, match=problem):
        judge(log.replace(";", "\n"))


def test_time_before_the_cluster_exists_is_no_gap() -> None:
    log = "failed 0 UNAVAILABLE\nwritten 60000 1\nwritten 61500 2\nlost 90000 []"
    assert judge(log) == "2 writes, none lost, longest gap 1.5 s"
