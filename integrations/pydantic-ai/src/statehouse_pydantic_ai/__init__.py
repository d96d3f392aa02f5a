"""Pydantic AI conversations and recorded runs, stored in Statehouse."""

from . import _framework as _framework
from .capability import StatehouseCapability
from .store import StatehouseConversationStore

__all__ = ["StatehouseCapability", "StatehouseConversationStore"]
