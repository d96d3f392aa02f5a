"""Remembers which store has a conversation, since a run is given only the conversation."""

import threading
from collections import OrderedDict
from weakref import WeakKeyDictionary

from statehouse.options import Options

_CONVERSATIONS_MAX = 10_000

_lock = threading.Lock()
_stores: WeakKeyDictionary[object, Options] = WeakKeyDictionary()
_read: OrderedDict[str, Options] = OrderedDict()


def note_store(store: object, options: Options) -> None:
    with _lock:
        _stores[store] = options


def note_read(conversation_id: str, options: Options) -> None:
    with _lock:
        _read[conversation_id] = options
        _read.move_to_end(conversation_id)
        if len(_read) > _CONVERSATIONS_MAX:
            _read.popitem(last=False)


def store_of(conversation_id: str) -> Options | None:
    """Returns the options of the store that last looked for a conversation, or else of the process's only store."""
    with _lock:
        if conversation_id in _read:
            return _read[conversation_id]
        places = {(one.addresses, one.namespace, one.timeline): one for one in _stores.values()}
        return next(iter(places.values())) if len(places) == 1 else None
