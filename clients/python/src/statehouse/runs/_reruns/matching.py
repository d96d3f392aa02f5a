"""Matches a live rerun's tool calls with the recorded ones, and lists the differences."""

from collections.abc import Sequence

from .._common.digest import canonical
from .ignore import Ignore
from .report import Action, Difference


class Matcher:
    """Pairs each new call with at most one recorded call. Calls are named by their positions in `recorded` and `now`."""

    def __init__(self, recorded: Sequence[Action], ignore: Ignore) -> None:
        self.recorded = list(recorded)
        self.now: list[Action] = []
        self._ignore = ignore
        self._pairs: dict[int, int] = {}
        """The new call of each recorded call that has one."""

    def find(self, call: Action) -> int | None:
        """Returns the recorded call whose result answers a call. Only an unguarded call may get a result again."""
        wanted = self._identity(call)
        equal = [at for at, one in enumerate(self.recorded) if one.tool == call.tool and self._identity(one) == wanted]
        unused = [at for at in equal if at not in self._pairs]
        usable = unused if call.is_guarded else [*unused, *reversed(equal)]
        # The result of another turn may be out of date.
        return min(usable, key=lambda at: self.recorded[at].turn != call.turn, default=None)

    def add(self, call: Action, match: int | None) -> int:
        if match is not None:
            self._pairs.setdefault(match, len(self.now))
        self.now.append(call)
        return len(self.now) - 1

    def differences(self, is_stopped: bool) -> list[Difference]:
        """Lists the guarded differences first. A rerun that stopped early has dropped nothing."""
        pairs, found = self._with_changed(), list[Difference]()
        for at, then in enumerate(self.recorded):
            if at in pairs:
                found += self._compare(then, self.now[pairs[at]], is_equal=at in self._pairs)
            elif not is_stopped:
                found.append(Difference("dropped", then.tool, then.is_guarded, then, None))
        added = (one for at, one in enumerate(self.now) if at not in pairs.values())
        found += [Difference("added", one.tool, one.is_guarded, None, one) for one in added]
        return sorted(found, key=lambda one: not one.is_guarded)

    def _with_changed(self) -> dict[int, int]:
        """Also pairs the remaining calls of each tool and turn, the most similar ones first."""
        pairs = dict(self._pairs)
        candidates = [
            (len(self._fields(then, now)), old, new)
            for old, then in enumerate(self.recorded)
            for new, now in enumerate(self.now)
            if old not in pairs and (then.tool, then.turn) == (now.tool, now.turn)
        ]
        for _, old, new in sorted(candidates):
            if new not in pairs.values():
                pairs.setdefault(old, new)
        return pairs

    def _compare(self, then: Action, now: Action, is_equal: bool) -> list[Difference]:
        is_guarded = then.is_guarded or now.is_guarded
        if not is_equal:
            return [Difference("changed", now.tool, is_guarded, then, now, self._fields(then, now))]
        if is_guarded:
            return [Difference("moved", now.tool, True, then, now)] if then.turn != now.turn else []
        before, after = (canonical(self._ignore.texts(one.result)) for one in (then, now))
        return [Difference("result", now.tool, False, then, now)] if before != after else []

    def _fields(self, *calls: Action) -> list[str]:
        kept = (self._ignore.arguments(one.tool, one.arguments) for one in calls)
        then, now = ({(name, canonical(one[name])) for name in one} if isinstance(one, dict) else set() for one in kept)
        return sorted({name for name, _ in then ^ now})

    def _identity(self, call: Action) -> str:
        return canonical(self._ignore.arguments(call.tool, call.arguments))
