"""Compares the last quarter of a soak run with the second, and plots every quantity."""

import json
import math
import statistics
from collections import defaultdict
from html import escape
from pathlib import Path

GROWTH_MAX = 1.25
RESIDUE_BYTES_MAX = 1_000
"""Per commit. The workload writes several times as much, so values that are never freed exceed it."""

COMMITS = "commits"
STORE = "store, MiB"
MIB = 1 << 20
_WIDTH, _HEIGHT, _COLUMNS = 300, 150, 3


class Report:
    """The samples of a run, by quantity and round."""

    def __init__(self, rounds: int, days: int) -> None:
        self._rounds = rounds
        self._days = days
        self._samples: defaultdict[str, dict[int, list[float]]] = defaultdict(dict)

    def add(self, quantity: str, round_: int, *values: float) -> None:
        """Records samples. A quantity whose name starts with `p99` is summarized by that percentile."""
        self._samples[quantity].setdefault(round_, []).extend(values)

    def print_verdict(self, *, check_growth: bool) -> bool:
        """Prints a table of all quantities and returns whether they are within their limits."""
        passed = True
        print(f"\n{'':28}{'quarter 2':>11}{'quarter 4':>11}{'ratio':>7}")
        for quantity in self._samples:
            if quantity != COMMITS:
                early, late = self._summary(quantity, self._quarter(2)), self._summary(quantity, self._quarter(4))
                grew = check_growth and quantity != STORE and late > GROWTH_MAX * early
                passed &= not grew
                print(f"{quantity:28}{early:11.1f}{late:11.1f}{late / early:7.2f}{'  GROWS' if grew else ''}")
        residue = self._residue_bytes()
        leaks = check_growth and residue > RESIDUE_BYTES_MAX
        print(f"residue on disk: {residue:.0f} bytes per commit{'  TOO LARGE' if leaks else ''}")
        return passed and not leaks

    def write(self, directory: Path) -> None:
        """Writes `soak.json` with all samples and `soak.svg` with one plot per quantity."""
        (directory / "soak.json").write_text(json.dumps(self._samples))
        plots = [self._plot(quantity, index) for index, quantity in enumerate(self._samples)]
        height = math.ceil(len(plots) / _COLUMNS) * _HEIGHT
        (directory / "soak.svg").write_text(
            f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {_COLUMNS * _WIDTH} {height}" '
            'font-family="sans-serif" font-size="11"><rect width="100%" height="100%" fill="white"/>\n'
            + "\n".join(plots)
            + "\n</svg>\n"
        )

    def _quarter(self, number: int) -> range:
        return range((number - 1) * self._rounds // 4, number * self._rounds // 4)

    def _summary(self, quantity: str, rounds: range) -> float:
        values = sorted(value for round_ in rounds for value in self._samples[quantity].get(round_, []))
        return values[math.ceil(0.99 * len(values)) - 1] if quantity.startswith("p99") else statistics.mean(values)

    def _residue_bytes(self) -> float:
        """Returns the slope of store size over commits, ignoring the first quarter, in which history builds up."""
        rounds = range(self._rounds // 4, self._rounds)
        commits, sizes = ([self._samples[quantity][round_][0] for round_ in rounds] for quantity in (COMMITS, STORE))
        return statistics.linear_regression(commits, sizes).slope * MIB

    def _plot(self, quantity: str, index: int) -> str:
        values = {round_: self._summary(quantity, range(round_, round_ + 1)) for round_ in self._samples[quantity]}
        top = max(values.values()) or 1
        left, right, upper, lower = 50, _WIDTH - 15, 30, _HEIGHT - 25
        points = " ".join(
            f"{left + (right - left) * (round_ + 1) / self._rounds:.0f},{lower - (lower - upper) * value / top:.0f}"
            for round_, value in values.items()
        )
        return (
            f'<g transform="translate({index % _COLUMNS * _WIDTH},{index // _COLUMNS * _HEIGHT})">'
            f'<text x="{left}" y="18" font-weight="bold">{escape(quantity)}</text>'
            f'<path d="M{left},{upper}V{lower}H{right}" fill="none" stroke="gray"/>'
            f'<polyline points="{points}" fill="none" stroke="steelblue" stroke-width="1.5"/>'
            f'<g text-anchor="end"><text x="{left - 4}" y="{upper + 4}">{top:,.0f}</text>'
            f'<text x="{left - 4}" y="{lower}">0</text><text x="{right}" y="{lower + 14}">day {self._days}</text></g></g>'
        )
