"""OpenAI Agents SDK sessions stored in Statehouse."""

from .session import PastSession, SessionChanged, StatehouseSession

__all__ = ["PastSession", "SessionChanged", "StatehouseSession"]
