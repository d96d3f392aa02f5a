"""Google ADK sessions stored in Statehouse."""

from .service import StatehouseSessionService

__all__ = ["StatehouseSessionService"]
