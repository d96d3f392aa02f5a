"""Google ADK sessions stored in Statehouse."""

from . import _framework as _framework
from .service import StatehouseSessionService

__all__ = ["StatehouseSessionService"]
