"""The check that the adapters' tests of forgetting share."""

from statehouse import Client


def assert_forgotten(address: str, *namespaces: str) -> None:
    """Checks that the history of each namespace has the texts `kept-id` and `kept-text`, but not their `erased-` twins."""
    for name in namespaces:
        with Client(address, namespace=name) as db:
            for part in ("id", "text"):
                assert not list(db.erasures.find(f"erased-{part}"))
                assert list(db.erasures.find(f"kept-{part}"))
