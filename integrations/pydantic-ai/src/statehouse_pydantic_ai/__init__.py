"""Pydantic AI conversations stored in Statehouse."""

from .store import StatehouseConversationStore

__all__ = ["StatehouseConversationStore"]
