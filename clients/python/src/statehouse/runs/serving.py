"""Ties the serve loop to the life of a process, a task or a web application."""

from ._common.exports import publish
from ._serving.serving import Serving

__all__ = ["Serving"]

publish(__name__)
