"""Claude Agent SDK sessions stored in Statehouse."""

from .store import StatehouseSessionStore

__all__ = ["StatehouseSessionStore"]
