"""Rustic AI guild and agent state stored in Statehouse."""

from .manager import StatehouseStateManager

__all__ = ["StatehouseStateManager"]
