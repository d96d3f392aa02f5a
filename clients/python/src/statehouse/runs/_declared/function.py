"""A function that `guard` or `entry` wraps: its name, the snapshot of its arguments, and its stored result."""

from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from functools import partial
from inspect import BoundArguments, iscoroutinefunction, isroutine, unwrap
from operator import attrgetter
from typing import Any, ClassVar, cast

from .._common.digest import to_json
from .._common.hints import warn_once
from .._common.masker import Masker
from .._common.messages import Json, ToolResult
from .._core.function_call import LOST
from .._guards.guard import Guard, GuardError, ResultUnavailable
from .._guards.keys import once_per_run
from .._guards.ledger import UNAVAILABLE
from .by_name import ByName
from .forms import can_rebuild, rebuilt
from .parameters import Parameters
from .snapshot import RECEIVER, ExactSnapshot, Snapshot, Values
from .transactions import DJANGO, Uncommitted, open_transaction

Labels = Mapping[str, str] | Callable[[Json], Mapping[str, str]]


class Function(Parameters):
    """Refuses the declarations and the calls whose arguments it cannot bind.

    Args:
        ignore: The handles, such as a client. They are passed on, but neither shown nor compared.
        receiver: The attribute that identifies `self`, or a function of `self` that returns its id.
        notes: The parameters with free text, which is shown and stored, but not compared.
    """

    is_strict: ClassVar[bool] = True

    def __init__(
        self,
        function: Callable[..., Any],
        name: str | None = None,
        ignore: Collection[str] = (),
        receiver: str | Callable[[Any], Any] | None = None,
        notes: Collection[str] = (),
    ) -> None:
        if not isroutine(function) or isinstance(function, staticmethod | classmethod):
            raise TypeError(f"{function!r} is not a function; put this decorator directly above the def")
        self.is_named: bool = name is not None
        name = function.__name__ if name is None else name
        if not isinstance(name, str) or name in ("", "<lambda>"):
            raise ValueError(f"the name is {name!r}; pass a name= that identifies the function")
        super().__init__(function, name, [ignore] if isinstance(ignore, str) else ignore)
        self.is_async: bool = iscoroutinefunction(function)
        self.arguments: Collection[str] | None = None
        """The names that its `**` parameter takes, if a tool's schema lists them."""
        self._is_external = False
        self._notes = {notes} if isinstance(notes, str) else set(notes)
        self._identify = attrgetter(receiver) if isinstance(receiver, str) else receiver
        self.require("notes", () if self.keywords else self._notes)
        if both := self._notes & {*self.ignored, self.keywords}:
            raise ValueError(f"notes names {min(both)}, which is not an argument that {name} shows")
        if receiver is not None and not (self.is_method and callable(self._identify)):
            raise TypeError(f"receiver is {receiver!r}; it must be an attribute or a function of a method's self")

    def guard(
        self, *, key: Any, approval: Any = False, reconcile: Any = None, external: bool = False, **options: Any
    ) -> Guard:
        """Returns the guard whose functions take this function's parameters by name. `key` may be a parameter's name."""
        self._is_external = external
        if approval and self.is_method and self._identify is None:
            raise TypeError(
                f"{self.name} is a method with an approval, so the approver must see on which object it is called; "
                "pass receiver= with the attribute that identifies it"
            )
        if not (isinstance(key, str) or callable(key)):
            raise TypeError(f"key is {key!r}; it must be a parameter's name, a function of parameters, or once_per_run")
        return Guard(
            key=key if key is once_per_run else self._taking(key, "key").key,
            approval=self._taking(approval, "approval") if callable(approval) else approval,
            reconcile=partial(self._reconcile, self._taking(reconcile, "reconcile"))
            if callable(reconcile)
            else reconcile,
            **options,
        )

    def labels(self, labels: Mapping[str, str] | Callable[..., Mapping[str, str]] | None) -> Labels | None:
        return self._taking(labels, "labels").labels if callable(labels) else labels

    def by_name(self, function: str | Callable[..., Any] | None, option: str) -> Callable[[Json], Any] | None:
        """Adapts a function of this function's parameters, or the name of one, that gives an id."""
        return None if function is None else self._taking(function, option).key

    def snapshot(self, bound: BoundArguments, mask: Masker) -> Snapshot:
        """Converts the arguments of a call. Raises `GuardError` if they cannot be bound."""
        return ExactSnapshot(self, bound, mask, self._identify, self._notes)

    def refuse_or_warn(self, doubt: str) -> None:
        """Raises `GuardError`, unless a released program may rely on the call."""
        if self.is_strict:
            raise GuardError(doubt)
        warn_once(doubt)

    def require_committed(self, handles: Json, *, has_run: bool) -> None:
        """Raises if a handle is in a database transaction. After the function has run, that leaves the outcome unknown."""
        if name := self._open_transaction(handles):
            when, remedy = ("after", "in the function") if has_run else ("before", "before the call")
            # A function cannot commit inside Django's atomic block, where its own block is only a savepoint.
            other = "; a view can use non_atomic_requests" if name.startswith(DJANGO) else " or commits its own writes"
            raise (Uncommitted if has_run else GuardError)(
                f"{name} is in a transaction {when} the call of {self.name}, so a rollback could undo the effect but keep "
                f"its result; end the transaction {remedy}, or pass external=True if the function only reads through "
                f"{name}{other}"
            )

    def checked(self, result: Any) -> Any:
        """Returns a result, or raises if it reports a failure."""
        return result

    def describe(self, result: Any) -> ToolResult:
        if can_rebuild(self.annotation("return"), result):
            return ToolResult(to_json(result))
        reason = f"a {type(result).__name__} cannot be rebuilt from JSON by the return annotation of {self.name}"
        return ToolResult(to_json(result), native={LOST: reason})

    def restore(self, result: ToolResult) -> Any:
        try:
            return rebuilt(self.annotation("return"), to_json(result.content))
        except Exception as error:
            reason = f"the stored result does not fit the return annotation of {self.name}"
            raise ResultUnavailable(UNAVAILABLE + reason) from error

    def _open_transaction(self, handles: Json) -> str | None:
        receiver = handles.get(self.self_name or "", getattr(self.target, "__self__", None))
        return None if self._is_external else open_transaction(handles, receiver)

    def _reconcile(self, reconcile: ByName, values: Json) -> Any:
        """A lookup inside the call's own transaction would find writes that may still be rolled back."""
        self.require_committed(cast(Values, values).typed(), has_run=True)
        return reconcile(values)

    def _taking(self, function: str | Callable[..., Any], option: str) -> ByName:
        known = {*self.signature.parameters, *([RECEIVER] if self.is_method else [])} - {self.keywords or ""}
        is_open = self.keywords is not None and not self.arguments
        taking = ByName(function, option, self.name, {*known, *((self.keywords and self.arguments) or ())}, is_open)
        if option in ("key", "session") and (free := self._notes & set(taking.names)):
            raise ValueError(f"the {option} of {self.name} takes {min(free)}, which notes declares as free text")
        return taking


