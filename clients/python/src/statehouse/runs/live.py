"""Runs an agent with its real model against a recording, and compares its tool calls."""

from ._common.exports import publish
from ._reruns.live import LiveRerun

__all__ = ["LiveRerun"]

publish(__name__)
