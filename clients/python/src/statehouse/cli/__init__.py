"""The package's `statehousectl`, also `python -m statehouse.cli`.

It implements a few read-only commands, and passes every other command line to the full program of the server.
"""

import argparse
import io
import os
import re
import subprocess
import sys
from collections.abc import Sequence
from datetime import UTC, datetime
from decimal import Decimal
from typing import Any, NoReturn

from .. import _programs, _text, _times
from ..exceptions import LocalNodeError, StatehouseError
from ..sync import Client
from . import commands
from .printable import printable

OK, FAILED, INTERRUPTED = 0, 1, 130


def main(args: Sequence[str] | None = None) -> None:
    """Runs a command and ends the process with its exit code."""
    for stream in (sys.stdout, sys.stderr):
        # Stored text is UTF-8, regardless of the locale or of the encoding that Windows uses for pipes.
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(encoding="utf-8", errors="backslashreplace")
    if not _is_understood(args):
        _pass_on(args)
    sys.exit(run(args))


cli = main


def run(args: Sequence[str] | None = None) -> int:
    """Runs a command, and returns 0 on success, 1 on failure or a missing key, and 130 on interruption."""
    given = _parser().parse_args(args)
    try:
        namespace, timeline = (getattr(given, name, None) for name in ("namespace", "timeline"))
        with Client(given.address, namespace=namespace, timeline=timeline) as client:
            return OK if given.command(client, given) else FAILED
    except BrokenPipeError:
        # The reader, such as "| head", is done. Redirecting keeps Python from reporting a failed flush at exit.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return OK
    except (StatehouseError, ValueError, OSError) as error:
        print(printable(f"✗ {error}"), file=sys.stderr)
        return FAILED
    except KeyboardInterrupt:
        return INTERRUPTED


class _NotUnderstood(Exception):
    pass


class _TrialParser(argparse.ArgumentParser):
    """Raises instead of printing an error or the help: the full program's help is the complete one."""

    def error(self, message: str) -> NoReturn:
        raise _NotUnderstood

    def print_help(self, file: Any = None) -> NoReturn:
        raise _NotUnderstood


def _is_understood(args: Sequence[str] | None) -> bool:
    try:
        _parser(_TrialParser).parse_args(args)
    except _NotUnderstood:
        return False
    return True


def _pass_on(args: Sequence[str] | None) -> NoReturn:
    """Runs the full program. If it is missing, prints this program's error or help, and how to install it."""
    try:
        program = _programs.find("statehousectl")
    except LocalNodeError as missing:
        try:
            _parser().parse_args(args)
        finally:
            print(f"\nOther commands and options need the full statehousectl, but {missing}", file=sys.stderr)
        sys.exit(FAILED)
    if args is not None:
        # The caller is a Python program, which may catch SystemExit.
        sys.exit(subprocess.call([str(program), *args], env=_programs.environment()))
    os.execve(program, [str(program), *sys.argv[1:]], _programs.environment())


def _parser(kind: type[argparse.ArgumentParser] = argparse.ArgumentParser) -> argparse.ArgumentParser:
    parser = kind("statehousectl", description="Inspects the state of agents.")
    parser.add_argument("--address", help="HOST:PORT of the nodes, separated by commas (STATEHOUSE_ADDRESS)")
    verbs = parser.add_subparsers(required=True, metavar="COMMAND")

    verbs.add_parser("health", help="check whether a node is healthy").set_defaults(command=commands.health)
    verbs.add_parser("version", help="show the version of a node").set_defaults(command=commands.version)

    get = _of_agent(verbs.add_parser("get", help="show the value of a key"), commands.get)
    get.add_argument("key", metavar="KEY")
    get.add_argument("--version", type=int, help="show this version")
    get.add_argument("--at", type=_moment, help="as of a commit_ts, or of a time such as 2026-12-01T08:00:00Z")
    get.add_argument("--json", "--json-output", action="store_true", help="as one JSON object")
    get.add_argument("--pretty", action="store_true", help="the value as a short summary")

    keys = _of_agent(verbs.add_parser("keys", help="list the keys of an agent"), commands.keys)
    keys.add_argument("--prefix", default="", help="only keys with this prefix")
    keys.add_argument("--json", action="store_true", help="as a JSON array")

    replay = _of_agent(verbs.add_parser("replay", help="show the events of an agent"), commands.replay)
    replay.add_argument("--start-ts", type=int, help="start at this commit")
    replay.add_argument("--end-ts", type=int, help="up to this commit")
    replay.add_argument("--limit", type=_count, help="maximum number of events")
    replay.add_argument("--verbose", action="store_true", help="with transactions and whole values")
    replay.add_argument("--json", action="store_true", help="one JSON object per line")

    tail = _of_agent(verbs.add_parser("tail", help="show the last events of an agent"), commands.tail)
    tail.add_argument("-n", "--lines", type=_count, default=10, help="number of events")
    tail.add_argument("-f", "--follow", action="store_true", help="keep printing new events")

    dump = _of_agent(verbs.add_parser("dump", help="show the whole state of an agent at one commit"), commands.dump)
    dump.add_argument("-o", "--output", metavar="FILE", help="write to this file")
    dump.add_argument("--format", choices=("json", "text"), default="json")

    _of_agent(verbs.add_parser("inspect", help="show a summary of an agent"), commands.inspect)
    return parser


def _of_agent(parser: argparse.ArgumentParser, command: commands.Command) -> argparse.ArgumentParser:
    parser.add_argument("agent", metavar="AGENT")
    parser.add_argument("--namespace", default=_text.variable(os.environ, "STATEHOUSE_NAMESPACE") or "default")
    parser.add_argument("--timeline", help="a branch of the namespace (STATEHOUSE_TIMELINE)")
    parser.set_defaults(command=command)
    return parser


def _moment(text: str) -> int | datetime:
    if text.isdecimal():
        return int(text)
    try:
        return _times.instant(text, datetime.now(UTC))
    except _times.Ambiguous as error:
        raise argparse.ArgumentTypeError(str(error)) from None
    except (ValueError, OverflowError):
        raise argparse.ArgumentTypeError(
            f"'{text}' is neither a commit_ts (1041) nor a time (2026-12-01T08:00:00Z, 2026-12-01, 1h ago)"
        ) from None


def _count(text: str) -> int:
    """Parses `500`, `100k` or `1.5M`."""
    if re.fullmatch(r"\d+,\d+", text):
        readings = f"{text.replace(',', '.')} or {text.replace(',', '')}"
        raise argparse.ArgumentTypeError(f"'{text}' is ambiguous: write {readings}")
    if scaled := re.fullmatch(r"(\d+(?:\.\d+)?) ?([km])", text.lower()):
        count = Decimal(scaled[1]) * (1_000 if scaled[2] == "k" else 1_000_000)
        if count == int(count):
            return int(count)
    try:
        return int(text.replace(",", "") if re.fullmatch(r"\d{1,3}(,\d{3})+", text) else text)
    except ValueError:
        raise argparse.ArgumentTypeError(f"'{text}' is not a whole number such as 500 or 100k") from None