class Names:
    """The functions of one house. Two with the same name would share their keys and approvals."""

    def __init__(self) -> None:
        self._declared: dict[str, Function] = {}

    def declare(self, function: Function) -> None:
        """Raises `ValueError` if the function's implicit name is taken by another function."""
        first = self._declared.setdefault(function.name, function)
        if not (function.is_named or is_same_function(first.target, function.target)):
            raise ValueError(
                f"{qualified_name(function.target)} has the same name as {qualified_name(first.target)}, so the two "
                "would share their keys and approvals; pass name="
            )


def qualified_name(target: Callable[..., Any]) -> str:
    inner = unwrap(target)
    return f"{getattr(inner, '__module__', '')}.{getattr(inner, '__qualname__', '')}"


def is_same_function(one: Callable[..., Any], other: Callable[..., Any]) -> bool:
    """Whether two functions have one definition and captured the same objects, as after a module was imported again."""
    mine, theirs = _captured(one), _captured(other)
    is_alike = qualified_name(one) == qualified_name(other) and len(mine) == len(theirs)
    code = [getattr(unwrap(each), "__code__", None) for each in (one, other)]
    return is_alike and code[0] == code[1] and all(map(_is_same_object, mine, theirs))


def _captured(target: Callable[..., Any]) -> list[Any]:
    inner = unwrap(target)
    values = [getattr(target, "__self__", None), *(getattr(inner, "__defaults__", None) or ())]
    for cell in getattr(inner, "__closure__", None) or ():
        with suppress(ValueError):
            values.append(cell.cell_contents)
    return [*values, *(getattr(inner, "__kwdefaults__", None) or {}).values()]


def _is_same_object(one: Any, other: Any) -> bool:
    return one is other or (type(one) is type(other) and type(one) in (str, int, float) and one == other)
