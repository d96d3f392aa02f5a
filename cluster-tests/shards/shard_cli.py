"""Conventions that the command lines of `scripts/test` and `scripts/nightly` share."""

import argparse
from typing import NoReturn

USAGE_ERROR = 64
INTERRUPTED = 130


class Parser(argparse.ArgumentParser):
    """Leaves the help to the calling script, whose name is `prog`."""

    def __init__(self, prog: str) -> None:
        super().__init__(prog=prog, add_help=False, allow_abbrev=False)

    def error(self, message: str) -> NoReturn:
        self.exit(USAGE_ERROR, f"{self.prog}: {message}; see ./scripts/{self.prog} --help\n")


def duration(seconds: int) -> str:
    return f"{seconds // 60}:{seconds % 60:02}"
