"""Sessions and recorded runs of the OpenAI Agents SDK, stored in Statehouse."""

from . import _framework as _framework
from .runner import StatehouseRunner
from .session import PastSession, SessionChanged, StatehouseSession

__all__ = ["PastSession", "SessionChanged", "StatehouseRunner", "StatehouseSession"]
