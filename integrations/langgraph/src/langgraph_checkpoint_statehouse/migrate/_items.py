"""Copies items from one store to another."""

from collections.abc import Sequence
from typing import cast

from langgraph.store.base import BaseStore, GetOp, Item, PutOp

from ..store import StatehouseStore
from . import _backends
from ._backends import ItemRef, utc
from ._report import FATAL, Progress, Report

_BATCH = 100


def copy_items(source: BaseStore, target: BaseStore, *, progress: Progress | None = None) -> Report:
    """Copies all items with their times. The source is not changed.

    An item that is equal or newer in the target is left alone, so an interrupted copy can be repeated. A TTL starts again.
    Vectors are not copied: a target with an index embeds the items itself.
    """
    refs = _backends.item_refs(source)
    report = Report(len(refs))
    for start in range(0, len(refs), _BATCH):
        batch = refs[start : start + _BATCH]
        pairs = zip(batch, _get(source, batch), _get(target, batch), strict=True)
        wanted = [(ref, item) for ref, item, present in pairs if item and _is_outdated(present, item)]
        report.unchanged += len(batch) - len(wanted)
        _copy(target, wanted, report)
        if progress:
            progress(report)
    return report


def _get(store: BaseStore, refs: Sequence[ItemRef]) -> list[Item | None]:
    items = cast(list[Item | None], store.batch([GetOp(ref.namespace, ref.key, refresh_ttl=False) for ref in refs]))
    for item in filter(None, items):
        item.created_at, item.updated_at = utc(item.created_at), utc(item.updated_at)
    return items


def _is_outdated(present: Item | None, original: Item) -> bool:
    return present is None or (present.value != original.value and present.updated_at <= original.updated_at)


def _copy(target: BaseStore, wanted: Sequence[tuple[ItemRef, Item]], report: Report) -> None:
    """Writes a batch, and falls back to single items to find one that the target rejects."""
    if not wanted:
        return
    puts = [
        PutOp(ref.namespace, ref.key, item.value, ttl=ref.ttl if target.supports_ttl else None) for ref, item in wanted
    ]
    originals = [item for _, item in wanted]
    try:
        if isinstance(target, StatehouseStore):
            target._batch(puts, originals)
        else:
            target.batch(puts)
            _backends.restore_times(target, originals)
    except FATAL:
        raise
    except Exception as error:
        if len(wanted) == 1:
            report.failed["/".join((*puts[0].namespace, puts[0].key))] = f"{type(error).__name__}: {error}"
        else:
            for one in wanted:
                _copy(target, [one], report)
    else:
        report.copied += len(wanted)
