"""The `statehouse-langgraph-copy` command."""

import argparse
import sys
import time
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import replace

from . import _endpoints
from ._items import copy_items
from ._report import Progress, Report
from ._threads import copy_threads

_DESCRIPTION = """\
Copies LangGraph threads and store items. Only what the target lacks is written, so the command can be interrupted and repeated.

SOURCE and TARGET are each one of:
  statehouse://HOST:PORT[,HOST:PORT][?namespace=NAME&store_namespace=NAME&timeline=NAME]
  postgresql://USER@HOST/DATABASE
  sqlite:PATH
  python:MODULE:NAME    your own saver, store or compiled graph, for other backends or an encrypting serde

Statehouse reads its token and TLS settings from the STATEHOUSE_* environment variables.
Exit codes: 0 everything was copied, 1 something was not, 2 wrong arguments, 130 interrupted."""

_PROGRESS_SECONDS = 1.0
_INTERRUPTED = 130


def main(arguments: Sequence[str] | None = None) -> int:
    """Runs the command and returns its exit code."""
    parser = argparse.ArgumentParser(
        "statehouse-langgraph-copy", description=_DESCRIPTION, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("source", metavar="SOURCE")
    parser.add_argument("target", metavar="TARGET")
    parser.add_argument("--only", choices=("threads", "items"), help="copy only threads or only store items")
    parser.add_argument(
        "--thread", action="append", metavar="ID", help="copy this thread and no items; may be repeated"
    )
    parser.add_argument(
        "--index", metavar="MODULE:NAME", help="the IndexConfig with which the target embeds store items"
    )
    parser.add_argument("--workers", type=int, default=4, metavar="N", help="threads to copy concurrently (default: 4)")
    options = parser.parse_args(arguments)
    if options.workers < 1:
        parser.error("--workers must be at least 1")
    if options.thread and options.only == "items":
        parser.error("--thread cannot be combined with --only items")
    try:
        with ExitStack() as stack:
            reports = _copy(stack, options)
    except KeyboardInterrupt:
        print("interrupted; run the same command again to continue", file=sys.stderr)
        return _INTERRUPTED
    except Exception as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    return int(any(report.failed for report in reports))


def _copy(stack: ExitStack, options: argparse.Namespace) -> list[Report]:
    source = _endpoints.open_source(stack, options.source)
    if options.only == "items":
        source = replace(source, saver=None)
    elif options.only == "threads" or options.thread:
        source = replace(source, store=None)
    if source.saver is None and source.store is None:
        raise LookupError(f"the source has no {options.only or 'threads'}")
    target = _endpoints.open_target(stack, options.target, source, options.index and _endpoints.load(options.index))
    for name, wanted, found in (("saver", source.saver, target.saver), ("store", source.store, target.store)):
        if wanted is not None and found is None:
            raise LookupError(f"the target has no {name}; choose what to copy with --only")
    reports: list[Report] = []
    if source.saver is not None and target.saver is not None:
        threads = copy_threads(
            source.saver, target.saver, thread_ids=options.thread, workers=options.workers, progress=_printer("threads")
        )
        reports.append(_summarize("threads", threads))
    if source.store is not None and target.store is not None:
        if source.has_vectors and not getattr(target.store, "index_config", None):
            print("warning: vectors are not copied; pass --index to embed the items in the target", file=sys.stderr)
        reports.append(_summarize("items", copy_items(source.store, target.store, progress=_printer("items"))))
    return reports


def _printer(name: str) -> Progress:
    due = 0.0

    def show(report: Report) -> None:
        nonlocal due
        if time.monotonic() >= due:
            print(f"{name}: {report}", file=sys.stderr, flush=True)
            due = time.monotonic() + _PROGRESS_SECONDS

    return show


def _summarize(name: str, report: Report) -> Report:
    for failed, reason in report.failed.items():
        print(f"not copied: {failed}: {reason}", file=sys.stderr)
    print(f"{name}: {report}", flush=True)
    return report
