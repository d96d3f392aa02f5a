"""Checks that an installed framework still has the private names that an adapter imports or patches."""

from collections.abc import Mapping, Sequence
from importlib import import_module, metadata


def require_private_names(distribution: str, tested: str, names: Mapping[str, Sequence[str]]) -> None:
    """Raises `ImportError` if a framework lacks any of the names. Call it before importing them.

    Args:
        distribution: The framework's name on PyPI.
        tested: The versions that the adapter supports, such as ">=1.7,<2".
        names: For each module, its members, such as "_helper" or "Class._attribute".
    """
    missing = [f"{module}.{name}" for module in names for name in names[module] if not _exists(module, name)]
    if missing:
        raise ImportError(
            f"{distribution} {_version(distribution)} lacks {', '.join(missing)}, which the Statehouse adapter needs. "
            f"The adapter is tested with {distribution}{tested}; install such a version, or upgrade the adapter"
        )


def _exists(module: str, name: str) -> bool:
    try:
        owner = import_module(module)
    except ModuleNotFoundError as error:
        # A framework or a dependency that is not installed at all is a different problem.
        if not (error.name and "." in error.name and f"{module}.".startswith(f"{error.name}.")):
            raise
        return False
    first, _, attribute = name.partition(".")
    return hasattr(owner, first) and (not attribute or _has_attribute(getattr(owner, first), attribute))


def _has_attribute(kind: type, name: str) -> bool:
    """Also finds the attributes that only instances have: fields, and those that a constructor assigns."""
    return hasattr(kind, name) or any(
        name in vars(base).get("__dataclass_fields__", ())
        or name in vars(base).get("__private_attributes__", ())
        or name in getattr(getattr(vars(base).get("__init__"), "__code__", None), "co_names", ())
        for base in kind.__mro__
    )


def _version(distribution: str) -> str:
    try:
        return metadata.version(distribution)
    except metadata.PackageNotFoundError:
        return "(version unknown)"
