"""Fetches the values that recorded steps have read."""

from contextlib import suppress

from ..._placing import MAIN
from ...exceptions import Compacted, NotFound
from ...sync.client import Client
from ...values import EPOCH, Entry
from .._common.messages import Json


def entry_of(db: Client, read: Json) -> Entry | None:
    """Returns the key version that an event lists in `reads`, or None if it is no longer stored."""
    if read["version"] == 0:
        return Entry(read["key"], None, 0, 0, EPOCH, False)
    view = db.with_options(namespace=read["namespace"], timeline=read.get("timeline", MAIN))
    with suppress(Compacted, NotFound):
        return view.get(read["agent"], read["key"], version=read["version"])
    return None
