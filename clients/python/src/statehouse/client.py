"""Import path kept for compatibility with the earlier `statehouse` package."""

from .sync.classic import Statehouse, Transaction

__all__ = ["Statehouse", "Transaction"]
