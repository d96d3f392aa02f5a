"""Installs the bindings' process-wide hooks before a rerun, since only they can stop an agent that has no recorder."""

import sys
from importlib import import_module

from .._core.active_rerun import recorder_created
from .._guards.guard import GuardError

_BINDINGS = {
    "langgraph": "langgraph_checkpoint_statehouse.middleware",
    "agents": "statehouse_openai_agents",
    "pydantic_ai": "statehouse_pydantic_ai",
}
"""By framework, the module whose import installs the hooks."""


def install_hooks(*, is_required: bool) -> None:
    """Imports the binding of each loaded framework. If `is_required`, raises `GuardError` in a process without any."""
    has_binding, cause = recorder_created.is_set(), None
    for framework, binding in _BINDINGS.items():
        if framework in sys.modules:
            try:
                import_module(binding)
                has_binding = True
            except ImportError as error:
                cause = error
    if is_required and not has_binding:
        raise GuardError(
            "no Statehouse binding is loaded, so the rerun could not stop guarded tools; "
            "import your framework's binding before the rerun, and give the agent its recorder"
        ) from cause
