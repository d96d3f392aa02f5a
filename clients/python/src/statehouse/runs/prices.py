"""Token usage and its price."""

from ._common.exports import publish
from ._common.usage import Usage
from ._costs.prices import list_price

__all__ = ["Usage", "list_price"]

publish(__name__)
