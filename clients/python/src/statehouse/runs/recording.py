"""A recorded conversation, with the values that its steps read."""

from ._common.exports import publish
from ._events.reads import entry_of
from ._reruns.recording import Recording, RerunMode

__all__ = ["Recording", "RerunMode", "entry_of"]

publish(__name__)
